// Shows the playground's view of one design on a run's page. A row of the scorecard chooses the design.
"use strict";
(() => {
  const root = byId("view");
  if (!root) return;
  const views = JSON.parse(root.dataset.views);
  // The row of a fix has no view.
  const rows = [...document.querySelectorAll(".scorecard tbody tr")]
    .map(row => ({ row, view: views.find(view => view.name === row.cells[0].textContent) })).filter(({ view }) => view);

  function choose(view, rule) {
    for (const each of rows) each.row.classList.toggle("chosen", each.view === view);
    designView.restart(rule);
    designView.show(view);
  }

  for (const { row, view } of rows) {
    const titles = row.closest("table").tHead.rows[0].cells;
    row.cells[0].replaceChildren(element("button", { title: `Show ${view.name}` }, view.name));
    row.onclick = ({ target }) => choose(view, titles[target.closest("td")?.cellIndex]?.textContent);
  }
  choose(views[root.dataset.featured]);
})();
