// Draws the chart of operations from the data that OperationsChart.swift encodes.
"use strict";
function chart(figure) {
  const data = JSON.parse(figure.querySelector("script").textContent);
  const canvas = figure.querySelector("canvas"), output = figure.querySelector("output");
  const bytes = Uint8Array.from(atob(data.columns), letter => letter.charCodeAt(0));
  const n = data.count;
  let at = 0;
  const column = Type => {
    const found = new Type(bytes.buffer, at, n);
    at += n * Type.BYTES_PER_ELEMENT;
    return found;
  };
  const calls = column(Uint32Array), lengths = column(Uint32Array), keys = column(Int32Array);
  const values = column(Int32Array), lanes = column(Uint16Array), regions = column(Uint8Array);
  const functions = column(Uint8Array), ends = column(Uint8Array);
  const whole = 4294967295;
  let longest = 0;
  for (let i = 0; i < n; i++) if (lengths[i] > longest) longest = lengths[i];
  // Each region has a line that marks it as primary, and then its lanes.
  const most = data.lanes.reduce((sum, count) => sum + Math.max(1, count), 0);
  const lane = Math.max(2, Math.min(14, Math.floor(420 / most)));
  const tops = [];
  let height = 4;
  for (const count of data.lanes) { tops.push(height + 20); height += 26 + Math.max(1, count) * lane; }
  height += 36;
  let from = 0, until = 1, width = 0, scale = 1;
  const x = share => (share - from) / (until - from) * width;
  const time = (seconds, digits) => data.hasSeconds ? seconds.toFixed(digits) + " s" : seconds.toFixed(0);
  const length = seconds => data.hasSeconds ? (seconds * 1000).toFixed(1) + " ms" : "for " + seconds.toFixed(0);
  function first(call) {
    let low = 0, high = n;
    while (low < high) { const middle = (low + high) >> 1; if (calls[middle] < call) low = middle + 1; else high = middle; }
    return low;
  }
  function draw() {
    scale = devicePixelRatio || 1;
    width = canvas.clientWidth;
    canvas.style.height = height + "px";
    canvas.width = Math.round(width * scale); canvas.height = Math.round(height * scale);
    const pen = canvas.getContext("2d"), style = getComputedStyle(document.documentElement);
    const colour = name => style.getPropertyValue("--" + name).trim();
    pen.scale(scale, scale);
    pen.fillStyle = colour("fault");
    for (const [begin, end] of data.faults) {
      const left = x(begin / data.span);
      pen.fillRect(left, 0, Math.max(2, x(end / data.span) - left), height - 34);
    }
    const colours = ["read", "write", "fail", "info", "lost"].map(colour);
    const last = first(until * whole);
    // In a long history most bars cover the same pixels as the previous bar of their lane and kind. They are skipped.
    const drawn = new Map();
    for (let i = first(Math.max(0, from * whole - longest)); i < last; i++) {
      const kind = ends[i] === 0 ? (functions[i] === 0 ? 0 : 1) : ends[i] + 1;
      const left = x(calls[i] / whole), right = x((calls[i] + lengths[i]) / whole);
      const y = tops[regions[i]] + lanes[i] * lane, row = y * colours.length + kind;
      const pixels = Math.round(left * scale) * 65536 + Math.round((right - left) * scale);
      if (drawn.get(row) === pixels) continue;
      drawn.set(row, pixels);
      pen.fillStyle = colours[kind];
      pen.fillRect(left, y, Math.max(ends[i] === 2 ? 3 : 1, right - left), lane - 1);
    }
    pen.fillStyle = colour("primary");
    for (const [region, begin, end] of data.primaries) {
      const left = x(begin / data.span);
      pen.fillRect(left, tops[region] - 4, x(end / data.span) - left, 3);
    }
    pen.fillStyle = colour("text");
    pen.font = "12px system-ui, sans-serif";
    data.regions.forEach((name, region) => pen.fillText(name, 4, tops[region] - 7));
    pen.textAlign = "right";
    let labelled = Infinity;
    for (const [begin, end, label] of [...data.faults].sort((a, b) => b[1] - a[1])) {
      const right = Math.min(width, x(end / data.span)) - 4;
      if (x(begin / data.span) > width || right < 0 || right > labelled) continue;
      const anchor = Math.max(right, pen.measureText(label).width + 110);
      pen.fillText(label, anchor, 14);
      labelled = anchor - pen.measureText(label).width - 12;
    }
    for (let part = 0; part <= 5; part++) {
      const text = time((from + (until - from) * part / 5) * data.span, until - from < .02 || data.span < 1 ? 3 : 1);
      pen.textAlign = part === 0 ? "left" : part === 5 ? "right" : "center";
      pen.fillText(text, width * part / 5, height - 20);
    }
    pen.textAlign = "center";
    pen.fillText(data.hasSeconds ? "time (s)" : "time (in the file's units)", width / 2, height - 5);
  }
  function move(newFrom, newUntil) {
    const span = Math.min(1, Math.max(1e-6, newUntil - newFrom));
    from = Math.min(1 - span, Math.max(0, newFrom)); until = from + span;
    requestAnimationFrame(draw);
  }
  function zoom(factor, share = .5) {
    const middle = from + (until - from) * share, span = (until - from) * factor;
    move(middle - span * share, middle + span * (1 - share));
  }
  const acts = {
    "+": () => zoom(.5), "=": () => zoom(.5), "-": () => zoom(2), "0": () => move(0, 1), Home: () => move(0, until - from),
    End: () => move(1 - until + from, 1),
    ArrowLeft: () => move(from - (until - from) / 5, until - (until - from) / 5),
    ArrowRight: () => move(from + (until - from) / 5, until + (until - from) / 5),
  };
  canvas.onkeydown = event => { const act = acts[event.key]; if (act) { act(); event.preventDefault(); } };
  for (const button of figure.querySelectorAll("[data-do]")) button.onclick = () => acts[button.dataset.do]();
  canvas.ondblclick = event => zoom(.5, event.offsetX / width);
  canvas.addEventListener("wheel", event => {
    if (!event.ctrlKey && !event.metaKey) return;
    event.preventDefault();
    zoom(event.deltaY > 0 ? 1.25 : .8, event.offsetX / width);
  }, { passive: false });
  let grip = null;
  canvas.onpointerdown = event => { grip = [event.offsetX, from, until]; canvas.setPointerCapture(event.pointerId); };
  canvas.onpointerup = canvas.onpointercancel = () => { grip = null; };
  canvas.onpointermove = event => {
    if (grip) {
      const shift = (event.offsetX - grip[0]) / width * (grip[2] - grip[1]);
      return move(grip[1] - shift, grip[2] - shift);
    }
    output.textContent = described(event.offsetX, event.offsetY);
  };
  function described(left, top) {
    const spot = (from + (until - from) * left / width) * whole, slack = (until - from) * whole * 3 / width;
    for (let i = first(spot + slack) - 1; i >= 0 && calls[i] + longest + slack >= spot; i--) {
      const y = tops[regions[i]] + lanes[i] * lane;
      if (top < y || top >= y + lane || calls[i] + lengths[i] + slack < spot) continue;
      const least = -2147483648;
      const key = keys[i] === least ? "" : " key " + (data.keys[keys[i]] ?? keys[i]);
      const value = values[i] === least ? "" : " " + (data.values[values[i] - least - 1] ?? values[i]);
      const end = ["", ", failed", ", timed out", ": " + data.mark][ends[i]];
      return `${time(calls[i] / whole * data.span, 3)}: ${data.functions[functions[i]]}${key}${value} in `
        + `${data.regions[regions[i]]}, ${length(lengths[i] / whole * data.span)}${end}`;
    }
    const now = spot / whole * data.span;
    const fault = data.faults.find(([begin, end]) => begin <= now && now <= end);
    return fault ? `${time(now, 3)}: fault ${fault[2]}` : "";
  }
  new ResizeObserver(draw).observe(canvas.parentNode);
  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", draw);
  draw();
}
document.querySelectorAll(".chart").forEach(chart);
