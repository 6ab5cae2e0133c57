"""The HTML pages as people use them: headless Chromium opens each, on a desktop, a phone, in the dark and on paper.

    python3 Tests/pages.py TOOL [FOLDER]     screenshots and pages stay in FOLDER

ONLY may list some keys of PAGES, and some of serve, playground, trace and large.

Needs chromium and chromium-driver (Debian) and, of PyPI, selenium, axe-playwright-python, whose axe-core looks for what
keeps people out, and viztracer, which has Perfetto's viewer with it: `make pages` brings them.
"""
import base64
import http.server
import itertools
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time

import axe_playwright_python
import playground
import viztracer
from selenium import webdriver
from selenium.webdriver.common.action_chains import ActionChains
from selenium.webdriver.common.by import By
from selenium.webdriver.common.keys import Keys
from selenium.webdriver.support.select import Select

AXE = (pathlib.Path(axe_playwright_python.__file__).parent / "axe.min.js").read_text()
QUICKSTART = "scenarios/quickstart.yaml"
GUIDE = "scenarios/guides/ack-modes.yaml"
# The command that writes each page. FILE is the page, and the other capitalized words are input files.
PAGES = {
    "run": ["run", QUICKSTART, "--html", "FILE"],
    "rules": ["run", "balance", "--html", "FILE"],
    "cost": ["run", "scenarios/architectures/aws.yaml", "--html", "FILE"],
    "seeds": ["run", QUICKSTART, "--seeds", "12", "--html", "FILE"],
    "record": ["run", QUICKSTART, "--seeds", "3", "--evidence", "FILE"],
    "compare": ["compare", GUIDE, "--seeds", "6", "--html", "FILE"],
    "curve": ["curve", GUIDE, "--vary", "network.scale=1..4", "--points", "3", "--seeds", "1", "--html", "FILE"],
    "max-rate": ["curve", QUICKSTART, "--max-rate", "--set", "requirements.p99=1s", "--set", "machine.cpu=5ms",
                 "--seeds", "1", "--html", "FILE"],
    "missed": ["run", QUICKSTART, "--set", "requirements={p99: 100ms, rpo: 0s}", "--html", "FILE"],
    "decide": ["decide", "TEMPLATE", "--seeds", "1", "--flip-seeds", "1", "--set", "workload.rate=100/s",
               "--html", "FILE"],
    "results": ["results", "RESULTS", "--html", "FILE"],
    "audit": ["audit", "scenarios/sql/school.sql", "--data", "scenarios/sql/school-data.sql",
              "--log", "scenarios/sql/school.log", "--preset", "pglogical", "--html", "FILE"],
    "migration": ["audit", "scenarios/sql/items.sql", "--migration", "scenarios/sql/items-migration.sql",
                  "--html", "FILE"],
    "check": ["check", "HISTORY", "--html", "FILE"],
}
# What the first screen of a page must show besides its verdict and its table.
VIEW = ["#headline", "#story", ".timeline"]
FIRST_SCREEN = {"run": VIEW, "rules": VIEW, "missed": VIEW, "seeds": [".seeds"], "results": [".seeds"],
                "compare": ["svg.plot"], "curve": ["svg.plot"], "max-rate": ["svg.plot"], "decide": ["svg.plot"]}
SLIDER = """
name: slider
regions: [a, b, c]
strategy: {kind: async-primary, failover: automatic, fencing: false}
workload: {clients-per-region: 2, rate: 20/s}
duration: 25s
faults: [{at: 5s, for: 10s, isolate: primary}, {at: 18s, for: 2s, crash: c}]
"""
failures = []


def expect(condition, what):
    print(("ok    " if condition else "WRONG ") + what, flush=True)
    if not condition:
        failures.append(what)


def browser():
    options = webdriver.ChromeOptions()
    for word in ["--headless=new", "--no-sandbox", "--disable-gpu", "--window-size=1280,900"]:
        options.add_argument(word)
    options.set_capability("goog:loggingPrefs", {"browser": "ALL"})
    return webdriver.Chrome(options, webdriver.ChromeService(shutil.which("chromedriver")))


def write_history(path, count):
    """Operations of 20 clients on 10 registers, with one read in the middle that went back."""
    late = count // 2 + 1 | 1
    with open(path, "w") as out:
        for i in range(count):
            start = i * 1_000_000
            value = i if i % 2 == 0 else i - 201 if i == late else i - 1
            line = {"process": i % 20, "call": start, "return": start + 900_000, "key": f"k{i // 2 % 10}",
                    "f": "write" if i % 2 == 0 else "read", "value": value, "ok": True}
            out.write(json.dumps(line) + "\n")


def make(tool, name, words, folder, inputs):
    page = folder / f"{name}.html"
    command = [str({**inputs, "FILE": page}.get(word, word)) for word in words]
    result = subprocess.run([tool, *command], capture_output=True, text=True)
    expect(page.exists(), f"{name}: the page is written (status {result.returncode}) {result.stderr[:200]}")
    return page


def errors(driver):
    return [entry["message"] for entry in driver.get_log("browser") if entry["level"] == "SEVERE"]


def barriers(driver):
    """What axe-core finds to be serious or worse."""
    driver.execute_script(AXE)
    found = driver.execute_async_script("axe.run().then(arguments[arguments.length - 1])")
    return [f"{v['id']}: {v['nodes'][0]['html'][:120]}" for v in found["violations"]
            if v["impact"] in ("serious", "critical")]


def look(driver, name, address, folder, load=None):
    load() if load else driver.get(address)
    expect(errors(driver) == [], f"{name}: no errors {errors(driver)}")
    bare = driver.execute_script(
        "return [...document.querySelectorAll('svg.plot, svg.map, canvas')]"
        ".filter(chart => !chart.closest('figure')?.querySelector('figcaption')?.textContent).length")
    expect(bare == 0, f"{name}: every chart is a figure with a caption ({bare} are not)")
    for scheme in ["light", "dark"]:
        driver.execute_cdp_cmd("Emulation.setEmulatedMedia",
                               {"features": [{"name": "prefers-color-scheme", "value": scheme}]})
        found = barriers(driver)
        expect(found == [], f"{name}, {scheme}: nothing keeps people out {found}")
        driver.save_screenshot(str(folder / f"{name}-{scheme}.png"))
    driver.execute_cdp_cmd("Emulation.setEmulatedMedia", {"features": []})
    reach(driver, name)
    driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride",
                           {"width": 390, "height": 844, "deviceScaleFactor": 2, "mobile": True})
    wide = driver.execute_script("return document.scrollingElement.scrollWidth - innerWidth")
    expect(wide <= 0, f"{name}, phone: nothing is wider than the screen ({wide} px)")
    driver.save_screenshot(str(folder / f"{name}-phone.png"))
    driver.execute_cdp_cmd("Emulation.clearDeviceMetricsOverride", {})
    paper = driver.execute_cdp_cmd("Page.printToPDF", {"printBackground": False})
    (folder / f"{name}.pdf").write_bytes(base64.b64decode(paper["data"]))


def first_screen(driver, name, folder):
    """At 1,366 by 768 pixels, the verdict, the table and the first figure are whole, and nothing in the table is cut."""
    driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride",
                           {"width": 1366, "height": 768, "deviceScaleFactor": 1, "mobile": False})
    driver.refresh()
    for selector in ["header .lead", "table", *FIRST_SCREEN[name]]:
        bottom = driver.execute_script(
            "return document.querySelector(arguments[0]).getBoundingClientRect().bottom + scrollY", selector)
        expect(0 < bottom <= 768, f"{name}: {selector} ends on the first screen, at {bottom:.0f} px")
    banners, hidden, broken = driver.execute_script("""
        const table = document.querySelector('table');
        const numbers = [...table.querySelectorAll('td > .badge, td > .unbroken')];
        return [document.querySelectorAll('header .lead').length,
                table.parentNode.scrollWidth - table.parentNode.clientWidth,
                numbers.filter(number => number.getClientRects().length > 1).map(number => number.textContent)]""")
    expect((banners, hidden, broken) == (1, 0, []), f"{name}: banners, hidden pixels, broken numbers {banners, hidden, broken}")
    driver.execute_script("scrollTo(0, 0)")
    driver.save_screenshot(str(folder / f"{name}-first.png"))
    driver.execute_cdp_cmd("Emulation.clearDeviceMetricsOverride", {})


def choose_design(driver, page):
    """A row of the scorecard shows its design's counterexample."""
    driver.get(page.as_uri())
    driver.find_element(By.CSS_SELECTOR, ".scorecard button[title='Show quorum']").click()
    headline = driver.find_element(By.ID, "headline").text
    expect(headline.startswith("✗ quorum broke"), f"run: a row chooses the design ({headline})")
    expect(driver.find_elements(By.CSS_SELECTOR, ".map .pill") != [], "run: the map marks the calls")


def reach(driver, name):
    """Every button, link and chart comes up as one tabs through the page."""
    wanted = driver.execute_script("""
        const all = [...document.querySelectorAll('a[href], button, input, select, summary, canvas, [tabindex="0"]')];
        all.forEach((element, place) => element.dataset.place = place);
        return all.filter(element => element.checkVisibility() && !element.disabled).length""")
    seen = set()
    driver.execute_script("document.activeElement.blur(); window.scrollTo(0, 0)")
    for _ in range(wanted + 2):
        ActionChains(driver).send_keys(Keys.TAB).perform()
        seen.add(driver.execute_script("return document.activeElement.dataset.place ?? null"))
    seen.discard(None)
    expect(len(seen) == wanted, f"{name}: keys reach {len(seen)} of {wanted} elements")


def zoom(driver, page):
    """The chart of operations, by keys and by buttons; and what is under the pointer is told."""
    driver.get(page.as_uri())
    canvas = driver.find_element(By.TAG_NAME, "canvas")
    driver.execute_script("arguments[0].closest('details').open = true", canvas)
    picture = lambda: (time.sleep(0.1), driver.execute_script("return arguments[0].toDataURL()", canvas))[1]
    whole = picture()
    canvas.send_keys("+")
    near = picture()
    expect(near != whole, "run: + zooms in")
    canvas.send_keys("0")
    expect(picture() == whole, "run: 0 shows all again")
    driver.find_element(By.CSS_SELECTOR, "[data-do='+']").click()
    expect(picture() == near, "run: the button does the same")
    canvas.send_keys("0")
    told = set()
    for across, down in itertools.product(range(-320, 321, 80), range(-60, 61, 15)):
        ActionChains(driver).move_to_element_with_offset(canvas, across, down).perform()
        told.add(driver.find_element(By.CSS_SELECTOR, ".chart output").text)
    expect(any(" key " in text for text in told), f"run: operations are told {sorted(told)[:3]}")


def explore_audit(driver, page):
    """The verdict comes first, the filter hides other tables, and a cell of the matrix opens its two regions side by side."""
    driver.get(page.as_uri())
    expect(driver.find_element(By.CSS_SELECTOR, ".lead").text.startswith("Not ready"), "audit: the verdict is first")
    findings = driver.find_elements(By.CSS_SELECTOR, ".finding")
    Select(driver.find_element(By.ID, "table-filter")).select_by_visible_text("drafts")
    shown = [finding.text for finding in findings if finding.is_displayed()]
    expect(len(shown) == 2 and all("drafts" in text for text in shown), f"audit: the filter leaves {shown}")
    driver.find_element(By.CSS_SELECTOR, ".pairs a[aria-label*='update courses']").click()
    left, right = driver.find_elements(By.CSS_SELECTOR, ".finding[open] .regions > div")
    expect("seats_left" in left.text and "seats_left" in right.text, "audit: a cell opens its transactions")
    expect(left.rect["y"] == right.rect["y"] and left.rect["x"] < right.rect["x"], "audit: the regions are side by side")
    expect(barriers(driver) == [], "audit: an open finding is accessible")
    driver.save_screenshot(str(page.with_name("audit-finding.png")))


def slide(driver, tool, folder):
    """The slider of the run page shows the partition and the primaries that the JSON report records."""
    scenario = folder / "slider.yaml"
    scenario.write_text(SLIDER)
    page = folder / "slider.html"
    result = subprocess.run([tool, "run", str(scenario), "--html", str(page), "--format", "json"],
                            capture_output=True, text=True)
    roles = json.loads(result.stdout.splitlines()[0])["roles"]
    driver.get(page.as_uri())
    slider = driver.find_element(By.CSS_SELECTOR, ".slider input")

    def shown(selector):
        return driver.execute_script(
            "return [...document.querySelectorAll(arguments[0])].filter(e => !e.closest('[hidden]')).length", selector)

    def now():
        return float(slider.get_attribute("value"))

    for seconds in [1, 6, 12, 19, 23]:
        driver.execute_script("arguments[0].value = arguments[1]; arguments[0].dispatchEvent(new Event('input'))",
                              slider, seconds)
        primaries = sum({role["region"]: role["isPrimary"] for role in roles if role["at"] <= seconds}.values())
        expected = [2 if 5 <= seconds < 15 else 0, primaries, 1 if 18 <= seconds < 20 else 0]
        found = [shown(".map .partitioned"), shown(".map rect.primary"), shown(".map rect.down")]
        expect(found == expected, f"slider at {seconds} s: partitioned links, primaries, down regions {found}")
    slider.send_keys(Keys.HOME)
    expect(now() == 0 and shown(".states li") == 0, "slider: Home goes to the start")
    play = driver.find_element(By.CSS_SELECTOR, "[data-play]")
    play.click()
    wait(lambda: now() > 0)
    play.click()
    paused = now()
    time.sleep(0.3)
    expect(paused > 0 and now() == paused, "slider: plays and pauses")
    expect(errors(driver) == [], "slider: no errors")


def browse(driver, tool, folder):
    """`serve` shows the runs of a folder, those that come later too, and two of them side by side."""
    results = folder / "results"
    shutil.rmtree(results, ignore_errors=True)
    scenario = folder / "served.yaml"
    scenario.write_text(SLIDER + "variants: [{name: first}, {name: second}]\n")
    subprocess.run([tool, "run", str(scenario), "--seed", "9", "--seeds", "3", "--out", str(results)], capture_output=True)
    server = subprocess.Popen([tool, "serve", str(results), "--port", "0"], stdout=subprocess.PIPE, text=True)
    try:
        driver.get(server.stdout.readline().split()[0])
        rows = lambda: len(driver.find_elements(By.CSS_SELECTOR, "#rows tr"))
        seeds = lambda: [int(cell.text) for cell in driver.find_elements(By.CSS_SELECTOR, "#rows td:nth-child(5)")]
        wait(lambda: rows() == 6)
        expect(seeds() == [9, 10, 11] * 2, f"serve: one row per run, with seeds in numeric order {seeds()}")
        subprocess.run([tool, "run", str(scenario), "--seed", "50", "--set", "expect.availability=< 1%",
                        "--out", str(results)], capture_output=True)
        wait(lambda: rows() == 8)
        expect(seeds()[:3] == [50, 50, 9], f"serve: new runs appear, failures first {seeds()}")
        driver.save_screenshot(str(folder / "serve.png"))
        driver.find_element(By.ID, "search").send_keys("second")
        expect(rows() == 4, f"serve: search finds a design ({rows()})")
        for place in [0, 1]:
            driver.find_elements(By.CSS_SELECTOR, "#rows input")[place].click()
        wait(lambda: driver.find_elements(By.CSS_SELECTOR, "#bothRows tr"))
        told = driver.find_element(By.ID, "bothRows").text
        expect("availability" in told and "scenario" not in told, "serve: two runs are told by what differs")
        found = barriers(driver)
        expect(found == [], f"serve: nothing keeps people out {found}")
        expect(errors(driver) == [], f"serve: no errors {errors(driver)}")
        link = driver.find_element(By.CSS_SELECTOR, "#rows a").get_attribute("href")
        look(driver, "serve-run", link, folder)
        expect("seed 50" in driver.title and driver.find_elements(By.TAG_NAME, "canvas"), "serve: a run has a page")
    finally:
        driver.get("about:blank")
        server.send_signal(signal.SIGINT)
        expect(server.wait(10) == 130, "serve: ends when asked")


def wait(condition, seconds=10):
    end = time.time() + seconds
    while not condition() and time.time() < end:
        time.sleep(0.1)


def many(driver, tool, folder, count):
    """A page of many operations is small, paints at once and moves."""
    history, page = folder / f"{count}.jsonl", folder / f"{count}.html"
    write_history(history, count)
    subprocess.run([tool, "check", str(history), "--html", str(page)], capture_output=True)
    driver.get(page.as_uri())
    paint = driver.execute_script(
        "return performance.getEntriesByName('first-contentful-paint')[0]?.startTime ?? -1")
    megabytes = page.stat().st_size / 1e6
    print(f"      {count} operations: {megabytes:.1f} MB, first paint after {paint:.0f} ms")
    if count <= 100_000:
        expect(0 <= paint < 1_000 and megabytes < 5, f"{count} operations: paint under 1 s, file under 5 MB")
    canvas = driver.find_element(By.TAG_NAME, "canvas")
    draw = driver.execute_async_script("""
        const [canvas, done] = arguments, began = performance.now();
        canvas.dispatchEvent(new KeyboardEvent('keydown', {key: '+'}));
        requestAnimationFrame(() => requestAnimationFrame(() => done(performance.now() - began)))""", canvas)
    expect(draw < 1_000, f"{count} operations: zooming takes {draw:.0f} ms")
    expect(errors(driver) == [], f"{count} operations: no errors")


def trace(driver, tool, folder):
    """Perfetto reads a run's trace: every span and every arrow, and complains of nothing."""
    path = folder / "trace.json"
    subprocess.run([tool, "run", QUICKSTART, "--trace", str(path)], capture_output=True)
    text = path.read_bytes()
    events = [event["ph"] for event in json.loads(text)["traceEvents"]]

    class Viewer(http.server.SimpleHTTPRequestHandler):
        """Its files, and what its start page asks for."""
        def __init__(self, *arguments):
            super().__init__(*arguments, directory=pathlib.Path(viztracer.__file__).parent / "web_dist")

        def log_message(self, *_):
            pass

        def do_GET(self):
            answers = {"/vizviewer_info": b"{}", "/file_info": b"{}", "/localtrace": text}
            if self.path not in answers:
                return super().do_GET()
            self.send_response(200)
            self.send_header("Content-Length", str(len(answers[self.path])))
            self.end_headers()
            self.wfile.write(answers[self.path])

    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Viewer)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    try:
        driver.get(f"http://localhost:{server.server_port}/")
        page = lambda: driver.find_element(By.TAG_NAME, "body").text
        wait(lambda: "faults" in page(), 60)
        query = """select 'found ' || (select count(*) from slice) || ' ' || (select count(*) from flow) || ' '
            || (select ifnull(sum(value), 0) from stats where severity = 'error') as answer"""
        for words in [":", " ".join(query.split()), Keys.ENTER]:
            driver.find_element(By.CSS_SELECTOR, "input").send_keys(words)
            time.sleep(1)
        answer = lambda: re.search(r"found (\d+) (\d+) (\d+)", page())
        wait(answer, 30)
        expected = [events.count("X"), events.count("s"), 0]
        found = [int(number) for number in answer().groups()] if answer() else None
        expect(found == expected, f"trace: Perfetto finds spans, arrows, errors {found} of {expected}")
        driver.save_screenshot(str(folder / "trace.png"))
    finally:
        driver.get("about:blank")
        # What the viewer complains of, such as the network that it does not have, is not ours.
        driver.get_log("browser")
        server.shutdown()


def main():
    tool = str(pathlib.Path(sys.argv[1]).resolve())
    folder = pathlib.Path(sys.argv[2] if len(sys.argv) > 2 else tempfile.mkdtemp()).resolve()
    folder.mkdir(parents=True, exist_ok=True)
    inputs = {"HISTORY": folder / "history.jsonl", "TEMPLATE": folder / "shop.yaml", "RESULTS": folder / "results.db"}
    for path in inputs.values():
        path.unlink(missing_ok=True)
    write_history(inputs["HISTORY"], 600)
    for words in [["init", "--template", "decision", inputs["TEMPLATE"]],
                  ["sweep", QUICKSTART, "--seeds", "12", "--store", "memory", "--out", inputs["RESULTS"]]]:
        subprocess.run([tool, *words], capture_output=True, check=True)
    driver = browser()
    interactions = {
        "run": lambda: (zoom(driver, folder / "run.html"), slide(driver, tool, folder)),
        "rules": lambda: choose_design(driver, folder / "rules.html"),
        "audit": lambda: explore_audit(driver, folder / "audit.html"),
        "serve": lambda: browse(driver, tool, folder),
        "playground": lambda: playground.play(driver, tool, folder, expect, look),
        "trace": lambda: trace(driver, tool, folder),
        "large": lambda: [many(driver, tool, folder, count) for count in [100_000, 1_000_000]],
    }
    try:
        driver.get("data:text/html,<button></button>")
        expect(barriers(driver), "a button without a name would be found")
        for name in os.environ.get("ONLY", "").split() or dict.fromkeys([*PAGES, *interactions]):
            if name in PAGES:
                look(driver, name, make(tool, name, PAGES[name], folder, inputs).as_uri(), folder)
            if name in FIRST_SCREEN:
                first_screen(driver, name, folder)
            if name in interactions or name not in PAGES:
                interactions[name]()
    finally:
        driver.quit()
    print(f"{len(failures)} failed; pages and screenshots: {folder}")
    sys.exit(1 if failures else 0)


main()
