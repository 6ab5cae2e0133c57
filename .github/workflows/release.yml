# Builds and tests the packages for a tag such as v0.5.0. If the full tests pass too, attaches them to that tag's release.
name: release
on:
  push:
    tags: ["v[0-9]*"]
permissions: {contents: read}
jobs:
  full-tests:
    uses: ./.github/workflows/full-tests.yml
  build:
    runs-on: ubuntu-latest
    # The image's glibc decides how old a system the packages run on.
    container: swift:6.3.1-bookworm
    env:
      CI: "true"
    steps:
      - uses: actions/checkout@v7
      - run: apt-get update && apt-get install -y --no-install-recommends make
      - run: make test-dist
      - name: Check that the tag names this version
        run: ls "dist/splitbrain-${GITHUB_REF_NAME#v}-linux-$(uname -m).tar.gz"
      - uses: actions/upload-artifact@v7
        with: {name: packages, path: dist, if-no-files-found: error, overwrite: true}
  attach:
    needs: [full-tests, build]
    runs-on: ubuntu-latest
    permissions: {contents: write}
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - uses: actions/download-artifact@v8
        with: {name: packages}
      - run: sha256sum splitbrain-* > SHA256SUMS
      - run: gh release view "$GITHUB_REF_NAME" || gh release create "$GITHUB_REF_NAME" --verify-tag --notes "See CHANGELOG.md."
      - run: gh release upload "$GITHUB_REF_NAME" splitbrain-* SHA256SUMS --clobber
