# A sweep in GitHub Actions, for a clone of this repository. One job builds the tool, eight jobs run the shards, and the
# last job merges them. It fails if a run is missing or not as expected.
name: sweep
on: workflow_dispatch
permissions: {contents: read}
jobs:
  build:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - run: make static && cp .build-static/splitbrain splitbrain
      # With `overwrite`, a job that is run again can replace its artifact.
      - uses: actions/upload-artifact@v7
        with: {name: tool, path: splitbrain, overwrite: true}
  part:
    needs: build
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix: {part: [1, 2, 3, 4, 5, 6, 7, 8]}
    env:
      PART: ${{ matrix.part }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with: {name: tool}
      # Artifacts lose their file permissions.
      - run: chmod +x splitbrain
      - run: ./splitbrain sweep scenarios/quickstart.yaml --seeds 10000 --store memory --shard "$PART/8" --out "part-$PART.db"
      # A failed shard still has its finished runs.
      - uses: actions/upload-artifact@v7
        if: always()
        with: {name: "part-${{ matrix.part }}", path: "part-${{ matrix.part }}.db", overwrite: true}
  join:
    needs: [build, part]
    if: ${{ !cancelled() && needs.build.result == 'success' }}
    runs-on: ubuntu-latest
    steps:
      - uses: actions/download-artifact@v8
        with: {pattern: "{tool,part-*}", merge-multiple: true}
      - run: chmod +x splitbrain
      - run: ./splitbrain merge part-*.db --out sweep.db
      - uses: actions/upload-artifact@v7
        if: always()
        with: {name: sweep, path: sweep.db, overwrite: true}
