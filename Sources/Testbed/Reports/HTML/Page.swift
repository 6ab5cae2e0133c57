// The frame of every page: one file that needs no network, with the conclusion first and the command that
// reproduces it last.

import Checking
import EmbeddedFiles

/// A self-contained HTML page.
struct Page {
  let title: String
  /// A description of the scenario, or empty.
  var about = ""
  /// What follows the conclusion, such as the scorecard.
  var opening: Markup = ""
  /// The conclusion, in a sentence or two.
  let lead: String
  /// Colours the conclusion.
  var verdict: Validity?
  let body: Markup
  /// The command that reproduces the page, or empty.
  var command = ""
  /// Explains why the command gives the same result.
  var reproducibility = "The same scenario and seed give the same result on every machine."
  var footer = ""
  /// Style sheets and scripts in Assets/ that this page needs besides the common ones.
  var assets: [String] = []

  var text: String {
    let names = ["page.css", "chart.css", "page.js"] + assets
    let styles = names.filter { $0.hasSuffix(".css") }.map(Self.asset)
    let scripts = names.filter { $0.hasSuffix(".js") }.map(Self.asset)
    let replay: Markup = """
      <p>\(reproducibility)</p>
      <p class="command"><code>\(command)</code> <button type="button" data-copy>Copy</button></p>
      """
    let document: Markup = """
      <!doctype html>
      <html lang="en">
      <head>
      <meta charset="utf-8">
      <meta name="viewport" content="width=device-width, initial-scale=1">
      <title>\(title)</title>
      <style>\(styles)</style>
      </head>
      <body>
      <header>
      <h1>\(title)</h1>
      \(lead.isEmpty ? "" : Document.Cell(lead, verdict).lead)\(opening)
      \(Markup.paragraph(about))
      </header>
      <main>
      \(body)
      \(Markup.section("Reproduce this report", command.isEmpty ? "" : replay))
      </main>
      <footer>splitbrain \(ToolVersion.text). \(footer)</footer>
      <script>\(scripts)</script>
      </body>
      </html>

      """
    return document.text
  }

  /// Returns a file in Assets/.
  static func asset(_ name: String) -> Markup {
    guard let text = EmbeddedFiles.text(of: "Assets/\(name)") else {
      preconditionFailure("Assets/\(name) is not embedded")
    }
    return Markup(trusted: text)
  }
}
