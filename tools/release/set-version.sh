#!/usr/bin/env bash
# Writes a version into every file that names the present one: scripts/release set-version 1.2.3
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
[[ $* =~ ^[0-9]+\.[0-9]+\.[0-9]+$ ]] || { echo "usage: scripts/release set-version MAJOR.MINOR.PATCH" >&2; exit 2; }
old=$(sed -n 's:.*<Version>\(.*\)</Version>.*:\1:p' Directory.Build.props)

# replace PREFIX FILE...: the version, where it follows that regular expression.
replace() { perl -pi -e "s/$1\\K\\Q$old\\E/$new/" "${@:2}"; }
new=$1
replace '<Version>' Directory.Build.props
replace '^version = "' src/python/pyproject.toml
replace '^Version: ' src/r/DESCRIPTION
replace 'Version="\[' examples/methods/quantiles/Quantiles.csproj
replace '^(version|appVersion): ' deploy/kubernetes/Chart.yaml
replace 'newTag: ' deploy/kubernetes/overlays/*/kustomization.yaml
replace '-t demofl:' deploy/container/Containerfile docs/operate/deployment.md
replace '"(?i:demofl)[\w.]*": "\[' {src/*,tests,tools/*}/*/packages.lock.json
echo "The version was $old, and is now $new."
