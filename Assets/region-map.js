// The time slider of the region maps. An element's data-during lists the bounds of the periods in
// which it is shown, in seconds.
"use strict";
// Returns `pause` and `show`. `onTime` is called with every time that is shown. `speed` returns the
// simulated seconds in a second of playing. While `isStepped` returns true, the time advances once
// a second.
function startMaps(maps, { onTime = () => {}, speed, isStepped = () => false } = {}) {
  const numbers = text => text.split(" ").filter(Boolean).map(Number);
  const slider = maps.querySelector("input"), output = maps.querySelector("output");
  const play = maps.querySelector("[data-play]");
  const end = Number(slider.max);
  const timed = [...maps.querySelectorAll("[data-during]")].map(element => [element, numbers(element.dataset.during)]);
  const playSeconds = 12;
  let frame = null;

  function show(now) {
    slider.value = now;
    output.textContent = `${(now / maps.dataset.unitSeconds).toFixed(2)} ${maps.dataset.unit}`;
    slider.setAttribute("aria-valuetext", output.textContent);
    for (const [element, bounds] of timed) {
      const isShown = bounds.some((from, index) => index % 2 === 0 && from <= now && now < bounds[index + 1]);
      element.toggleAttribute("hidden", !isShown);
    }
    onTime(now);
  }

  function pause() {
    cancelAnimationFrame(frame);
    frame = null;
    play.textContent = "Play";
  }

  slider.oninput = () => { pause(); show(slider.valueAsNumber); };
  play.onclick = () => {
    if (frame !== null) return pause();
    let now = slider.valueAsNumber < end ? slider.valueAsNumber : 0, last = performance.now();
    const advance = () => {
      const passed = (performance.now() - last) / 1000;
      if (passed >= 1 || !isStepped()) {
        // A hidden tab gets no frames, and continues where it was.
        now = Math.min(end, now + Math.min(passed, 1) * (speed?.() ?? end / playSeconds));
        last = performance.now();
        show(now);
      }
      if (now < end) frame = requestAnimationFrame(advance); else pause();
    };
    play.textContent = "Pause";
    advance();
  };
  show(slider.valueAsNumber);
  return { pause, show };
}
