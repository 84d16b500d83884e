# Builds the Debian packages, the archives and the wheel, and attaches them to a release when it is published.
name: Release
on:
  release:
    types: [published]
permissions:
  contents: write
jobs:
  packages:
    runs-on: ubuntu-latest
    # The oldest supported system, so that the archives and the wheel need no more than glibc 2.35.
    container: debian:12
    timeout-minutes: 90
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates gh git
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2  # for GCC 16 and CMake 4.4
        with:
          init-shell: none
      - run: app/package
      - run: gh release upload "$TAG" build/packages/* --clobber --repo "$GITHUB_REPOSITORY"
        env:
          GH_TOKEN: ${{ github.token }}
          TAG: ${{ github.event.release.tag_name }}
