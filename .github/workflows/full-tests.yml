# Runs the tests with their full samples, every night and before a release. .ci/run uses small samples, and builds no package.
name: full-tests
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
  workflow_call:
permissions: {contents: read}
jobs:
  test:
    runs-on: ubuntu-latest
    container: swift:6.3.1-bookworm
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
      - run: .ci/apt-install make python3
      # A clone lacks the recordings of other projects. Without CI, the log names their tests as skipped.
      - run: env -u CI make test-all check
      - run: env -u CI make test-testbed
  servers-pages-packages:
    runs-on: ubuntu-latest
    container: swift:6.3.1-bookworm
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
      - run: .ci/apt-install make python3 bzip2
      - uses: mamba-org/setup-micromamba@v2
      - run: make test-live pages test-stores test-dist test-action test-slurm
