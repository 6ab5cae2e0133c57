// Prints a document as a self-contained page.

import Checking

extension Document {
  package var html: String {
    let context = Section("About", .detail, [.paragraph(about)])
    let (open, folded) = (
      sections.filter { $0.prominence == .main }, sections.filter { $0.prominence != .main }
    )
    let answer: [String] = [conclusion?.sentence ?? "", headline].filter { !$0.isEmpty }
    return Page(
      title: title, opening: scorecard?.markup ?? "", lead: answer.joined(separator: " "),
      verdict: conclusion.map(\.tone) ?? verdict,
      body: open.map(\.markup).joined()
        + .section("Details", (folded + [context]).map(\.markup).joined()),
      command: command,
      reproducibility: "\(scope). \(reproducibility)",
      assets: ["designs.css"] + assets
    ).text
  }
}

extension Document.Section {
  /// Sections that only the page has, by their titles.
  static func figures(_ all: KeyValuePairs<String, Markup>) -> [Self] {
    all.map { Self($0, .main, [.html($1)]) }
  }

  package var markup: Markup {
    let body = blocks.map(\.markup).joined()
    if title.isEmpty { return body }
    return prominence == .main ? .section(title, body) : .details(title, body)
  }
}

extension Document.Block {
  fileprivate var markup: Markup {
    switch self {
    case _ where isEmpty: return ""
    case .paragraph(let text): return .paragraph(text)
    case .note(let text): return Chart.footnote(text)
    case .list(let items), .statements(let items): return .list(items.map { Markup(text: $0) })
    case .gap: return ""
    case .table(let head, let rows):
      let table = Markup.table(head, rows: rows.map { $0.map(\.markup) })
      let isMatrix = rows.joined().contains { !$0.notes.isEmpty }
      return "<div class=\"data\(isMatrix ? " matrix" : "")\">\(table)</div>"
    case .replays(let replays):
      return "<pre class=\"replay\">\(replays.map(\.command).joined(separator: "\n"))</pre>"
    case .group(let title, let blocks): return .subsection(title, blocks.map(\.markup).joined())
    case .steps(let steps):
      let items: [Markup] = steps.map { "<li>\($0.text)\(Self.code($0.code).markup)</li>" }
      return "<ol>\(items)</ol>"
    case .lines(let lines), .code(let lines): return "<pre>\(lines.joined(separator: "\n"))</pre>"
    case .html(let markup), .figure(_, let markup): return markup
    }
  }
}

extension Document.Cell {
  /// Whether the text is a number with its unit, which must stay on one line.
  private var isQuantity: Bool { text.count <= 16 && text.contains(where: \.isNumber) }

  fileprivate var markup: Markup {
    let marks: [Validity: String] = [.holds: "✓ ", .violated: "✗ "]
    let value =
      verdict.map { Markup.badge((isMarked ? "" : marks[$0] ?? "") + text, $0) }
      ?? (isQuantity ? .unbroken(text) : Markup(text: text))
    return value + notes.map(Markup.small).joined()
  }
}
