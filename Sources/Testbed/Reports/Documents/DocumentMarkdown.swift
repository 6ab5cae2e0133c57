// Prints a document as Markdown, for a pull request.

import Support

extension Document {
  package var markdown: String {
    let answer: [[String]] = [conclusion?.sentence ?? "", headline].filter { !$0.isEmpty }.map {
      ["**\(Escape.markdown($0))**"]
    }
    let context = about.isEmpty ? [] : [["## Context"], [Markdown.prose(about)]]
    let (lead, rest) = (sections.prefix { $0.title.isEmpty }, sections.drop { $0.title.isEmpty })
    let ending = [
      ["## Reproduce"], [Escape.markdown("\(scope), with splitbrain \(ToolVersion.text).")],
      command.isEmpty ? [] : Markdown.fenced([command], "sh"),
    ]
    let parts: [[[String]]] = [
      [[Markdown.title(title)]], answer, scorecard?.markdown ?? [],
      lead.flatMap(\.markdown), context,
      rest.flatMap(\.markdown),
      ending,
    ]
    return parts.joined().filter { !$0.isEmpty }.map { $0.joined(separator: "\n") + "\n" }.joined(
      separator: "\n")
  }
}

extension Document.Section {
  /// The lines of each paragraph.
  package var markdown: [[String]] {
    let body = blocks.flatMap(\.markdown)
    return body.isEmpty || title.isEmpty ? body : [["## " + Escape.markdown(title)]] + body
  }
}

extension Document.Block {
  fileprivate var markdown: [[String]] {
    switch self {
    case _ where isEmpty: []
    case .paragraph(let text), .note(let text): [[Escape.markdown(text)]]
    case .list(let items), .statements(let items): [Markdown.list(items)]
    case .table(let head, let rows): [Markdown.table([head] + rows.map { $0.map(\.text) })]
    case .replays(let replays): [replays.map { "- Replay: " + Markdown.code($0.command) }]
    case .group(let title, let blocks):
      (title.isEmpty ? [] : [["### " + Escape.markdown(title)]]) + blocks.flatMap(\.markdown)
    case .lines(let lines), .code(let lines), .figure(let lines, _): [Markdown.fenced(lines, "")]
    case .steps(let steps):
      steps.enumerated().flatMap {
        [["**\($0 + 1).** " + Escape.markdown($1.text)]] + Self.code($1.code).markdown
      }
    case .html, .gap: []
    }
  }
}
