// HTML and SVG that is safe by construction.

import Support

/// A fragment of HTML or SVG. The literal parts of a string are markup, and interpolated text is escaped:
///
///     let cell: Markup = "<td title=\"\(name)\">\(name)</td>"
struct Markup: ExpressibleByStringInterpolation, Equatable, Sendable {
  /// The markup, ready to be written to a file.
  private(set) var text = ""

  var isEmpty: Bool { text.isEmpty }

  init(stringLiteral markup: StaticString) { text = markup.description }

  init(stringInterpolation: StringInterpolation) { text = stringInterpolation.text }

  /// Escapes text for an element's content or a quoted attribute.
  init(text plain: some StringProtocol) { text = Escape.xml(plain) }

  /// Takes markup without escaping. It must not contain users' text.
  init(trusted markup: String) { text = markup }

  static func + (left: Markup, right: Markup) -> Markup { Markup(trusted: left.text + right.text) }

  static func += (left: inout Markup, right: Markup) { left.text += right.text }

  struct StringInterpolation: StringInterpolationProtocol {
    fileprivate var text = ""

    init(literalCapacity: Int, interpolationCount: Int) { text.reserveCapacity(literalCapacity) }

    mutating func appendLiteral(_ markup: StaticString) { text += markup.description }

    /// Disfavored, so that a string literal in an interpolation is text and not markup.
    @_disfavoredOverload mutating func appendInterpolation(_ markup: Markup) { text += markup.text }

    @_disfavoredOverload mutating func appendInterpolation(_ parts: [Markup]) {
      text += parts.joined().text
    }

    mutating func appendInterpolation(_ plain: String) { text += Markup(text: plain).text }

    mutating func appendInterpolation(_ number: some BinaryInteger) { text += "\(number)" }

    /// Writes a coordinate with one decimal.
    mutating func appendInterpolation(_ coordinate: Double) {
      let tenths = coordinate.isFinite ? Int((min(max(coordinate, -1e9), 1e9) * 10).rounded()) : 0
      text += tenths % 10 == 0 ? "\(tenths / 10)" : "\(Double(tenths) / 10)"
    }
  }
}

extension Sequence<Markup> {
  func joined(separator: Markup = "") -> Markup {
    Markup(trusted: map(\.text).joined(separator: separator.text))
  }
}
