# The exhaustive tests, and the generated checks at their full length with new seeds.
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
          - scripts/test-deps --chromium --prometheus --postgresql && scripts/test --exhaustive
          - scripts/release check-install
          - scripts/vulnerabilities
          - scripts/test-deps --deployment && scripts/release check-deployment
          - DEMOFL_FIRST_SEED=$FIRST scripts/test --exhaustive --filter Seeds=Shifted
          - scripts/verify simulate --seeds $FIRST..$((FIRST + 19999))
          - scripts/verify simulate --consensus --seeds $FIRST..$((FIRST + 19999))
          - scripts/verify simulate --ledger --seeds $FIRST..$((FIRST + 19999))
          - scripts/verify mutants
          - scripts/verify protocol
          - scripts/verify fuzz --minutes 30 --seed $FIRST
          - scripts/chaos/all
          - scripts/chaos/site-functions
          - scripts/test-deps --methods && scripts/methods && scripts/methods --service
          - scripts/differential years --seeds $(seq $FIRST $((FIRST + 29)))
          - scripts/docs guides
          - scripts/differential training --seed $SEED
          - scripts/differential scikit --seed $SEED
          - scripts/differential sequences --seed $SEED
          - scripts/differential slips --seed $SEED
          - scripts/differential turns --seed $SEED
          - scripts/differential pairs --seed $SEED
          - scripts/differential claims --seed $SEED
          - scripts/differential evaluation --first $FIRST
          - scripts/differential code
          - scripts/differential function-service failover large
          - scripts/differential function-slips --first $FIRST
          - scripts/test-deps --pandas && scripts/differential pandas
          - scripts/differential tables --first $FIRST
          - scripts/differential ledgers --first $FIRST
          - scripts/differential sales --first $FIRST
          - scripts/differential studies --first $FIRST
          - scripts/differential truth
          - scripts/differential disclosure
          - scripts/differential disclosure 1000 $FIRST
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    container:
      image: buildpack-deps:bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: scripts/test-deps --python --r --r-mixed --frameworks --guides --spin --chaos
      - name: Draw this run's seeds
        run: printf 'SEED=%d\nFIRST=%d\n' "$GITHUB_RUN_NUMBER" "$((GITHUB_RUN_NUMBER * 100000))" | tee -a "$GITHUB_ENV"
      - run: ${{ matrix.command }}
