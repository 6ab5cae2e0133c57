// The playground's controls for faults: the targets on the map, and the handles of each fault on the
// timeline. `edit` takes a list of changes of the text. A change has a path, and a YAML value
// unless it removes something.
"use strict";
function addFaultControls(root, view, currentTime, edit) {
  // A power of ten between 1/300 and 1/30 of the run.
  const step = 10 ** Math.floor(Math.log10(view.seconds / 30));
  const rounded = seconds => Number((Math.round(seconds / step) * step).toFixed(9));
  const duration = seconds => `${rounded(seconds)}s`;
  const percent = seconds => `${100 * Math.min(1, seconds / view.seconds)}%`;
  const path = (index, ...keys) => [...view.faultsPath, `${index}`, ...keys];
  const quoted = name => /^[a-z][\w-]*$/i.test(name) ? name : JSON.stringify(name);

  const isWithin = ({ from, until }) => from - step <= currentTime() && currentTime() < Math.min(until, view.seconds + step);
  const names = regions => `[${regions.map(region => quoted(view.regions[region])).join(", ")}]`;

  // A new fault lasts a quarter of the run at most, and leaves as much time to recover as it takes.
  function add(kind, value) {
    const at = Math.min(Math.floor(currentTime() / step + 1e-9) * step, view.seconds - 10 * step);
    const length = Math.min(view.seconds / 4, (view.seconds - at) / 2);
    edit([{ path: path(view.faultCount), value: `{at: ${duration(at)}, for: ${duration(length)}, ${kind}: ${value}}` }]);
  }

  // Returns partitions that together cut exactly some links, each of which is listed in both
  // directions.
  function partitions(links) {
    if (!links.length) return [];
    const neighbours = region => links.filter(([from]) => from === region).map(([, to]) => to).sort((a, b) => a - b);
    const regions = [...view.regions.keys()], far = regions.map(neighbours).reduce((most, own) => own.length > most.length ? own : most);
    const near = regions.filter(region => far.every(other => neighbours(region).includes(other)));
    const isCovered = ([from, to]) => near.includes(from) && far.includes(to) || near.includes(to) && far.includes(from);
    return [`[${names(near)}, ${names(far)}]`, ...partitions(links.filter(link => !isCovered(link)))];
  }

  // Takes a link out of each fault that cuts it now. The other links of a simple fault stay cut.
  function toggleLink(first, second) {
    const isOwn = link => link.includes(first) && link.includes(second);
    const active = view.faults.filter(fault => fault.cuts.some(cut => isWithin(cut) && cut.links.some(isOwn)));
    if (!active.length) return add("partition", `[${names([first])}, ${names([second])}]`);
    const [changes, removals] = [[], []];
    let count = view.faultCount;
    for (const fault of active) {
      const isSimple = ["isolate", "partition"].includes(fault.kind) && fault.windows.length === 1;
      const [kept, ...more] = isSimple ? partitions(fault.cuts.flatMap(cut => cut.links).filter(link => !isOwn(link))) : [];
      const [from, until] = fault.windows[0], length = fault.hasEnd ? `for: ${Number((until - from).toFixed(6))}s, ` : "";
      if (!kept) removals.push(fault);
      else changes.push({ path: path(fault.index, "partition"), value: kept }, { path: path(fault.index, "isolate") });
      for (const groups of more) changes.push({ path: path(count++), value: `{at: ${from}s, ${length}partition: ${groups}}` });
    }
    change(active, changes, removals);
  }

  // Removes the faults that keep a region down now, or else stops it.
  function toggleRegion(region) {
    const starts = view.downtimes.filter(period => period.region === region && isWithin(period)).map(({ from }) => from);
    const candidates = view.faults.filter(fault => !fault.cuts.length && fault.windows.some(([from]) => starts.some(start => Math.abs(start - from) < 1e-5)));
    const named = candidates.filter(fault => fault.label.endsWith(`: ${quoted(view.regions[region])}`));
    const active = named.length ? named : candidates;
    if (active.length) change(active, [], active); else add("crash", quoted(view.regions[region]));
  }

  // The removals come last and from the end, so that the positions stay valid.
  function change(faults, changes, removals) {
    if (faults.some(fault => fault.index === null)) byId("message").textContent = "This fault is not an entry of faults:. Edit it by hand.";
    else edit([...changes, ...removals.toSorted((a, b) => b.index - a.index).map(fault => ({ path: path(fault.index) }))]);
  }

  for (const target of root.querySelectorAll(".target")) {
    const { link, region } = target.dataset;
    target.id = `target-${(link ?? region).replace(" ", "-")}`;
    target.onclick = () => link ? toggleLink(...link.split(" ").map(Number)) : toggleRegion(Number(region));
    target.onkeydown = event => {
      if (event.key !== "Enter" && event.key !== " ") return;
      event.preventDefault();
      target.onclick();
    };
  }

  // The bar moves the fault, and its two handles move one end.
  function makeMovable(fault, strip, bar) {
    const first = [fault.windows[0][0], Math.min(fault.windows[0][1], view.seconds)];
    let [from, until] = first, timer;
    const parts = { Move: bar, "Start of": element("b", { class: "handle" }), "End of": element("b", { class: "handle" }) };
    strip.append(parts["Start of"], parts["End of"]);

    function draw() {
      Object.assign(bar.style, { left: percent(from), width: percent(until - from) });
      parts["Start of"].style.left = percent(from);
      parts["End of"].style.left = percent(until);
      bar.textContent = `${rounded(from)} to ${rounded(until)} s`;
      for (const [name, part] of Object.entries(parts)) part.setAttribute("aria-valuenow", rounded(name === "End of" ? until : from));
    }

    function shift(name, [start, end], seconds) {
      const clamp = (low, high) => Math.max(low, Math.min(high, rounded(seconds)));
      [from, until] = [start, end];
      if (name === "Start of") from += clamp(-start, end - start - step);
      else if (name === "End of") until += clamp(start - end + step, view.seconds - end);
      else {
        from += clamp(-start, view.seconds - (fault.hasEnd ? end : start + step));
        if (fault.hasEnd) until += from - start;
      }
      draw();
    }

    function commit() {
      const changes = [];
      const isResized = fault.hasEnd ? rounded(until - from) !== rounded(first[1] - first[0]) : until !== first[1];
      if (from !== first[0]) changes.push({ path: path(fault.index, "at"), value: duration(from) });
      if (isResized) changes.push({ path: path(fault.index, "for"), value: duration(until - from) });
      if (changes.length) edit(changes);
    }

    Object.entries(parts).forEach(([name, part], number) => {
      Object.assign(part, { id: `fault-${fault.index}-${number}`, tabIndex: 0, role: "slider", ariaLabel: `${name} ${fault.label}`,
        ariaValueMin: 0, ariaValueMax: view.seconds });
      part.onpointerdown = down => {
        const before = [from, until];
        part.setPointerCapture(down.pointerId);
        part.onpointermove = move => shift(name, before, (move.clientX - down.clientX) / strip.clientWidth * view.seconds);
        part.onlostpointercapture = () => { part.onpointermove = null; commit(); };
      };
      part.onkeydown = event => {
        const direction = { ArrowLeft: -1, ArrowDown: -1, ArrowRight: 1, ArrowUp: 1 }[event.key];
        if (!direction) return;
        event.preventDefault();
        shift(name, [from, until], direction * step * (event.shiftKey ? 1 : 5));
        // Several presses make one edit.
        clearTimeout(timer);
        timer = setTimeout(commit, 400);
      };
    });
    draw();
  }

  root.querySelectorAll(".lane.fault").forEach((lane, index) => {
    const fault = view.faults[index], [label, strip] = lane.children;
    if (fault.isMovable && fault.windows.length === 1) makeMovable(fault, strip, strip.firstChild);
    if (fault.index === null) return;
    const remove = element("button", { class: "remove", "aria-label": `Remove ${fault.label}`, title: "Remove this fault" }, "×");
    remove.onclick = () => edit([{ path: path(fault.index) }]);
    label.prepend(remove);
  });
}
