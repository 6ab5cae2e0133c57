// The pages in docs/reference are current. `make docs` regenerates them.

import Foundation
import Testing

@Suite struct ReferenceTests {
  @Test(arguments: ReferencePage.allCases)
  func isCurrent(page: ReferencePage) throws {
    let path = "docs/reference/\(page.rawValue).md"
    let file = TidyTests.root.appendingPathComponent(path)
    let text = try page.markdown()
    if ProcessInfo.processInfo.environment["REWRITE_DOCS"] != nil {
      try text.write(to: file, atomically: true, encoding: .utf8)
    }
    let isCurrent = try String(contentsOf: file, encoding: .utf8) == text
    #expect(isCurrent, "\(path) is out of date. To regenerate it, run `make docs`.")
  }
}
