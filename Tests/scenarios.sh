#!/bin/sh
# Every scenario with its expected verdict over some seeds, the same run in two processes, in debug
# and release builds, with 1 and 2 threads, on the simulated disk and in memory.
#   sh Tests/scenarios.sh TOOL DEBUG_TOOL [SEEDS]
# One seed selects the small sample of CI. It checks every verdict, but compares fewer runs, and searches for no fix or defect.
# The programs of Examples/ must be in the folder of TOOL, where `make examples` puts them.
# Most of it is runs on one thread: so it is cut into tasks, a process each, as many at a time as there are cores.
set -eu
tool=$1
debug=$2
examples=$(dirname "$tool")/viewstamped
seeds=${3:-4}

expect() { # NAME STATUS COMMAND...
  name=$1
  wanted=$2
  shift 2
  status=0
  output=$("$@" 2>&1) || status=$?
  if [ "$status" = "$wanted" ] && ! echo "$output" | grep -q "counterexample is partial"; then
    echo "ok    $name"
  else
    printf 'WRONG %s: exit status %s, expected %s\n%s\n' "$name" "$status" "$wanted" \
      "$(echo "$output" | tail -n 30 | sed 's/^/  /')"
  fi
}

digests() { # TOOL SCENARIO [OPTIONS...]: a line for each variant, with its digest and its name
  program=$1
  shift
  "$program" run "$@" --digests || true
}

same() { # NAME LEFT RIGHT
  if [ -n "$2" ] && [ "$2" = "$3" ]; then echo "ok    $1"; else echo "WRONG $1: the digests differ"; fi
}

scenario() { # FILE
  # The tutorial starts from a file that fails.
  case "$1" in scenarios/templates/tickets.yaml) verdict=1 ;; *) verdict=0 ;; esac
  # With JSON, `run` does not search for fixes by default.
  if [ "$seeds" = 1 ]; then format=json; else format=text; fi
  # In memory, which is twice as fast; that a disk makes the same runs is asked below.
  expect "$1: $seeds seeds" "$verdict" "$tool" run "$1" --seeds "$seeds" --store memory --format "$format"
  # Presets are configurations of strategies whose determinism the other files show.
  case "$1" in scenarios/presets/* | scenarios/benchmarks/*) return ;; esac
  case "$seeds $1" in "1 scenarios/architectures/"* | "1 scenarios/guides/"* | "1 scenarios/hermitage/"*) return ;; esac
  plain=$(digests "$tool" "$1" --store memory --jobs 1)
  same "$1: in memory on 1 thread, on disks on 2" "$plain" "$(digests "$tool" "$1" --jobs 2)"
  case "$1" in
  scenarios/*/*) ;;
  *) expect "$1: two processes" 0 "$tool" run "$1" --verify-determinism --messages 1000 ;;
  esac
  case "$seeds $1" in
  "1 "* | */*/*)
    # A debug build takes ten times as long, so it runs only the first variant in the small sample and in subfolders.
    variant=$(echo "$plain" | head -n 1 | cut -d ' ' -f 2-)
    same "$1: debug and release" "$(echo "$plain" | head -n 1)" \
      "$(digests "$debug" "$1" --store memory ${variant:+--variant "$variant"})"
    ;;
  *)
    same "$1: debug and release" "$plain" "$(digests "$debug" "$1" --store memory)"
    ;;
  esac
}

# Every known bug is found, and its safe twin is quiet.
catalogue() {
  count=$((seeds == 1 ? 3 : 30))
  expect "the catalogue, $count seeds" 0 "$tool" catalogue --seeds "$count" --store memory
}

# What another package adds runs through the whole command line.
example() { # FILE
  expect "$1: 3 seeds" 0 "$examples" run "$1" --seeds 3 --store memory
  expect "$1: two processes" 0 "$examples" run "$1" --verify-determinism --messages 1000
}

defect() {
  # The same defect without its script of faults: from the design alone.
  [ "$seeds" = 1 ] || expect "the examples' defect, explored" 0 "$examples" explore \
    Examples/scenarios/catalogue/b49-state-transfer-forgets.yaml --variant unsafe \
    --set workload.keys=1 --set seed=12 --walks 1000000
  expect "the examples' catalogue" 0 "$examples" catalogue --directory Examples/scenarios/catalogue --seeds 1 --store memory
}

# A report and a format of histories from there.
formats() {
  told=$("$examples" run Examples/scenarios/boards.yaml --seeds 2 --set duration=25s --store memory --format tap || true)
  expect "the examples' report" 0 test "$(echo "$told" | grep -c '^ok . - boards, seed')" = 2
  expect "the examples' history" 1 "$examples" check Examples/scenarios/rollback.log --input board-log --model no-rollback
  expect "no history of theirs" 65 "$examples" check Examples/scenarios/boards.yaml --input board-log
}

# The library's example runs in a folder of its own, where it writes its page.
library() {
  example=$(realpath "$(dirname "$tool")/compare-designs")
  folder=$(mktemp -d)
  trap 'rm -rf "$folder"' EXIT
  cd "$folder"
  "$example" >output
  expect "the library's example" 0 sh -c 'grep -q "^Recommended: consensus" output && test -s decision.html'
}

# CI must be able to go red: a scenario that expects what does not happen.
canary() {
  canary=$(mktemp)
  trap 'rm -f "$canary"' EXIT
  sed 's/^expect:.*/expect: {linearizable: violated}/' Tests/canary.yaml >"$canary"
  expect "the canary fails" 1 "$tool" run "$canary"
}

tasks() {
  printf '%s\n' catalogue defect formats library canary
  # A pattern that finds nothing stays, and fails as a file.
  printf 'example %s\n' Examples/scenarios/*.yaml
  printf 'scenario %s\n' scenarios/*.yaml
  find scenarios -mindepth 2 -name '*.yaml' -not -path '*/catalogue/*' | sort | sed 's/^/scenario /'
}

# One task, as it is called below.
if [ $# -gt 3 ]; then
  shift 3
  "$@"
  exit
fi

told=$(mktemp)
trap 'rm -f "$told"' EXIT
{
  tasks | xargs -L 1 -P "$(getconf _NPROCESSORS_ONLN)" sh "$0" "$tool" "$debug" "$seeds" ||
    echo "WRONG a task did not come to its end"
} | tee "$told"
failed=$(grep -c '^WRONG' "$told" || true)
echo "$(grep -c '^ok' "$told") passed, $failed failed"
[ "$failed" = 0 ]
