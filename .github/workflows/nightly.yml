# Runs the exhaustive tests and fuzzes the parsers every night. This workflow is checked with actionlint, but has not been tried on GitHub.
name: Nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
concurrency: nightly
jobs:
  nightly:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init  # the tests of process handling need orphans to be reaped
    timeout-minutes: 360
    env:
      RONDO_CORPUS: /tmp/corpus
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0  # the style check goes back to the previous version
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2  # for GCC 16 and CMake 4.4
        with:
          init-shell: none
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/cache/restore@v4
        with:
          path: ${{ env.RONDO_CORPUS }}
          key: corpus-${{ github.run_id }}
          restore-keys: corpus-
      - run: .ci/nightly
      - uses: actions/cache/save@v4
        if: ${{ !cancelled() }}
        with:
          path: ${{ env.RONDO_CORPUS }}
          key: corpus-${{ github.run_id }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: fuzzing
          path: |
            ${{ env.RONDO_CORPUS }}/broken
            ${{ env.RONDO_CORPUS }}/*.log
