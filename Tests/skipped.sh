#!/bin/sh
# Names the Swift tests that could not run, and how to run them. The conditions are those of the tests' `.enabled(if:)`.
#   sh Tests/skipped.sh quick|optimized
set -eu
cd "$(dirname "$0")/.."

if [ "$1" = quick ]; then
  echo "Random tests used small samples, and slow tests were skipped. \`make test-all\` runs everything."
fi

histories=${SPLITBRAIN_HISTORIES:-../shared/histories}
missing=
for name in awdit elle etcd knossos kv; do
  [ -f "$histories/$name/index.json" ] || missing="$missing $name"
done
[ -z "$missing" ] ||
  .ci/skip "the public histories of$missing" "set SPLITBRAIN_HISTORIES to their folder (see CONTRIBUTING.md)"
[ "$1" = quick ] || [ -d ../shared/oracles/real-apps ] ||
  .ci/skip "the audits of real applications" "provide their recordings (see CONTRIBUTING.md)"
command -v python3 >/dev/null || .ci/skip "the tests that read reports with Python's parsers" "install python3"
[ -e /dev/full ] || .ci/skip "the tests of a full disk" "use a system that has /dev/full"
