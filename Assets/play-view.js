// The view of one design in the playground and on a run's page: the broken rule, the map, the
// timeline and the rows, all at one time.
"use strict";
const designView = (() => {
  const root = byId("view"), stillness = matchMedia("(prefers-reduced-motion: reduce)");
  // The time, the rule and the speed outlast an edit.
  let now = null, ruleName = null, speed = null, shown = null;

  // At the first speed, a message between continents takes about a third of a second.
  function speedMenu(seconds) {
    const speeds = [0.05, 0.1, 0.25, 1, 4, 15, 60, 300, 1800].filter(each => each <= Math.max(1, seconds / 2));
    if (!speeds.includes(speed)) speed = speeds.find(each => each >= Math.max(0.25, seconds / 120)) ?? speeds.at(-1);
    const menu = element("select", { id: "speed", "aria-label": "Speed" }, speeds.map(each => new Option(`${each}×`, each, false, each === speed)));
    menu.onchange = () => { speed = Number(menu.value); };
    return menu;
  }

  // Adapts the run page's timeline to the lanes of the rules.
  function arrangeLanes(timeline, view) {
    // The marks of lost writes move from the lane of the service to that of their rule.
    const losses = timeline.querySelector(".thin"), lane = view.rules.findIndex(rule => rule.name === "acknowledged writes");
    if (losses && byId(`rule-${lane}`)) {
      byId(`rule-${lane}`).before(...losses.children);
      losses.remove();
    }
    timeline.querySelector(".design > span").textContent = "service";
    const key = (style, text) => element("li", {}, element("i", { class: style }), text);
    timeline.querySelector("ul").prepend(key("broken", "rule broken"), key("unchecked", "not checked at this time"));
    if (timeline.querySelector(".strip .holds")) timeline.querySelector("li .up").parentNode.replaceWith(key("up", "rule held, or service available"));
    // The legend lists only the colours that occur.
    for (const swatch of timeline.querySelectorAll("li i")) {
      if (!timeline.querySelector(`.strip .${swatch.className}`)) swatch.parentNode.remove();
    }
  }

  function faultLanes(view) {
    const percent = seconds => `${100 * Math.min(1, seconds / view.seconds)}%`;
    return view.faults.map(fault => element("div", { class: "lane cause fault" },
      element("span", { title: fault.label }, fault.label),
      element("div", { class: "strip" }, fault.windows.map(([from, until]) =>
        element("i", { class: "injected", style: `left:${percent(from)};width:${percent(Math.min(until, view.seconds) - from)}` })))));
  }

  // `edit` changes the scenario's text. A page without an editor has none.
  function show(view, edit) {
    const focused = root.contains(document.activeElement) && document.activeElement.id;
    shown?.slider.pause();
    root.innerHTML = view.map + view.charts;
    const find = selector => root.querySelector(selector);
    const [headline, story, rows] = ["headline", "story", "rows"].map(id => element("div", { id }));
    const stage = element("div", { class: view.regions.length > 4 ? "stage crowded" : "stage" }, find(".board"), story);
    find(".maps").prepend(headline, stage);
    find(".slider").insertAdjacentHTML("afterend", view.timeline);
    find(".timeline").after(rows);
    find("[data-play]").after(speedMenu(view.seconds));
    find(".slider input").id = "time";
    find(".maps > .note").append(edit ? " A blue dot is a message between regions, and a green dot a request or a response." : "",
      " \"3 behind\" counts the row changes that have not reached a region yet.");
    find(".timeline .lane").before(...faultLanes(view));
    if (edit) addFaultControls(root, view, () => now, changes => { if (shown.view === view && !root.classList.contains("stale")) edit(changes); });
    find(".timeline .design").before(...ruleLanes(view, rule => {
      choose(rule, true);
      rows.querySelector(".breaking")?.scrollIntoView({ block: "nearest" });
    }));
    arrangeLanes(find(".timeline"), view);

    const broken = view.rules.filter(rule => rule.verdict === "violated"), layer = addMapLayer(root, view);
    const caption = find(".board figcaption"), hint = caption.textContent;
    let rule = null, drawnSample = null;

    function draw(time) {
      const { samples } = view.tables;
      const sample = time >= view.seconds ? samples.length - 1 : samples.findLastIndex(({ at }) => at <= time + 1e-9);
      now = time;
      root.style.setProperty("--now", `${100 * time / view.seconds}%`);
      caption.textContent = layer.draw(time, rule, sample, speed, stillness.matches) || hint;
      if (sample !== drawnSample) rows.replaceChildren(...sample < 0 ? [] : rowsTable(view, rule, sample));
      drawnSample = sample;
    }

    function choose(chosen, jumps) {
      [rule, ruleName, drawnSample] = [chosen, chosen?.name, null];
      if (rule) {
        headline.replaceChildren(element("p", { class: "violated" }, `✗ ${shortened(rule.sentence)}`));
        story.replaceChildren(...counterexample(rule, view.regions));
      } else {
        // The first sentence is the worst that happened.
        story.innerHTML = view.summary;
        headline.replaceChildren(story.firstElementChild);
        story.append(...view.rules.filter(({ verdict }) => verdict === "holds").map(({ name }) =>
          element("p", { class: "good" }, `✓ "${name}" held in this run.`)));
      }
      view.rules.forEach((each, index) => byId(`rule-${index}`)?.setAttribute("aria-pressed", each === rule));
      if (edit) editor.mark(rule ? writingLines(rule, editor.box.value) : [], jumps && document.activeElement !== editor.box);
      slider.pause();
      slider.show(jumps && rule ? rule.at : now);
    }

    const isFirst = now === null;
    if (!isFirst) byId("time").value = now;
    const slider = startMaps(find(".maps"), { onTime: draw, speed: () => speed, isStepped: () => stillness.matches });
    shown = { view, slider, layer, choose, broken, draw };
    choose(broken.find(({ name }) => name === ruleName) ?? broken[0] ?? null, isFirst);
    root.classList.remove("stale");
    if (focused) byId(focused)?.focus({ preventScroll: true });
  }

  return {
    show,
    // The next view opens at a broken rule: the one with this name, or else its first.
    restart(name = null) {
      shown?.slider.pause();
      [now, ruleName] = [null, name];
    },
    fade() {
      shown?.slider.pause();
      root.classList.add("stale");
      editor.mark([]);
    },
    showMessages(view, update) {
      if (shown.view !== view || shown.layer.hasMessages || now === null) return;
      shown.layer.setMessages(update);
      shown.draw(now);
    },
  };
})();
