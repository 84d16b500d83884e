# Runs the README's two commands on Ubuntu, where they build in a private Debian. This workflow is checked with actionlint, but has
# not been tried on GitHub.
name: Ubuntu
on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
permissions:
  contents: read
concurrency:
  group: ubuntu-${{ github.ref }}
  cancel-in-progress: true
defaults:
  run:
    shell: bash  # with pipefail
jobs:
  commands:
    strategy:
      fail-fast: false
      matrix:
        system: [ubuntu-22.04, ubuntu-24.04]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2  # for GCC 16 and CMake 4.4
        with:
          init-shell: none
      - name: Train in the terminal
        run: |
          app/run 2>&1 | tee "$RUNNER_TEMP/run.log"
          grep 'test accuracy' "$RUNNER_TEMP/run.log"
      - name: Open the window
        run: |
          sudo apt-get update
          sudo apt-get install -y --no-install-recommends xvfb xauth
          xvfb-run -a app/run welcome --screenshot build/window --after 10
          xvfb-run -a build/app/rondo --try-display
      - run: tests/run
      - uses: actions/upload-artifact@v4
        if: ${{ !cancelled() }}
        with:
          name: ${{ matrix.system }}
          path: |
            build/*.log
            build/window
