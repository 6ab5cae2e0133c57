# Counts the tests in Swift Testing's event streams, and sends their times to the command `times`.
# Fails if a test failed or crashed, or if fewer than `listed` tests were reached.

# Returns the first value of a key in the line's JSON object.
function value(key, pattern) {
  return match($0, "\"" key "\":\"?" pattern) ? substr($0, RSTART + length(key) + 3, RLENGTH - length(key) - 3) : ""
}

# The ID of a test ends with its line and column, and that of a suite does not.
/^\{"kind":"event"/ && (id = value("testID", "[^\"]*:[0-9]+")) != "" {
  id = substr(id, 2)
  gsub(/\\/, "", id)
  if (/"kind":"testSkipped"/) skipped++
  if (/"kind":"testStarted"/) started[id] = value("absolute", "[0-9.]+")
  if (/"kind":"issueRecorded"/ && !/"isKnown":true/) hasIssue[id] = 1
  if (/"kind":"testEnded"/) {
    printf "%7.2f %s\n", value("absolute", "[0-9.]+") - started[id], id | times
    delete started[id]
    if (id in hasIssue) report("FAILED", id); else passed++
  }
}

function report(outcome, id) {
  print outcome ": " id
  failed++
}

END {
  close(times)
  for (id in started) report("CRASHED", id)
  missing = listed - passed - failed - skipped
  if (missing > 0) print missing " tests did not run."
  printf "%d passed, %d failed, %d skipped\n", passed, failed, skipped
  exit failed > 0 || missing > 0
}
