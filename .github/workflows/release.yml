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
    timeout-minutes: 120
    container:
      image: buildpack-deps:bookworm
      # The tests make namespaces, and leave ended processes for an init to collect.
      options: --privileged --init
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # scripts/release reads the tags
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: scripts/test-deps --python --r --kubernetes
      - run: scripts/vulnerabilities
      - run: scripts/release --out artifacts/built
      - uses: actions/upload-artifact@v7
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
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v6
        with:
          global-json-file: global.json
      - uses: actions/setup-python@v7
        with:
          python-version: "3.12"
      - uses: actions/download-artifact@v8
        with:
          name: release
          path: artifacts/built
      - run: python -m pip install torch grpcio protobuf numpy
      - run: python tools/release/try_install.py --release artifacts/built
