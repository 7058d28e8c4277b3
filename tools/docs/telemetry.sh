#!/usr/bin/env bash
# Shows a command's traces and metrics in the Aspire dashboard, an OpenTelemetry viewer that it downloads from NuGet.
#   scripts/docs telemetry COMMAND...      such as: scripts/docs telemetry demofl run
# The viewer listens on loopback, keeps its data in memory, and runs until Ctrl+C.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
. "$root/scripts/lib/sdk"
[ $# -gt 0 ] || { echo "usage: scripts/docs telemetry COMMAND..." >&2; exit 2; }

case "$(uname -s)" in Darwin) system=osx ;; Linux) system=linux ;; *) system=win ;; esac
case "$(uname -m)" in arm64 | aarch64) processor=arm64 ;; *) processor=x64 ;; esac
package=aspire.dashboard.sdk.$system-$processor version=13.4.6
tools=$root/artifacts/viewer/$package/$version/tools
[ -d "$tools" ] || dotnet package download "$package@$version" --output "$root/artifacts/viewer"

log=$(mktemp)
(
  cd "$tools"
  export ASPNETCORE_URLS=http://127.0.0.1:0 ASPIRE_DASHBOARD_OTLP_ENDPOINT_URL=http://127.0.0.1:0
  export ASPIRE_DASHBOARD_TELEMETRY_OPTOUT=true ASPIRE_DASHBOARD_AI_DISABLED=true
  exec dotnet Aspire.Dashboard.dll
) >"$log" 2>&1 &
viewer=$!
trap 'kill $viewer 2>/dev/null; rm -f "$log"' EXIT

# Waits until the viewer has printed an address.
address() {
  until grep -o -m 1 "$1" "$log" | grep -o 'http:.*'; do
    kill -0 $viewer 2>/dev/null || { cat "$log" >&2; exit 1; }
    sleep 0.5
  done
}

page=$(address 'http://[^ ]*/login?t=[0-9a-f]*')
endpoint=$(address 'OTLP/gRPC.*http://[0-9.:]*')
echo "Traces and metrics: $page"
OTEL_EXPORTER_OTLP_ENDPOINT=$endpoint OTEL_EXPORTER_OTLP_PROTOCOL=grpc OTEL_METRIC_EXPORT_INTERVAL=1000 "$@" ||
  echo "The command ended with exit code $?." >&2
echo "The viewer stays at $page until you press Ctrl+C."
wait $viewer
