// The page of `splitbrain play`, before any result. Assets/play.js fills it.

import ScenarioFile

package enum PlaygroundPage {
  private static let assets: [String] = [
    "play.css", "play-colours.js", "play-editor.js", "play-diff.js", "play-server.js",
    "play-files.js", "play-faults.js", "play-fixes.js", "play.js",
  ]

  /// - Parameters:
  ///   - opened: The scenario that the page opens with, as the route `/open` describes one.
  ///   - templates: The entries of the menu.
  package static func html(opened: JSON, templates: [String]) -> String {
    let options: [Markup] = templates.map { "<option>\($0)</option>" }
    let body: Markup = """
      <div class="panes">
      <div class="source">
      <div class="bar"><label for="scenario">Scenario</label>
      <select id="templates" aria-label="Templates"><option value="">Templates</option>\(options)</select>
      <button type="button" id="undo">Undo</button><button type="button" id="save">Save</button></div>
      <p id="disk" class="notice" role="alert" hidden><span></span>
      <button type="button" id="compare">Show the changes</button></p>
      <div class="editor"><div class="sheet"><div id="lines" aria-hidden="true"></div>
      <textarea id="scenario" spellcheck="false" autocomplete="off" autocapitalize="off" \
      aria-describedby="errors keys" data-opened="\(opened.line)"></textarea></div></div>
      <ul id="errors" aria-live="polite"></ul>
      <p id="keys" hidden>After you type, Tab indents. Press Escape and then Tab to leave.</p>
      <p class="command"><span id="unsaved">Save, then run </span><code></code> \
      <button type="button" data-copy>Copy</button></p>
      </div>
      <div class="answer">
      <div class="bar"><h2>Scorecard</h2><span id="status" role="status"></span>
      <button type="button" id="export">Export the page</button></div>
      <p id="message" role="alert"></p><div id="notice"></div>
      <div id="scorecard"><div id="scores"></div><div id="remarks"></div>
      <details><summary></summary><div id="findings"></div></details></div>
      <section id="design">
      <div class="bar"><h2><label for="designs">Design</label></h2><select id="designs"></select>
      <button type="button" id="ask">What must be coordinated?</button>
      <span class="note">and then</span>
      <button type="button" id="fix" title="Applies the fix that you chose in the answer" disabled>Apply the fix</button></div>
      <div id="advice" aria-live="polite"></div>
      <div id="view"></div>
      </section>
      </div>
      </div>
      <dialog id="conflict" aria-labelledby="conflict-title"><form method="dialog">
      <h2 id="conflict-title"></h2>
      <p>Saving would make these changes to the file. Its present text would go to a backup.</p>
      <div class="changes"></div>
      <div class="bar"><button value="cancel" autofocus>Cancel</button>
      <button value="load">Load the file</button><button value="replace">Replace the file</button></div>
      </form></dialog>
      """
    return Page(
      title: "Splitbrain playground", lead: "", body: body,
      assets: RunFigures.chartAssets + DesignView.assets + assets
    ).text
  }
}
