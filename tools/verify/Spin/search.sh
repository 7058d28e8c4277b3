#!/usr/bin/env bash
# Searches all schedules of a small round, and all sums over groups: scripts/verify protocol [--quick] [--trails]. Needs spin and gcc.
# --quick leaves out the large bounds, and --trails prints each counterexample. tools/verify/Spin/README.md describes the model.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd)
quick=false trails=false optimise=-O1 status=0
for option in "$@"; do
  case "$option" in
    --quick) quick=true optimise=-O0 ;;
    --trails) trails=true ;;
    *) echo "usage: scripts/verify protocol [--quick] [--trails]" >&2; exit 2 ;;
  esac
done
command -v spin >/dev/null || { echo "spin is not installed. Run scripts/test-deps --spin." >&2; exit 2; }

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp "$root"/tools/verify/Spin/{*.pml,*.h} "$work"
cd "$work"
# -o2 keeps the variables that only the C code reads in the state.
compile() {
  spin -o2 -a "$1"
  gcc $optimise -w -DSAFETY -DNOREDUCE -DNOBOUNDCHECK -DNOFAIR -DMEMLIM=12000 -o pan pan.c
}
table=20

# expect OUTCOME SETTING...: the outcome is "holds", or the assertion that must fail.
expect() {
  local expected=$1 outcome states
  shift
  local search=(env -i honest_slots=2 attempts=2 "$@" ./pan)
  "${search[@]}" -n -m1000 -w$table >log || true
  outcome=$(sed -nE 's/^pan:1: assertion violated (\w+).*/\1/p' log)
  if grep -q 'errors: 0' log && ! grep -qE 'not completed|too small|out of memory' log; then outcome=holds; fi
  states=$(awk '/states, stored/ { printf "%d", $1 }' log)
  printf '%-28s %10s states  %s\n' "$outcome" "$states" "$*"
  if [[ $outcome != "$expected" ]]; then
    echo "FAILED: expected $expected"
    status=1
  fi
  if [[ -z $outcome ]]; then
    cat log
  elif [[ $outcome != holds && ($trails == true || $outcome != "$expected") ]]; then
    "${search[@]}" -S | sed -nE 's/^(life|leader|sum) /    &/p' || true
  fi
}

echo "Sums over whole groups:"
compile groups.pml
expect goal_is_not_reached goal_lost_group=1
for rule in partial_groups small_groups regrouping groups_unsigned; do
  expect no_party_is_isolated $rule=1
done
expect holds

echo "Each path gives its sum:"
compile round.pml
expect goal_is_not_reached goal_one_set=1 attempts=0
expect goal_is_not_reached goal_early=1 attempts=1
expect goal_is_not_reached goal_dropout=1
expect goal_is_not_reached goal_replacement=1

echo "Without one rule, an assertion fails:"
expect only_sums_follow no_lock=1
expect only_sums_follow key_with_correction=1
expect only_sums_follow correction_without_lock=1
expect no_mask_is_used_twice second_vector=1
expect no_mask_is_used_twice channel_survives_restart=1 restarts=1
expect only_sums_follow no_affirmations=1
expect only_sums_follow affirmation_of_any_life=1 restarts=1
expect only_sums_follow reseal_in_one_set=1 honest_slots=1
expect only_sums_follow reseal_in_one_set=1 replace_in_one_set=1 attempts=0
expect leaders_release_the_same_set one_set_unchecked=1 attempts=0
expect no_leader_releases_two_sets sign_after_key=1 honest_slots=1
expect leaders_release_the_same_set no_digests=1
expect only_sums_follow seeds_ignore_leaders=1 equivocation=1 attempts=1

echo "With all rules:"
expect holds honest_slots=2 attempts=2
expect holds honest_slots=1 attempts=2 restarts=1
if ! $quick; then
  table=26
  expect holds honest_slots=2 attempts=2 restarts=1
  expect holds honest_slots=2 attempts=3
  expect holds honest_slots=1 attempts=2 restarts=1 equivocation=1
  expect holds honest_slots=2 attempts=2 equivocation=1
fi
exit $status
