// The flags that several commands have: --set, --format and --color.

import ArgumentParser
import Foundation
import Splitbrain

package struct OverrideOptions: ParsableArguments {
  @Option(
    name: .customLong("set"),
    help:
      "Override a scenario key: path=value, or @results.db:SEED for the settings of a swept run. May be repeated."
  )
  package var settings: [String] = []

  package init() {}
}

/// The formats of a command that prints no report, such as `validate`.
enum OutputFormat: String, ExpressibleByArgument, CaseIterable { case text, json }

enum ReportFormat: String, ExpressibleByArgument, CaseIterable {
  case text, json, markdown

  /// Prints a report. One that has no Markdown of its own becomes a code block, which preserves its columns.
  func print(
    _ color: ColorChoice, json: @autoclosure () -> String,
    markdown: @autoclosure () -> String? = nil, text: (TextStyle) -> String
  ) {
    switch self {
    case .text: Terminal.out(color) { text(TextStyle(width: Terminal.width, isColored: $0)) }
    case .json: Terminal.out(json() + "\n")
    case .markdown: Terminal.out(markdown() ?? Markdown.block(text(TextStyle())))
    }
  }
}

enum ColorChoice: String, ExpressibleByArgument, CaseIterable {
  case auto, always, never

  var isWanted: Bool {
    switch self {
    case .auto:
      isatty(STDOUT_FILENO) == 1 && ProcessInfo.processInfo.environment["NO_COLOR"] == nil
    case .always: true
    case .never: false
    }
  }
}

struct ColorOptions: ParsableArguments {
  @Option(help: "When to use color. auto uses it on a terminal, unless NO_COLOR is set.")
  var color: ColorChoice = .auto
}

struct ReportOptions: ParsableArguments {
  @Option(help: "Output format.") var format: ReportFormat = .text
  @OptionGroup var colors: ColorOptions

  func print(
    json: @autoclosure () -> String, markdown: @autoclosure () -> String? = nil,
    text: (TextStyle) -> String
  ) {
    format.print(colors.color, json: json(), markdown: markdown(), text: text)
  }
}

struct DetailOptions: ParsableArguments {
  @Flag(help: "Also print every finding, check and metric.")
  var details: Bool = false
}

struct RepetitionOptions: ParsableArguments {
  @Flag(
    help: "Skip the repeated runs that measure RTO and RPO exposure, unless a check needs them.")
  var checksOnly: Bool = false
}
