# Builds a release as an artifact of this run, and tries it on Windows and macOS. It publishes nothing.
name: Release
on:
  push:
    tags: ["v*"]
  workflow_dispatch:
permissions:
  contents: read
jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: buildpack-deps:bookworm
      options: --init
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # scripts/release reads the tags
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: scripts/test-deps --python --kubernetes
      - run: scripts/release --out artifacts/built
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: artifacts/built
          compression-level: 0
  smoke-test:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - uses: actions/setup-python@v5
        with:
          python-version: "3.12"
      - uses: actions/download-artifact@v4
        with:
          name: release
          path: artifacts/built
      - run: python -m pip install torch grpcio protobuf numpy
      - run: python scripts/releasing/try_install.py --release artifacts/built
