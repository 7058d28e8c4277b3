#!/usr/bin/env bash
# Runs linux-arm64 (qemu-user) and win-x64 (Wine) as nodes among x64 nodes, and compares each model with an all-x64 run.
#   scripts/release check-platforms [--release DIR] [linux-arm64] [win-x64]
# DIR is the output of `scripts/publish --runtime ...`; without it, the programs are published first, in a few minutes each.
# Needs Debian on x64 with: apt-get install qemu-user wine wine64 iproute2. Logs stay in artifacts/platforms, or in PLATFORMS_WORK.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
work=$(realpath -m "${PLATFORMS_WORK:-$root/artifacts/platforms}")
release= runtimes=()
while [ $# -gt 0 ]; do
  case "$1" in
    --release) release=$(realpath "${2:?"--release needs a folder"}"); shift ;;
    linux-arm64 | win-x64) runtimes+=("$1") ;;
    *) sed -n '2,5s/^# //p' "${BASH_SOURCE[0]}" >&2; exit 2 ;;
  esac
  shift
done
[ ${#runtimes[@]} -gt 0 ] || runtimes=(linux-arm64 win-x64)

if [ -z "$release" ]; then
  release=$work/release
  for runtime in linux-x64 "${runtimes[@]}"; do "$root/scripts/publish" --out "$release" --runtime "$runtime"; done
fi

# Debian's arm64 libraries, fetched with package lists of their own, so that this machine's configuration stays as it is.
if [[ " ${runtimes[*]} " == *" linux-arm64 "* && ! -d "$work/sysroot" ]]; then (
  mkdir -p "$work"/apt/{lists,cache/archives}/partial && cd "$work/apt" && touch status
  apt=(apt-get -qq -o APT::Architecture=arm64 -o APT::Architectures=arm64)
  apt+=(-o Dir::State::Lists="$PWD/lists" -o Dir::State::Status="$PWD/status" -o Dir::Cache="$PWD/cache")
  "${apt[@]}" update
  "${apt[@]}" download libc6 libgcc-s1 libstdc++6 libssl3
  for package in *.deb; do dpkg-deb --extract "$package" sysroot; done
  mv sysroot "$work"
) fi

# In a network namespace that has only loopback, so that no emulator reaches another host.
exec unshare --map-root-user --net sh -c 'PATH=$PATH:/usr/sbin ip link set lo up && exec "$@"' sh \
  "${PYTHON:-python3}" "$root/tools/release/emulated_nodes.py" "$release" "$work" "${runtimes[@]}"
