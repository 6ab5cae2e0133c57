"""The playground shows a broken rule: its moment, its calls, its rows and the messages."""

import re
import shutil
import subprocess
from pathlib import Path

from playground_page import FIXTURES, Expect, Page, served
from selenium.webdriver.common.keys import Keys
from selenium.webdriver.remote.webdriver import WebDriver
from selenium.webdriver.support.select import Select

NINE_REGIONS = (
    "us-east-1, us-west-2, eu-west-1, eu-central-1, ap-southeast-1, ap-northeast-1, sa-east-1, "
    "ap-south-1, ca-central-1"
)
ORPHAN = """
regions: [a, b]
strategy: {kind: crdt}
workload:
  kind: sql
  schema: |
    CREATE TABLE teams (id integer PRIMARY KEY);
    CREATE TABLE members (id integer PRIMARY KEY, team integer REFERENCES teams);
  data: INSERT INTO teams VALUES (1)
script:
  - {at: 2s, client: a/0, sql: "INSERT INTO members VALUES (1, 1)"}
  - {at: 3s, client: b/0, sql: "DELETE FROM teams"}
duration: 8s
faults: [{at: 1s, for: 4s, isolate: b}]
"""
# The row breaks its CHECK twice, and holds between those times and in the end.
QUOTA = """
regions: [a, b]
network: {latency: 100ms}
strategy: {kind: crdt}
workload:
  kind: sql
  "schema": |
    CREATE TABLE plans (
      id integer PRIMARY KEY, note text, used integer, cap integer, CHECK (used <= cap))
  data: INSERT INTO plans VALUES (1, hex(zeroblob(90)), 0, 10)
script:
  - {at: 1s, client: a/0, sql: "UPDATE plans SET used = 8"}
  - {at: 1010ms, client: b/0, sql: "UPDATE plans SET cap = 5"}
  - {at: 2s, client: b/0, sql: "UPDATE plans SET cap = 20"}
  - {at: 4s, client: a/0, sql: "UPDATE plans SET used = 18, note = hex(randomblob(90))"}
  - {at: 4010ms, client: b/0, sql: "UPDATE plans SET cap = 15"}
  - {at: 5s, client: b/0, sql: "UPDATE plans SET cap = 30"}
duration: 8s
"""
BANK = """
regions: [a, b]
strategy: {kind: crdt}
workload: {kind: bank, accounts: 2, clients-per-region: 1, think: 200ms}
duration: 2s
invariants: [{name: empty, sql: SELECT count(*) AS accounts FROM items GROUP BY key, expect: none}]
"""


def first_screen(page: Page, expect: Expect) -> None:
    """The page has the template `balance`, in a window of 1366 x 768."""
    expect('crdt broke "total"' in page.said("#headline"), "play: B8, it opens at a broken rule")
    hidden = page.driver.execute_script(
        "return arguments[0].filter(selector => {"
        "  const box = document.querySelector(selector).getBoundingClientRect();"
        "  return !box.height || box.top < 0 || box.bottom > 768 || box.right > 1366 })",
        [".editor", "#scores", ".map", ".call.call0", ".call.call1", ".timeline", ".breaking"],
    )
    expect(hidden == [], f"play: B8, the first screen has every part {hidden}")
    page.find("#scores tbody tr:nth-child(4) button").click()
    page.settle()
    first = page.texts(".breaking")[0]
    expect(
        'crdt counters broke "no overdraft"' in page.said("#headline") and "balance -" in first,
        f"play: a ✗ in the scorecard shows its rule, and the overdrawn row first: {first}",
    )
    page.choose("crdt")


def collision(page: Page, expect: Expect, printed: str) -> None:
    """`printed` is the report of `run` on the same design."""
    calls = re.findall(r"T\d = (\w+)\(.*?(o=\d+)\), from (\S+) at (\S+) s", printed)[:2]
    cards = page.texts(".call")
    is_same = len(cards) == len(calls) == 2 and all(
        part in card for card, call in zip(cards, calls, strict=True) for part in call
    )
    expect(is_same, f"play: B6, the calls are those that run prints {calls}")
    left, right = (page.find(f".call.call{number}").rect for number in (0, 1))
    expect(left["y"] == right["y"] and left["x"] < right["x"], "play: B6, they are side by side")
    page.go_to(8)
    heading, lanes = page.said("#rows p"), page.texts(".rule:has(.broken)")
    expect('"no free lunch" is broken' in heading, f"play: B6, the rows' heading: {heading}")
    expect(len(lanes) == 1 and "no free lunch" in lanes[0], "play: B6, the rule's lane is red")
    page.find(".cross").click()
    moment = float(re.findall(r"first failed in \S+ at (\S+) s", printed)[0])
    expect(abs(page.time - moment) < 0.001, f"play: B6, the ✗ goes to {moment} s: {page.time}")
    rows, order = page.texts("#rows tbody tr"), calls[0][1].removeprefix("o=")
    is_first = f"order_id={order}" in rows[0] and rows[1:3] == page.texts(".breaking")[:2]
    is_first &= {row.partition("(")[0] for row in rows[1:3]} == {"meals", "refunds"}
    expect(is_first and all(f"order_id {order}" in row for row in rows[1:3]), "play: B6, its rows")
    marked = [line.split()[0] for line in page.texts("#lines [data-calls]")]
    expect(marked == ["UPDATE", "INSERT"] * 2, f"play: B6, the writing SQL is marked {marked}")


def messages(page: Page, expect: Expect) -> None:
    """In the page's design, us-east-1 is isolated from 1 to 6 s."""

    def seen(selector: str, start: float, end: float) -> list[int]:
        """Counts some elements of the map, every 20 ms."""
        return page.driver.execute_script(
            "const [selector, start, end] = arguments, slider = byId('time'), counts = [];"
            "for (let time = start; time < end; time += 0.02) {"
            "  slider.value = time; slider.dispatchEvent(new Event('input'));"
            "  counts.push(document.querySelectorAll(selector).length) }"
            "return counts",
            selector,
            start,
            end,
        )

    def behind(seconds: float) -> int:
        page.go_to(seconds)
        return sum(int(text.split()[0]) for text in page.texts(".behind"))

    page.await_messages()
    kinds = [any(seen(f".dot.{kind}", 0, 0.8)) for kind in ["request", "message", "stopped"]]
    expect(kinds == [True, True, False], f"play: requests and replication travel {kinds}")
    stops = any(seen(".dot.stopped", 2, 3)) and "dropped" in page.said(".board figcaption")
    expect(stops, "play: messages stop at the cut")
    counts = [behind(seconds) for seconds in (2, 5.9, 9.9)]
    expect(counts[2] < counts[0] < counts[1], f"play: the regions catch up {counts}")
    advances = []
    for speed in ["0.05×", "4×"]:
        page.go_to(0)
        Select(page.find("#speed")).select_by_visible_text(speed)
        advances.append(
            page.driver.execute_async_script(
                "const play = document.querySelector('[data-play]'); play.click();"
                "setTimeout(() => requestAnimationFrame(() => {"
                "  play.click(); arguments[0](byId('time').valueAsNumber) }), 200)"
            )
        )
    expect(0 < 4 * advances[0] < advances[1], f"play: Play has a speed {advances}")
    still = {"features": [{"name": "prefers-reduced-motion", "value": "reduce"}]}
    page.driver.execute_cdp_cmd("Emulation.setEmulatedMedia", still)
    is_still = not any(seen(".dot", 0, 0.8)) and page.texts(".arrow.recent")
    page.go_to(0)
    page.find("[data-play]").click()
    page.until(lambda: page.time > 0)
    expect(bool(is_still) and page.time % 4 == 0, "play: with reduced motion, time moves in steps")
    page.find("[data-play]").click()
    page.driver.execute_cdp_cmd("Emulation.setEmulatedMedia", {"features": []})


def restore(page: Page, expect: Expect) -> None:
    page.go_to(3)
    before = len(page.texts(".map .partitioned"))
    page.edit(lambda: page.find("#target-0-1").send_keys(Keys.ENTER))
    expected = "[{at: 1s, for: 5s, partition: [[us-east-1], [ap-southeast-1]]}]  # the ocean cable"
    is_restored = (before, len(page.texts(".map .partitioned"))) == (2, 1)
    expect(is_restored and expected in page.text, "play: B5, a dashed link is restored")


def many_regions(page: Page, expect: Expect, text: str) -> None:
    text = re.sub(r"regions: .*", f"regions: [{NINE_REGIONS}]", text, count=1)
    page.edit(lambda: page.type(re.sub(r".*name: (primary|raft).*\n", "", text)))
    page.go_to(5)
    heads, marked = page.texts("#rows thead th"), page.texts("#rows td:last-child mark")
    expect(heads == ["row", "us-east-1", "the other 8 regions"], f"play: B9, the columns {heads}")
    expect(bool(page.texts("#rows mark")) and not marked, "play: B9, only the minority is marked")


def responses(page: Page, expect: Expect) -> None:
    page.edit(lambda: page.type((FIXTURES / "tickets.yaml").read_text()))
    page.go_to(0.1)
    early = page.said("#rows .result")
    page.go_to(9)
    late = page.said("#rows .result")
    expect("0 rows" in early and "✗ 4 rows" in late, f"play: B7, the responses' rule: {late}")
    has_figures = page.texts(".rule .broken") and page.texts(".time-series figcaption")
    expect(bool(has_figures), "play: B7, it has a lane and a chart")
    seats = [row.split()[-1] for row in page.texts(".breaking")]
    expect(len(seats) == 8 and len(set(seats)) == 4, f"play: B7, both tickets are marked {seats}")


def constraint(page: Page, expect: Expect) -> None:
    """Each region's write is valid, until the partition heals after 5 s."""
    page.edit(lambda: page.type(ORPHAN))
    page.find(".cross").click()
    heading = page.said("#rows p")
    is_shown = page.time > 5 and "is broken" in heading and page.texts(".rule .broken")
    expect(bool(is_shown), f"play: a foreign key breaks at the merge: {page.time} s, {heading}")
    page.go_to(8)
    rows = sorted(row.partition("(")[0] for row in page.texts(".breaking"))
    expect(rows == ["members", "teams"], f"play: the orphan's deleted parent is shown {rows}")


def healing(page: Page, expect: Expect) -> None:
    page.edit(lambda: page.type(QUOTA))
    named = []
    for seconds in [0.5, 1.15, 3, 4.15, 8]:
        page.go_to(seconds)
        named.append('"check-constraints" is broken' in page.said("#rows p"))
    is_timed = named == [False, True, False, True, False] and len(page.texts(".rule .broken")) == 2
    expect(is_timed, f"play: the heading and the lane show when a constraint is broken {named}")
    expect("rule held" in page.said(".timeline ul"), "play: the legend explains a rule's green")
    page.find(".cross").click()
    is_marked = page.texts("#rows thead .bad") == ["✗ b"] and page.texts(".pill.violated") == ["✗"]
    expect(is_marked, "play: the map and the table mark the region that broke a constraint")
    expect("CREATE" in page.texts("#lines .keyword"), "play: SQL under a quoted key has colours")
    page.go_to(4.05)
    hidden = page.driver.execute_script(
        "const box = document.querySelector('#rows .wide');return box.scrollWidth - box.clientWidth"
    )
    expect(hidden == 0 and "…" in page.said("#rows tbody"), "play: long values fit the table")


def bank(page: Page, expect: Expect) -> None:
    page.edit(lambda: page.type(BANK))
    page.go_to(2)
    rows = page.said("#rows tbody")
    is_named = all(word in rows for word in ["accounts=1", "account 0", "balance"])
    expect(is_named, f"play: the rows of a workload without SQL have names: {rows}")


def decision(page: Page, expect: Expect) -> None:
    page.open("decision")
    page.type(page.text.replace("rate: 1000/s", "rate: 20/s"))
    page.settle()
    notice = page.said("#notice")
    is_told = all(part in notice for part in ["Only", "decide decision.yaml", "survive region"])
    expect(is_told, f"play: B4, a decision says what the page does not run: {notice}")
    expect(page.texts("#remarks .bad") == [], "play: B4, it has no red line on other guarantees")


def check(driver: WebDriver, tool: str, work: Path, expect: Expect) -> None:
    shutil.copy(FIXTURES / "catering.yaml", work)
    command = [tool, "run", "catering.yaml", "--variant", "crdt", "--details"]
    printed = subprocess.run(command, cwd=work, capture_output=True, text=True).stdout
    with served(tool, work, "catering.yaml") as address:
        page = Page(driver, address)
        text = page.text
        collision(page, expect, " ".join(printed.split()))
        messages(page, expect)
        restore(page, expect)
        many_regions(page, expect, text)
        responses(page, expect)
        constraint(page, expect)
        healing(page, expect)
        bank(page, expect)
        decision(page, expect)
