#!/usr/bin/env bash
# Updates every PublicAPI.Unshipped.txt: adds new public members and drops those that are gone. Fails if a shipped member is gone.
# With --ship, for a release, it instead moves the listed members to PublicAPI.Shipped.txt.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
export LC_ALL=C DOTNET_CLI_UI_LANGUAGE=en

ship() {
  local list shipped members
  for list in src/*/*/PublicAPI.Unshipped.txt; do
    [ -n "$(tail -n +2 "$list")" ] || continue
    shipped=${list/Unshipped/Shipped}
    members=$(tail -q -n +2 "$shipped" "$list" | sort -u)
    printf '#nullable enable\n%s\n' "$members" >"$shipped"
    echo '#nullable enable' >"$list"
    echo "Updated $shipped"
  done
}

case "$*" in
  "") ;;
  --ship) ship; exit ;;
  *) echo "usage: scripts/release public-api [--ship]" >&2; exit 2 ;;
esac

. scripts/lib/sdk
log=$(mktemp)
trap 'rm -f "$log"' EXIT
status=0

# This build tolerates warnings and skips most analyzers, so it must not pass for the ordinary one: it has its own folder.
dotnet build src/packages.slnf --artifacts-path artifacts/public-api -p:TreatWarningsAsErrors=false -p:EnableNETAnalyzers=false \
  -tl:off -clp:NoSummary -v quiet >"$log" 2>&1 || {
  grep -v ': warning ' "$log" >&2
  status=1
}

# symbols RULE PROJECT: the symbols that the rule reported in the project.
symbols() { sed -n "s/.*warning $1: Symbol '\(.*\)' is \(not \)\{0,1\}part of the declared .*\/$2\.csproj\]$/\1/p" "$log" | sort -u; }

for list in src/*/*/PublicAPI.Unshipped.txt; do
  project=$(basename "$(dirname "$list")")
  updated=$(
    echo '#nullable enable'
    { tail -n +2 "$list"; symbols RS0016 "$project"; } | sort -u | comm -23 - <(symbols RS0017 "$project")
  )
  if [ "$updated" != "$(cat "$list")" ]; then
    echo "$updated" >"$list"
    echo "Updated $list"
  fi
  if grep -Fxf <(symbols RS0017 "$project") "${list%/*}/PublicAPI.Shipped.txt" >&2; then
    echo "$project no longer has the released members above. Restore them, and add overloads instead." >&2
    touch "$list" # The next run compiles the project again, and so reports them again.
    status=1
  fi
done
exit $status
