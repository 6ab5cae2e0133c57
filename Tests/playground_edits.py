"""The playground loses nothing: its controls, its fixes, Save and the templates."""

import os
import random
import re
from collections import Counter
from collections.abc import Callable
from pathlib import Path

from playground_page import Expect, Page, served
from selenium.webdriver.common.keys import Keys
from selenium.webdriver.remote.webdriver import WebDriver

# The environment can ask for more drawn files.
SEEDS = range(int(os.environ.get("SPLITBRAIN_PLAY_SEEDS", "2")))
WORKLOAD = """\
workload:
  kind: sql
  dialect: postgresql
  clients-per-region: 1
  think: 200ms
  schema: CREATE TABLE seats (id uuid PRIMARY KEY, seat integer)
  transactions:
    - name: book
      params: {id: uuid, seat: {range: [1, 2]}}
      sql: |
        SELECT count(*) AS taken FROM seats WHERE seat = :seat;
        ABORT IF :taken > 0;
        INSERT INTO seats VALUES (:id, :seat);
"""
RULE = "invariants: [{name: once, sql: SELECT seat FROM seats GROUP BY seat HAVING count(*) > 1}]\n"
# In the variant x, region a is isolated at first, and b crashes later.
FAULTS = [
    "faults: [{at: 0s, for: 1s, isolate: a}, {at: 2s, for: 500ms, crash: b}]  # @\n",
    "faults:\n  - {at: 0s, for: 1s, isolate: a}  # @\n  # @\n  - {at: 2s, for: 0.5s, crash: b}\n",
    "faults:  # @\n- isolate: a  # @\n  at: '0s'\n  # @\n  for: 1s\n"
    "- at: 2s  # @\n  for: 500ms\n  crash: b  # @\n",
    "faults: [  # @\n  {at: 0s, for: 1s,  # @\n   partition: [[a], [b, c]]},\n"
    "  {at: 2s, for: 500ms, crash: b},  # @\n]\n",
]
# Each has a limit that must stay. Most predict the violation that the fix ends.
DESIGNS = [
    "strategy:  # @\n  kind: crdt  # @\nexpect:\n  once: violated  # @\n  LIMIT  # @\n",
    "strategy: {kind: crdt}\nexpect: {LIMIT, once: violated}  # @\n",
    "strategy: {kind: crdt}  # @\nexpect: {once: violated, LIMIT}\n"
    "variants: [{name: x}, {name: y}]  # @\n",
    "expect: {LIMIT}\nvariants:\n  - name: x  # @\n    strategy: &s {kind: crdt}\n"
    "    expect:  # @\n      once: violated\n  - {name: y, strategy: *s}  # @\n",
    "x-e: &e {once: violated, LIMIT}  # @\nstrategy: {kind: crdt}\nexpect: *e  # @\n",
    "x-d: &d {strategy: {kind: crdt}}  # @\n<<: *d\nx-e: &e {once: violated}\n"
    "expect:\n  <<: *e  # @\n  LIMIT  # @\n",
    "variants:\n  - name: x\n    strategy:\n      {kind: quorum,  # @\n"
    "       r: 2}\n    strategy.w: 2  # @\n"
    "    expect: {LIMIT}\n  - {name: y, strategy: {kind: crdt}, expect: {once: violated}}\n",
]
LIMIT = 'availability: ">= 5%"'
LIMITS = f"""\
regions: [us-east-1, us-west-2, eu-west-1]
network: {{preset: aws}}
strategy:
  # every branch writes
  kind: crdt
{WORKLOAD}duration: 4s
faults: [{{at: 0s, for: 2s, isolate: eu-west-1}}]
{RULE}
# Our service levels. CI depends on these.
expect:
  write-p99: "< 20ms"      # agreed with the branches
  availability: ">= 99.9%"
"""


def drawn_file(seed: int) -> tuple[str, str, str]:
    """Returns a scenario, and its sections of faults and of designs."""
    draw = random.Random(seed)

    def commented(text: str) -> str:
        return re.sub("@", lambda _: f"note {draw.randrange(10**6)}: é, [x]", text)

    faults = commented(FAULTS[(seed + draw.randrange(2)) % len(FAULTS)])
    designs = commented(DESIGNS[(4 + seed * 2) % len(DESIGNS)]).replace("LIMIT", LIMIT)
    sections = ["regions: [a, b, c]\n", "duration: 4s\n", WORKLOAD, RULE, faults, designs]
    draw.shuffle(sections)
    text = "".join(commented(draw.choice(["", "\n", "# @\n"])) + section for section in sections)
    return text, faults, designs


def comments(text: str) -> Counter[str]:
    return Counter(re.findall("# note .*", text))


def without_additions(text: str, first: str) -> str:
    """A fix adds a section that the file lacks, or only merges, at its end."""
    added = [key for key in ["homes", "strategy"] if not re.search(f"(?m)^{key}:", first)]
    return re.sub(rf"(?m)^({'|'.join(added)}): .*\n", "", text)


def controls(page: Page, expect: Expect, seed: int) -> None:
    """Applies each control to a drawn file. Each may change only its own section."""
    first, faults, designs = drawn_file(seed)
    page.edit(lambda: page.type(first))
    page.choose(page.texts("#designs option")[0])
    wrong = []

    def apply(name: str, action: Callable[[], object]) -> None:
        """The text before and after the control's own section must be `head` and `tail`."""
        page.edit(action)
        text = without_additions(page.text, first)
        if not text.startswith(head) or not text.endswith(tail):
            wrong.append(f"{name} changed another section:\n{text}")
        if comments(text) != comments(first) or LIMIT not in text:
            wrong.append(f"{name} lost a comment or a limit:\n{text}")

    def press(name: str, selector: str, key: str, seconds: float, expected: list[str]) -> None:
        page.go_to(seconds)
        apply(name, lambda: page.find(selector).send_keys(key))
        lanes = [lane.removeprefix("×") for lane in page.texts(".lane.cause")]
        if lanes != expected:
            wrong.append(f"{name} left {lanes}")

    others, remarks = page.texts("#scores tbody tr")[1:], set(page.texts("#remarks .bad"))
    page.ask()
    page.find(f".fix:nth-child({1 + seed % len(page.texts('.fix'))}) input").click()
    head, tail = first.split(designs)
    apply("the fix", page.find("#fix").click)
    if "✗" in page.row(1) or page.texts("#scores tbody tr")[1:] != others:
        wrong.append(f"the fix failed, or changed another design:\n{page.text}")
    if not set(page.texts("#remarks .bad")) <= remarks:
        wrong.append(f"the fix broke an expectation:\n{page.text}")

    head, tail = without_additions(page.text, first).split(faults)
    cut, crash, link, stop = (
        "cut: a ↔ c0 to 1.5 s",
        "crash: b2.5 to 3 s",
        "cut: b ↔ c3 to 3.5 s",
        "crash: c1 to 2 s",
    )
    press("restore", "#target-0-1", Keys.ENTER, 0.5, ["cut: a ↔ c0 to 1 s", "crash: b2 to 2.5 s"])
    press("resize", "#fault-0-2", Keys.RIGHT, 0, [cut, "crash: b2 to 2.5 s"])
    press("move", "#fault-1-0", Keys.RIGHT, 0, [cut, crash])
    press("cut", "#target-1-2", Keys.ENTER, 3, [cut, crash, link])
    press("restart", "#target-1", Keys.ENTER, 2.7, [cut, link])
    press("stop", "#target-2", Keys.ENTER, 1, [cut, link, stop])
    press("remove", ".remove", Keys.ENTER, 0, [link, stop])
    expect(not wrong, f"play: the controls change nothing else, seed {seed} {' '.join(wrong)}")


def limits(page: Page, expect: Expect) -> None:
    before = page.text
    page.ask()
    rows, unmet = page.texts("#advice tbody tr"), page.texts(".fix:first-child .bad")
    is_compared = ["✗" in row for row in rows] == [True, False, False] and "before" in rows[0]
    expect(is_compared, f"play: the rows before and after each fix {rows}")
    expect(page.texts(".fix label") == ["Coordination", "Homes"], "play: the fixes are a choice")
    # Two calls at one home overlap, so homes also need a repair of the SQL.
    table = "CREATE TABLE seats (id uuid PRIMARY KEY, seat integer)"
    schema = ["schema: |", f"{table};", "CREATE UNIQUE INDEX seats_seat_key ON seats (seat);"]
    added = ["coordinated: [book]", *schema, "homes: {by: {book: seat}}"]
    diff = [page.texts(".fix ins"), page.texts(".fix del")]
    expect(diff == [added, [f"schema: {table}"]], "play: each is a diff")
    expect(len(unmet) == 2 and "write-p99 < 20ms" in unmet[0], f"play: B1, it warns {unmet}")
    page.edit(page.find("#fix").click)
    is_kept = page.text == before.replace("kind: crdt\n", f"kind: crdt\n  {added[0]}\n")
    expect(is_kept, "play: B1, the fix adds one line, and keeps expect:")
    remarks = page.said("#remarks")
    is_told = "missed write-p99" in remarks and "missed availability" in remarks
    expect(is_told and "No harm" not in page.texts(".answer")[0], "play: B1, the limits now fail")
    page.edit(page.find("#undo").click)


def disk(page: Page, expect: Expect, file: Path, address: str) -> None:
    first = page.text
    page.edit(lambda: file.write_text(first + "# one\n"))
    expect(page.text == file.read_text(), "play: B2, the page follows the file")
    file.write_text(first + "# two\n")
    expect(Page(page.driver, address).text.endswith("# two\n"), "play: B2, so does a reload")
    page.type(page.text + "# mine\n")
    file.write_text(first + "# three\n")
    page.until(page.find("#disk").is_displayed)
    expect(page.text.endswith("# mine\n"), "play: B2, a change on disk keeps unsaved edits")
    for answer, end in [("cancel", "# three\n"), ("replace", "# mine\n")]:
        page.find("#save").click()
        page.until(page.find("#conflict").is_displayed)
        is_shown = page.texts("#conflict del") == ["# three"]
        page.find(f"#conflict [value={answer}]").click()
        page.until(lambda end=end: file.read_text().endswith(end))
        expect(is_shown, f"play: B2, Save shows the change and asks, and {answer} leaves {end!r}")
    page.until(lambda: not page.find("#disk").is_displayed())
    rows = file.with_name("seats.sql")
    rows.write_text("DELETE FROM seats")
    page.edit(lambda: page.type(page.text.replace("  think:", "  data: seats.sql\n  think:")))
    rows.write_text("DELETE FROM chairs")
    expect("chairs" in page.said("#errors"), "play: the page follows the file of the rows too")
    page.save()


def templates(page: Page, expect: Expect, file: Path) -> None:
    own, taken = file.read_text(), file.with_name("starter.yaml")
    taken.write_text("mine")
    page.open("starter")
    page.save()
    is_new = file.with_name("starter-2.yaml").read_text() == page.text
    is_kept = (file.read_text(), taken.read_text()) == (own, "mine")
    expect(is_new and is_kept, "play: B3, a template is saved as a new file")
    page.find("#undo").click()
    is_back = page.text == own and page.find(".command code").text.endswith(file.name)
    expect(is_back, "play: Undo returns to the user's file")


def built_in(driver: WebDriver, tool: str, work: Path, expect: Expect) -> None:
    (work / "balance.yaml").write_text("mine")
    with served(tool, work) as address:
        page = Page(driver, address)
        # The name that the page chose is taken before Save.
        (work / "balance-2.yaml").write_text("mine too")
        page.save()
        texts = [(work / f"balance{end}.yaml").read_text() for end in ["", "-2", "-3"]]
        expect(texts == ["mine", "mine too", page.text], "play: B3, so is a built-in scenario")


def check(driver: WebDriver, tool: str, work: Path, expect: Expect) -> None:
    file = work / "limits.yaml"
    file.write_text(LIMITS)
    with served(tool, work, file.name) as address:
        page = Page(driver, address)
        limits(page, expect)
        disk(page, expect, file, address)
        templates(page, expect, file)
        for seed in SEEDS:
            controls(page, expect, seed)
    built_in(driver, tool, work, expect)
