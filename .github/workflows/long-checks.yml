# The generated checks at their full length; tests/README.md says how much of each .ci/run has.
name: Long checks
on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  check:
    name: ${{ matrix.command }}
    strategy:
      fail-fast: false
      matrix:
        command:
          - scripts/simulate --seeds 0..19999
          - scripts/simulate --consensus --seeds 0..19999
          - scripts/simulate --ledger --seeds 0..19999
          - scripts/mutants
          - scripts/check-protocol
          - scripts/fuzz --minutes 30
          - scripts/chaos/all
          - scripts/years
          - scripts/check-guides
          - scripts/differential training
          - scripts/differential scikit
          - scripts/differential sequences
          - scripts/differential slips
          - scripts/differential turns
          - scripts/differential claims
          - scripts/differential evaluation
          - scripts/differential code
          - scripts/differential tables
          - scripts/differential ledgers
          - scripts/differential sales
          - scripts/differential studies
          - scripts/differential truth
          - scripts/differential disclosure
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    container:
      image: buildpack-deps:bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: scripts/test-deps --python --r --r-mixed --frameworks --guides --spin --chaos
      - run: ${{ matrix.command }}
