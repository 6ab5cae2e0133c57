// The index page of serve: a table of runs with search, sorting and a comparison of two runs.
"use strict";
{
  const mostRows = 2000, pollMilliseconds = 2000;
  const outcomes = {
    "not-as-expected": { text: "failed", rank: 0 },
    violated: { text: "requirement not met", rank: 1 },
    unknown: { text: "inconclusive", rank: 2 },
    unchecked: { text: "requirement unknown", rank: 3 },
    "as-expected": { text: "no check failed", rank: 4 },
  };
  const unmet = { violated: outcomes.violated, unknown: outcomes.unchecked };
  const outcomeOf = run =>
    (run.outcome === "as-expected" && unmet[run.requirementsVerdict]) || (outcomes[run.outcome] ?? outcomes.unknown);
  const styles = { holds: "good", unknown: "open", violated: "bad" };
  // A run that did harm is named by it, unless a check or a requirement failed too.
  const resultOf = run => outcomeOf(run) === outcomes["as-expected"] ? run.harm ?? "no harm" : outcomeOf(run).text;
  const unit = (value, digits, name) => value === null ? null : `${value.toFixed(digits)} ${name}`;
  // A column sorts by its key, or else by its text.
  const columns = [
    { title: "outcome", text: resultOf, key: run => outcomeOf(run).rank },
    { title: "scenario", text: run => run.scenario ?? run.name, isLink: true },
    { title: "design", text: run => run.variant ?? run.strategy },
    { title: "seed", text: run => run.seedText, key: run => BigInt(run.seedText ?? 0) },
    { title: "lost writes", text: run => run.lost, key: run => run.lost },
    { title: "availability", text: run => unit(run.availability && run.availability * 100, 2, "%"), key: run => run.availability },
    { title: "RTO", text: run => unit(run.rto, 1, "s"), key: run => run.rto },
    { title: "violations", text: run => run.broken.join(", ") || "none", key: run => run.broken.length },
  ];
  const byId = id => document.getElementById(id);
  const make = (tag, properties) => Object.assign(document.createElement(tag), properties);
  const lead = byId("status");
  let runs = [], order = columns[0], direction = 1, chosen = [], lastResponse = "";

  function row(run) {
    const line = make("tr");
    const box = make("input", { type: "checkbox", checked: chosen.includes(run.name), ariaLabel: "Compare " + run.name });
    box.onchange = () => {
      chosen = [...chosen.filter(name => name !== run.name), ...(box.checked ? [run.name] : [])].slice(-2);
      for (const other of byId("rows").querySelectorAll("input")) other.checked = chosen.includes(other.value);
      compare();
    };
    box.value = run.name;
    line.insertCell().append(box);
    for (const column of columns) {
      const textContent = String(column.text(run) ?? "-");
      const className = column === columns[0] ? "badge " + styles[run.tone] : "";
      line.insertCell().append(
        column.isLink ? make("a", { href: run.page, textContent }) : make("span", { textContent, className }));
    }
    return line;
  }

  function draw() {
    const search = byId("search").value.toLowerCase(), outcome = byId("outcome").value;
    const matches = run => [run.strategy, ...columns.map(column => column.text(run))]
      .some(text => String(text ?? "").toLowerCase().includes(search));
    const found = runs.filter(run => (!outcome || outcomeOf(run) === outcomes[outcome]) && matches(run));
    // The sort is stable, so ties stay in the server's order: failures first, then by scenario, design and seed.
    const key = run => order.key ? order.key(run) ?? -Infinity : order.text(run) ?? "";
    found.sort((a, b) => (key(a) < key(b) ? -1 : key(a) > key(b) ? 1 : 0) * direction);
    const count = name => runs.filter(run => outcomeOf(run) === outcomes[name]).length;
    const shown = Math.min(found.length, mostRows);
    lead.textContent = runs.length === 0 ? "This folder has no runs yet. Write some with splitbrain run --out."
      : `${runs.filter(run => run.harm).length} of ${runs.length} runs did harm.`
        + (count("not-as-expected") > 0 ? ` ${count("not-as-expected")} failed a check.` : "")
        + (count("violated") > 0 ? ` ${count("violated")} missed a requirement.` : "")
        + (count("unknown") > 0 ? ` ${count("unknown")} inconclusive.` : "")
        + (shown < runs.length ? ` Showing ${shown}.` : "");
    for (const column of columns) {
      column.header.ariaSort = column !== order ? null : direction > 0 ? "ascending" : "descending";
    }
    byId("rows").replaceChildren(...found.slice(0, mostRows).map(row));
  }

  // Returns the scalar fields of a report by their dotted paths.
  function flatten(value, path, fields) {
    if (value === null || typeof value !== "object") return fields.set(path, String(value ?? "-"));
    if (!Array.isArray(value)) for (const key in value) flatten(value[key], path ? `${path}.${key}` : key, fields);
    return fields;
  }

  async function compare() {
    const names = chosen;
    byId("both").hidden = names.length < 2;
    if (names.length < 2) return;
    const [left, right] = await Promise.all(names.map(async name =>
      flatten(await (await fetch("/files/" + encodeURIComponent(name + ".json"))).json(), "", new Map())));
    const head = make("tr");
    head.append(...["field", ...names].map(textContent => make("th", { scope: "col", textContent })));
    byId("bothHead").replaceChildren(head);
    const differing = [...new Set([...left.keys(), ...right.keys()])].filter(key => left.get(key) !== right.get(key));
    byId("bothRows").replaceChildren(...differing.map(key => {
      const line = make("tr");
      for (const text of [key, left.get(key), right.get(key)]) line.insertCell().textContent = text ?? "-";
      return line;
    }));
  }

  async function poll() {
    try {
      const text = await (await fetch("/runs.json")).text();
      if (text !== lastResponse) {
        lastResponse = text;
        runs = JSON.parse(text);
        draw();
        const page = new DOMParser().parseFromString(await (await fetch("/")).text(), "text/html");
        byId("scorecards").replaceWith(page.getElementById("scorecards"));
      }
    } catch {
      lead.textContent = "The server has stopped.";
      lastResponse = "";
    }
    setTimeout(poll, pollMilliseconds);
  }

  byId("head").append(make("td"));
  for (const column of columns) {
    const button = make("button", { type: "button", textContent: column.title });
    button.onclick = () => { direction = order === column ? -direction : 1; order = column; draw(); };
    column.header = make("th", { scope: "col" });
    column.header.append(button);
    byId("head").append(column.header);
  }
  byId("search").oninput = byId("outcome").onchange = draw;
  poll();
}
