#!/bin/sh
# A retry charges a customer twice if the first attempt committed and its answer was lost. Run it from this folder:
#   splitbrain-live exec regions.yaml --setup 'psql -qf schema.sql' -- sh retry.sh
set -eu

# Runs a customer's statement until it succeeds. The primary crashes at the first commit.
charge() {
  splitbrain-live fault 'crash: primary, for: 1s' --at-commit 'INSERT INTO charges'
  until psql -Xqc "$2" 2>/dev/null; do sleep 0.2; done
  echo "Charges for $1: $(psql -XAtc "SELECT count(*) FROM charges WHERE customer = '$1'")"
}

charge ada "INSERT INTO charges VALUES ('ada', 500)"

# The fix: all attempts carry one key, and the table takes each key once.
charge bob "INSERT INTO charges VALUES ('bob', 500, 'cart-7') ON CONFLICT (request) DO NOTHING"
