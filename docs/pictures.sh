#!/bin/sh
# Usage: pictures.sh TOOL
# Retakes the screenshots in docs/ from the tool's pages. It needs Chromium. TranscriptTests writes the SVG pictures.
set -eu
tool=$(realpath "$1")
docs=$(realpath "$(dirname "$0")")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

screenshot() { # NAME HEIGHT
  chromium --headless --no-sandbox --hide-scrollbars --window-size="1150,$2" \
    --screenshot="$docs/$1.png" "file://$work/$1.html" 2>/dev/null
}

"$tool" init --template decision shop.yaml >/dev/null
"$tool" decide shop.yaml --html decision.html >/dev/null
screenshot decision 1080

"$tool" run balance --html balance.html >/dev/null
screenshot balance 860

"$tool" play --port 0 >address &
server=$!
until [ -s address ]; do sleep 0.1; done
chromium --headless --no-sandbox --hide-scrollbars --window-size=1366,768 --virtual-time-budget=5000 \
  --screenshot="$docs/playground.png" "$(cut -d ' ' -f 1 address)" 2>/dev/null
kill "$server"

"$tool" curve ycsb-a --max-rate --html benchmark.html >/dev/null
screenshot benchmark 955

"$tool" curve ycsb-a --vary workload.rate=100/s..3200/s --points 6 --seeds 1 --html curve.html >/dev/null
screenshot curve 1115
