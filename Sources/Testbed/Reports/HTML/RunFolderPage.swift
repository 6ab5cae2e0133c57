// The index page of `serve`. runs.js fills its tables from /runs.json, and polls for new runs while the page is open.

enum RunFolderPage {
  static func text(_ scorecards: [ScoreTable]) -> String {
    Page(
      title: "Runs",
      opening: "<div id=\"scorecards\">\(scorecards.map(\.titledMarkup))</div>",
      lead: "",
      body: """
        <h2>All runs</h2><p id="status" role="status">Loading runs…</p>
        <section id="both" hidden><h2>Differences between two runs</h2>
        <div class="wide" tabindex="0" role="region" aria-label="two runs">
        <table><thead id="bothHead"></thead><tbody id="bothRows"></tbody></table></div></section>
        <p class="filters"><label>Search <input id="search" type="search"></label>
        <label>Outcome <select id="outcome"><option value="">all</option>
        <option value="not-as-expected">failed</option><option value="unknown">inconclusive</option>
        <option value="violated">requirement not met</option><option value="unchecked">requirement unknown</option>
        <option value="as-expected">no check failed</option></select></label></p>
        <p class="note">Failed runs come first. Select two runs to see their differences.</p>
        <div class="wide" tabindex="0" role="region" aria-label="runs">
        <table><thead><tr id="head"></tr></thead><tbody id="rows"></tbody></table></div>
        """, assets: ["designs.css", "runs.css", "runs.js"]
    ).text
  }
}
