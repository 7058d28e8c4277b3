#!/usr/bin/env bash
# Installs DemoFl outside the checkout as a user does, and trains the manual's examples there.
#   scripts/release check-install [WHEEL]            both of the following
#   scripts/release check-install --python [WHEEL]   from a wheel, a git URL and a clone; without WHEEL, scripts/publish builds one
#   scripts/release check-install --dotnet           from NuGet packages; on Linux x64, also the tests that download libtorch (600 MB)
# The URL is this repository's, so only commits count. Each build takes minutes. PYTHON names a Python 3.11 with torch, grpcio and protobuf.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
. "$root/scripts/lib/sdk"
only=
case "${1-}" in --python | --dotnet) only=$1; shift ;; esac
wheel=${1:+$(realpath "$1")}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
passed=0

try_install() { PYTHONDONTWRITEBYTECODE=1 "${PYTHON:-python3}" "$root/tools/release/try_install.py" "$@"; }
quietly() { "$@" >"$work/log" 2>&1 || { cat "$work/log" >&2; return 1; }; }

check_torchsharp() (
  # Packages of this version must not stay in the user's cache, where they would hide those of a later build.
  export NUGET_FALLBACK_PACKAGES=${NUGET_PACKAGES:-$HOME/.nuget/packages} NUGET_PACKAGES=$work/cache
  echo '<configuration><packageSources><add key="built" value="release/packages" /></packageSources></configuration>' >nuget.config
  mkdir program && cd program
  quietly dotnet new console
  quietly dotnet add package DemoFl.TorchSharp
  quietly dotnet add package libtorch-cpu-linux-x64 --version 2.10.0
  # The second program of the C# guide.
  awk '/^```/ { inside = $0 == "```csharp" && ++seen == 2; next } inside' "$root/docs/guides/csharp.md" >Program.cs
  LD_LIBRARY_PATH=$work/cxx/lib dotnet run | tee "$work/printed"
  grep -q '^5 rounds committed$' "$work/printed"
)

if [ "$only" != --python ]; then
  "$root/scripts/publish" --packages --out release
  # TorchSharp's native library needs the libstdc++ of GCC 13.2, which Debian 12 and Ubuntu 22.04 lack.
  if ! grep -qs GLIBCXX_3.4.32 /usr/lib/x86_64-linux-gnu/libstdc++.so.6 /usr/lib64/libstdc++.so.6; then
    command -v micromamba >/dev/null || { echo "libstdc++ is too old for TorchSharp. Install micromamba, which fetches one." >&2; exit 2; }
    quietly micromamba create -y -p "$work/cxx" -c conda-forge libstdcxx
  fi
  try_install --nuget release/packages
  check_torchsharp
  DEMOFL_LIBTORCH=1 LD_LIBRARY_PATH=$work/cxx/lib:$work/program/bin/Debug/net11.0/runtimes/linux-x64/native \
    dotnet test "$root/tests/DemoFl.Apps.Tests" -c Release -p:RunAnalyzers=false --filter DemoFl.Sdk.Tests.TorchTests
  passed=4
fi
[ "$only" != --dotnet ] || { echo "$passed passed, 0 failed"; exit; }

if [ -z "$wheel" ]; then
  "$root/scripts/publish" --wheel --out release
  wheel=$(echo "$work"/release/wheels/*.whl)
fi
try_install --pip "$wheel"
try_install --pip "git+file://$root"
git clone --quiet "$root" clone
(cd clone && eval "$(grep -A1 '^export PATH' docs/start/install.md)" && test -f src/Apps/DemoFl.Cli/bin/Release/net11.0/demofl.dll)
echo "$((passed + 3)) passed, 0 failed"
