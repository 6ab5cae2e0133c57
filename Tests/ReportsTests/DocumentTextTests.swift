// A terminal's report has a limit on its lines, and says where it has cut a section.

import Testing

@testable import Reports

@Suite struct DocumentTextTests {
  @Test(arguments: 6...14) func aListIsWholeOrEndsWithAMark(lines: Int) {
    let steps = (1...8).map { "step \($0)" }
    var document = Document(
      title: "", headline: "Broken.", verdict: .violated,
      sections: [Document.Section("", .main, [.list(steps)])], scope: "One run")
    document.summaryLines = lines
    let text = document.text(TextStyle(width: 80))
    #expect(text.contains("step 8") != text.contains("... (see --details)"), "\(text)")
    #expect(text.count { $0 == "\n" } <= lines)
  }
}
