#!/usr/bin/env bash
# Runs a build of SwiftPM without the remark that it prints for each module that is compiled in one piece. No flag turns that off.
#   bash Tools/swift-build.sh swift build ...
set -o pipefail
progress='%s\n' other='%s\n'
# SwiftPM writes to a pipe here, so it does not overwrite its own line of progress.
if [ -t 1 ]; then progress='\033[K%.79s\r' other='\033[K%s\n'; fi
# shellcheck disable=SC2059
"$@" 2>&1 | while IFS= read -r line; do
  case $line in
  'remark: Incremental compilation has been disabled'*) ;;
  \[[0-9]*/[0-9]*\]*) printf "$progress" "$line" ;;
  *) printf "$other" "$line" ;;
  esac
done
