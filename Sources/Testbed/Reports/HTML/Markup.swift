// HTML and SVG that is safe by construction.

import Support

/// A fragment of HTML or SVG. The literal parts of a string are markup, and interpolated text is escaped:
///
///     let cell: Markup = "<td title=\"\(name)\">\(name)</td>"
package struct Markup: ExpressibleByStringInterpolation, Equatable, Sendable {
  /// The markup, ready to be written to a file.
  package private(set) var text = ""

  package var isEmpty: Bool { text.isEmpty }

  package init(stringLiteral markup: StaticString) { text = markup.description }

  package init(stringInterpolation: StringInterpolation) { text = stringInterpolation.text }

  /// Escapes text for an element's content or a quoted attribute.
  package init(text plain: some StringProtocol) { text = Escape.xml(plain) }

  /// Takes markup without escaping. It must not contain users' text.
  package init(trusted markup: String) { text = markup }

  package static func + (left: Markup, right: Markup) -> Markup {
    Markup(trusted: left.text + right.text)
  }

  package static func += (left: inout Markup, right: Markup) { left.text += right.text }

  package struct StringInterpolation: StringInterpolationProtocol {
    fileprivate var text = ""

    package init(literalCapacity: Int, interpolationCount: Int) {
      text.reserveCapacity(literalCapacity)
    }

    package mutating func appendLiteral(_ markup: StaticString) { text += markup.description }

    /// Disfavored, so that a string literal in an interpolation is text and not markup.
    @_disfavoredOverload package mutating func appendInterpolation(_ markup: Markup) {
      text += markup.text
    }

    @_disfavoredOverload package mutating func appendInterpolation(_ parts: [Markup]) {
      text += parts.joined().text
    }

    package mutating func appendInterpolation(_ plain: String) { text += Markup(text: plain).text }

    package mutating func appendInterpolation(_ number: some BinaryInteger) { text += "\(number)" }

    /// Writes a coordinate with one decimal.
    package mutating func appendInterpolation(_ coordinate: Double) {
      let tenths = coordinate.isFinite ? Int((min(max(coordinate, -1e9), 1e9) * 10).rounded()) : 0
      text += tenths % 10 == 0 ? "\(tenths / 10)" : "\(Double(tenths) / 10)"
    }
  }
}

extension Sequence<Markup> {
  package func joined(separator: Markup = "") -> Markup {
    Markup(trusted: map(\.text).joined(separator: separator.text))
  }
}
