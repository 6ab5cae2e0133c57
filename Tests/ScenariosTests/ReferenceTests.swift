// The pages in docs/reference, the README's rates and the generated Swift files are current. `make docs` regenerates them.

import Foundation
import Scenarios
import TestSupport
import Testing

@Suite struct ReferenceTests {
  @Test(.slow, arguments: ReferencePage.allCases)
  func isCurrent(page: ReferencePage) throws {
    try expect(page.markdown(), at: "docs/reference/\(page.rawValue).md")
  }

  @Test func commandPagesAreCurrent() throws {
    try expectPages(of: "splitbrain", HelpPage.all)
  }

  /// The tests do not build `splitbrain-live`. `make docs` and CI build it beside the optimized tool.
  static let hasLiveToolOfSameSources: Bool = {
    let line = #"[ "$("$tool" --version)" = "$("$tool-live" --version)" ]"#
    return (try? Tool.shell(line).status) == 0
  }()

  @Test(.enabled(if: hasLiveToolOfSameSources)) func liveCommandPagesAreCurrent() throws {
    try expectPages(of: "splitbrain-live", HelpPage.pages(of: "$tool-live"))
  }

  private func expectPages(of program: String, _ helps: [HelpPage]) throws {
    try #require(helps.count > 1, "\(program) printed no help.")
    for help in helps {
      let page = CommandPage(program: program, help: help)
      try expect(page.markdown, at: page.path)
    }
  }

  @Test func theTypedConstructorsAreCurrent() throws {
    for (name, text) in try TypedConstructors(schema: ScenarioSchema(.standard).text).files {
      try expect(text, at: "Sources/Products/Splitbrain/Settings/Generated/\(name)")
    }
  }

  private func expect(_ text: String, at path: String) throws {
    let file = Repository.root.appendingPathComponent(path)
    if ProcessInfo.processInfo.environment["REWRITE_DOCS"] != nil {
      try text.write(to: file, atomically: true, encoding: .utf8)
    }
    let isCurrent = try String(contentsOf: file, encoding: .utf8) == text
    #expect(isCurrent, "\(path) is out of date. To regenerate it, run `make docs`.")
  }
}
