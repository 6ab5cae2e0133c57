// A report's content, without its format. The terminal, Markdown and the page each print the same document.

import Checking

/// An answer, and the sections that support it.
package struct Document {
  /// Where a section is shown without being asked for. Markdown has every section.
  package enum Prominence {
    /// In the terminal and on the page.
    case main
    /// In the terminal. The page folds it away.
    case summary
    /// Only with `--details`. The page folds it away.
    case detail
  }

  package struct Section {
    /// Empty for a section that continues the answer.
    package let title: String
    package var prominence: Prominence = .detail
    package let blocks: [Block]
    /// If a terminal has too few lines for all sections, those with a lower rank get theirs first.
    private(set) var rank: Int = 0

    package init(_ title: String, _ prominence: Prominence = .detail, _ blocks: [Block]) {
      (self.title, self.prominence) = (title, prominence)
      self.blocks = blocks.filter { !$0.isEmpty }
    }

    /// The section as the continuation of the one before it.
    var withoutGap: Section {
      Section(title, prominence, blocks.filter { if case .gap = $0 { false } else { true } })
    }

    func ranked(_ rank: Int) -> Section {
      var section: Section = self
      section.rank = rank
      return section
    }
  }

  /// All text in a block is plain text, and each renderer escapes it.
  package enum Block {
    case paragraph(String)
    /// Explains the block before it. The terminal shows it only with `--details`.
    case note(String)
    case list([String])
    /// The steps of a counterexample. Without `--details`, a terminal shortens their UUIDs.
    case statements([String])
    /// An empty line in a terminal.
    case gap
    case table(head: [String], rows: [[Cell]])
    /// The terminal shows commands only with `--details`.
    case replays([Replay])
    /// Blocks about one subject, such as a design.
    case group(String, [Block])
    /// Lines of code or of a drawing. The terminal cuts those that are too long.
    case lines([String])
    /// Lines to paste, which are never cut or wrapped.
    case code([String])
    /// Numbered instructions, each with its lines to paste.
    case steps([(text: String, code: [String])])
    /// The same content as lines of text, which are not cut or indented, and as markup for the page.
    case figure([String], Markup)
    /// A chart, or anything else that only the page has.
    case html(Markup)

    package var isEmpty: Bool {
      switch self {
      case .paragraph(let text), .note(let text): text.isEmpty
      case .list(let items), .statements(let items), .lines(let items), .code(let items),
        .figure(let items, _):
        items.isEmpty
      case .gap: false
      case .steps(let steps): steps.isEmpty
      case .table(_, let rows): rows.isEmpty
      case .replays(let replays): replays.isEmpty
      case .group(_, let blocks): blocks.allSatisfy(\.isEmpty)
      case .html(let markup): markup.isEmpty
      }
    }

    /// A table of plain text. The first row is the heading.
    package static func table(_ rows: [[String]]) -> Block {
      .table(head: rows.first ?? [], rows: rows.dropFirst().map { $0.map { Cell($0) } })
    }
  }

  package struct Cell {
    package let text: String
    /// Colours the cell.
    package let verdict: Validity?
    /// Whether the text starts with its own sign, such as ✓.
    var isMarked: Bool = false
    /// Whether a terminal prints the text in capitals in a table, so that it stands out without colours.
    var isStressed: Bool = false
    /// Small print, for which only the page has room.
    package let notes: [String]

    package init(_ text: String, _ verdict: Validity? = nil, notes: [String?] = []) {
      (self.text, self.verdict, self.notes) = (text, verdict, notes.compactMap(\.self))
    }
  }

  package let title: String
  /// What happened to the data of each design. It opens the report.
  var scorecard: ScoreTable?
  /// The answer, in one sentence. It can be empty if there is a conclusion.
  package let headline: String
  package let verdict: Validity
  /// The user's description of the input, or empty.
  package var about: String = ""
  package let sections: [Section]
  /// What was run, in a few words.
  package let scope: String
  /// The command that reproduces the report, or empty.
  package var command: String = ""
  /// The command that shows the worst finding again.
  package var replay: String?
  /// The verdict that sets the exit status. It ends the text in a terminal, and opens the other formats.
  package var conclusion: Conclusion?
  /// The most lines in a terminal without `--details`.
  package var summaryLines: Int = 40
  /// Why the command gives the same result.
  package var reproducibility: String = "The same seeds give the same result on every machine."
  /// Further style sheets and scripts of the page.
  package var assets: [String] = []

  package init(
    title: String, headline: String, verdict: Validity, about: String = "", sections: [Section],
    scope: String, command: String = ""
  ) {
    self.title = title
    self.headline = headline
    self.verdict = verdict
    self.about = about
    self.sections = sections
    self.scope = scope
    self.command = command
  }

  /// Sets `summaryLines` for a report on some designs. Each design after the third adds a line for its row.
  mutating func limitLines(to lines: Int, designs: Int) {
    summaryLines = lines + max(0, designs - 3)
  }
}
