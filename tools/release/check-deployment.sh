#!/usr/bin/env bash
# Runs the image, the units and the chart in an emulated virtual machine, and prints each step with its time.
#   scripts/release check-deployment [--patience SECONDS] [--cached] [PART...]
# The parts are systemd, chart, cluster, overlay, trainer and code (all by default); `build` only builds.
# --patience limits each wait (900).
# --cached uses the last image although the source has changed. Builds and logs are kept in artifacts/deployment.
# It needs root, Debian 12 on x64 and `scripts/test-deps --deployment`. The machine's only network is a private namespace.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
cache=$root/artifacts/deployment
work=$cache/run
logs=$cache/logs
export PATH="$cache/program:$root/artifacts/kubernetes/bin:$PATH"

refuse() { echo "$1" >&2; exit 2; }
arguments=("$@") parts=() patience=900 cached=false
while [ $# -gt 0 ]; do
  case "$1" in
    --patience) patience=${2:?"--patience needs seconds"}; shift 2 ;;
    --cached) cached=true; shift ;;
    build | systemd | chart | cluster | overlay | trainer | code) parts+=("$1"); shift ;;
    *) refuse "usage: scripts/release check-deployment [--patience SECONDS] [--cached] [PART...]. Its --help lists the parts." ;;
  esac
done
[ ${#parts[@]} -gt 0 ] || parts=(systemd chart cluster overlay trainer code)
[ $EUID = 0 ] || refuse "Building file systems and a network namespace needs root. Run this with sudo."
for tool in qemu-system-x86_64 mmdebstrap buildah dnsmasq ssh jq etcd kube-apiserver kubelet kubectl helm; do
  command -v $tool >/dev/null || refuse "$tool is missing. Run scripts/test-deps --deployment."
done
for file in "$root"/tools/release/deployment/*.sh; do . "$file"; done

if [ -z "${DEMOFL_ISOLATED:-}" ]; then
  . "$root/scripts/lib/sdk"
  rm -rf "$work" "$logs"
  mkdir -p "$work" "$logs"
  step build_debian "build the machine's file system"
  step build_stand_ins "build the stand-ins for the base images"
  step build_image "build the image from the Containerfile"
  [ ${#failed[@]} = 0 ] && [ "${parts[*]}" != build ] || finish
  # Every process in these namespaces ends with this script.
  DEMOFL_ISOLATED=1 exec unshare --net --mount-proc --pid --kill-child "$0" "${arguments[@]}"
fi

# The first process of a namespace ignores signals for which it has no handler.
trap 'exit 130' INT TERM
cd "$work"
. "$root/scripts/lib/short-lived"
unset {http,https,all}_proxy {HTTP,HTTPS,ALL}_PROXY DEMOFL_PROFILE "${!HELM_@}" "${!OTEL_@}"
export HOME=$work XDG_CONFIG_HOME=$work/config KUBECONFIG=$work/kubeconfig

step boot "boot the machine"
for part in "${parts[@]}"; do
  [ "$part" = build ] || "check_$part"
done
vm journalctl --no-pager >"$logs/journal.log" || true
finish
