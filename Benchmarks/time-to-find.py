"""How long plain seeds, a swarm and a guided sweep take to find each known bug, from the design alone.

    swift build -c release --package-path Examples --product viewstamped
    python3 Benchmarks/time-to-find.py Examples/.build/release/viewstamped [BUG...]

Prints a table in Markdown. Benchmarks/README.md says what its figures mean. Linux only.
"""
import argparse
import concurrent.futures
import contextlib
import dataclasses
import glob
import json
import os
import pathlib
import re
import signal
import sqlite3
import subprocess
import tempfile
import time

parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
parser.add_argument("tool")
parser.add_argument("bugs", nargs="*", help="such as B39 or longest-log; all if none is named")
parser.add_argument("--seconds", type=float, default=20, help="of CPU, after which a trial gives up")
parser.add_argument("--trials", type=int, default=3)
parser.add_argument("--first-trial", type=int, default=0, help="trial N begins at seed N * 1,000,000 + 1")
parser.add_argument("--searches", default="plain,swarm,guided")
options = parser.parse_intermixed_args()


@dataclasses.dataclass
class Bug:
    name: str
    file: str
    unsafe: list  # arguments for the design with the bug
    check: str = None  # what it breaks; None: whatever is promised
    has_twin: bool = False  # whether there is a safe design; some twins differ in their faults alone


def bugs():
    for file in sorted(glob.glob("scenarios/catalogue/b*.yaml") + glob.glob("Examples/scenarios/catalogue/*.yaml"), key=os.path.basename):
        unsafe, twin = pathlib.Path(file).read_text().split("\ntwin:")
        if check := re.search(r"([a-z-]+): violated", unsafe):
            has_twin = bool(re.search("(strategy|workload|machine|clocks|traffic):", twin))
            yield Bug(os.path.basename(file)[:3].upper(), file, ["--variant", "unsafe"], check[1], has_twin)
    for flaw in re.findall('= "(.*)"', pathlib.Path("Examples/Sources/ViewstampedReplication/Flaw.swift").read_text()):
        yield Bug(flaw, "Examples/scenarios/viewstamped.yaml", ["--set", f"strategy.flaw={flaw}"])


def first_faults(bug):
    """What somebody tries who does not know the bug: the primary is cut off, and regions crash."""
    whole = int(re.search(r"^duration: (\d+)s", pathlib.Path(bug.file).read_text(), re.M)[1]) * 1000
    cut = f"{{at: {whole // 4}ms, for: {whole // 3}ms, isolate: primary}}"
    return ["--set", f"faults=[{cut}, {{every: {whole // 3}ms, for: {whole // 12}ms, crash: any}}]"]


def twin_holds(bug, settings, seed):
    """Whether the safe design stands the same faults: disks that lose everything break any design, and are no find."""
    command = [options.tool, "run", bug.file, "--variant", "twin", "--seed", str(seed), "--store", "memory", "--format", "json"]
    lines = subprocess.run(command + settings, capture_output=True, text=True).stdout.splitlines()
    verdicts = {check["name"]: check["verdict"] for line in lines[:1] for check in json.loads(line)["checks"]}
    return verdicts.get(bug.check) == "holds" and "assumptions" not in verdicts


def news(results, bug, after):
    """The runs after a seed, each with whether it broke; none while the file is being written."""
    broke = f"name = '{bug.check}' AND verdict = 'violated'" if bug.check else "subject = 'guarantee' AND outcome = 'violated'"
    query = f"""SELECT seed, run_seed, drawn, EXISTS (SELECT 1 FROM checks WHERE variant = runs.variant AND seed = runs.seed AND {broke})
                FROM runs WHERE variant IN ('', 'unsafe') AND seed > ? ORDER BY seed"""
    try:
        with contextlib.closing(sqlite3.connect(f"file:{results}?mode=ro", uri=True, timeout=0)) as database:
            return database.execute(query, [after]).fetchall()
    except sqlite3.OperationalError:
        return []


def cpu_seconds(process):
    fields = pathlib.Path(f"/proc/{process.pid}/stat").read_text().split()
    return (int(fields[13]) + int(fields[14])) / os.sysconf("SC_CLK_TCK")


def trial(bug, search, number):
    """Whether a sweep found it, after how many seeds, and CPU seconds."""
    start = last = number * 1_000_000
    faults = first_faults(bug) if search == "plain" else []
    with tempfile.TemporaryDirectory(dir="/dev/shm") as folder:
        results = folder + "/results.db"
        command = [options.tool, "sweep", bug.file, *bug.unsafe, *(faults or ["--" + search]), "--seed", str(start + 1),
                   "--seeds", "100000", "--store", "memory", "--jobs", "1", "--out", results]
        process = subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        try:
            while process.poll() is None:
                runs, seconds = news(results, bug, last), cpu_seconds(process)
                for last, seed, drawn, broke in runs:
                    if broke:
                        process.send_signal(signal.SIGSTOP)
                        settings = faults + [word for line in drawn.splitlines() for word in ["--set", line]]
                        if not bug.has_twin or twin_holds(bug, settings, seed):
                            return True, last - start, seconds
                process.send_signal(signal.SIGCONT)
                if seconds >= options.seconds:
                    return False, last - start, seconds
                time.sleep(0.02 + seconds / 100)
            raise SystemExit(f"exit status {process.returncode} after seed {last}: {' '.join(command)}")
        finally:
            process.kill()
            process.wait()


def cell(trials):
    """All that was spent for each find: the estimate of a mean waiting time where some trials give up."""
    found, seeds, seconds = map(sum, zip(*trials))
    if not found:
        return f"none in {seeds}, {seconds:.0f} s"
    return f"{seeds / found:.0f}, {seconds / found:.1f} s" + (f" ({found} of {len(trials)})" if found < len(trials) else "")


searches = options.searches.split(",")
numbers = range(options.first_trial, options.first_trial + options.trials)
print("| bug | " + " | ".join(searches) + " |\n|---|" + "---|" * len(searches), flush=True)
with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
    chosen = [bug for bug in bugs() if not options.bugs or bug.name in options.bugs]
    rows = [[[pool.submit(trial, bug, search, number) for number in numbers] for search in searches] for bug in chosen]
    for bug, row in zip(chosen, rows):
        print(f"| {bug.name} | " + " | ".join(cell([one.result() for one in trials]) for trials in row) + " |", flush=True)
