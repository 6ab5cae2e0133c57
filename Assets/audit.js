// The filter by table on the page of an audit, and the links from the matrix to the hazards.
"use strict";
{
  const filter = document.getElementById("table-filter");
  const show = () => {
    for (const finding of document.querySelectorAll(".finding")) {
      finding.hidden = filter.value !== "" && !finding.dataset.tables.split(" ").includes(filter.value);
    }
    for (const cause of document.querySelectorAll(".cause")) cause.hidden = !cause.querySelector(".finding:not([hidden])");
  };
  if (filter) filter.onchange = show;
  for (const link of document.querySelectorAll("main a[href^='#']")) {
    link.onclick = () => {
      filter.value = "";
      show();
      const finding = document.getElementById(link.hash.slice(1))?.closest(".finding");
      if (finding) finding.open = true;
    };
  }
}
