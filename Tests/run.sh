#!/bin/sh
# Runs the Swift tests, and prints only their failures and counts.
#   sh Tests/run.sh PROGRAM [PATTERN]
#
# Each core runs a few suites at a time, one test after another, in a process of its own. So a test's time is its own,
# and a crash names its test and spares the other processes. PROGRAM.times lists every test with its seconds, slowest first.
# OMIT may name a file with the tests to leave out, one on each line.
set -eu
program=$1

# Runs the tests that match $3, and writes its files into the folder $2.
if [ $# = 3 ]; then
  events=$(mktemp "$2/events.XXXXXX")
  output=$(mktemp "$2/output.XXXXXX")
  "$program" --testing-library swift-testing --no-parallel --quiet --filter "$3" ${omitted:+--skip "$omitted"} \
    --event-stream-version 0 --event-stream-output-path "$events" >"$output" 2>&1 </dev/null || touch "$2/failed"
  grep -v -e '^◇ Test run started' -e '^↳ Testing Library Version' -e '^↳ Target Platform' -e '^. Test run with ' "$output" || true
  exit
fi

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT
"$program" --testing-library swift-testing --list-tests >"$work/all"
sed '/^#/d' "${OMIT:-/dev/null}" >"$work/omitted"
if grep -vxFf "$work/all" "$work/omitted" >&2; then
  echo "$OMIT names these tests, which do not exist." >&2
  exit 1
fi
omitted=$(sed 's/[().]/\\&/g' "$work/omitted" | paste -sd '|' | sed 's/..*/^(?:&)/')
export omitted
grep -vxFf "$work/omitted" "$work/all" | grep -E -- "${2:-.}" >"$work/tests" || {
  echo "No test matches '${2:-}'." >&2
  exit 1
}

# The filters name suites, or single tests if there is a pattern. The longest suites start first, so that no core waits for
# one at the end. Neighbours go to different processes, because slow suites are often neighbours.
if [ -n "${2:-}" ]; then cat "$work/tests"; else sed 's|/.*|/|' "$work/tests"; fi | sort -u | sed 's/[().]/\\&/g' |
  awk '/\.(Conformance|Explorer|HelpExample|Transcript)Tests\// { print "^" $0; next }
       { batch[NR % 32] = batch[NR % 32] "|" $0 }
       END { for (i in batch) print "^(?:" substr(batch[i], 2) ")" }' |
  tr '\n' '\0' | xargs -0 -n 1 -P "$(nproc)" sh "$0" "$program" "$work"

awk -v times="sort -rn >'$program.times'" -v listed="$(wc -l <"$work/tests")" -f "$(dirname "$0")/count.awk" "$work"/events.*
[ ! -e "$work/failed" ]
