#!/usr/bin/env python3
"""Validates the Grafana dashboard, its panels and their queries against Grafana's JSON schemas. Needs the package jsonschema."""
import argparse
import functools
import json
import subprocess
import sys
from pathlib import Path
from typing import Any, Iterator

import jsonschema

DASHBOARD = Path(__file__).resolve().parents[2] / "deploy/observability/grafana-dashboard.json"
COMMIT = "f178d5a42a8915fdda9235e97ad93881e3f94fef"


@functools.cache
def validator(clone: str, commit: str, kind: str) -> Any:
    """Returns the validator of a kind such as timeseries.Options."""
    package, definition = kind.split(".")
    file = f"jsonschema/{package}.jsonschema.json"
    shown = subprocess.run(["git", "-C", clone, "show", f"{commit}:{file}"], stdout=subprocess.PIPE)
    if shown.returncode != 0:
        sys.exit(f"{clone} has no {file} at {commit}. Name a full clone of the Foundation SDK, and use only its panel types.")
    return jsonschema.Draft7Validator(json.loads(shown.stdout) | {"$ref": f"#/definitions/{definition}"})


def parts(panels: list[Any]) -> Iterator[tuple[str, str, Any]]:
    """Yields the panel's title, the kind and the value of each part that has its own schema."""
    for panel in panels:
        title = panel["title"]
        plugin = panel["type"]
        yield title, "dashboard.RowPanel" if plugin == "row" else "dashboard.Panel", panel
        if "options" in panel:
            yield title, f"{plugin}.Options", panel["options"]
        defaults = panel.get("fieldConfig", {}).get("defaults", {})
        if "custom" in defaults:
            yield title, f"{plugin}.FieldConfig", defaults["custom"]
        for query in panel.get("targets", []):
            yield title, "prometheus.Dataquery", query
        yield from parts(panel.get("panels", []))


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/release check-dashboard", description=__doc__)
    parser.add_argument("clone", help="a clone of https://github.com/grafana/grafana-foundation-sdk")
    parser.add_argument("--commit", default=COMMIT, help="the version of the schemas (%(default).9s)")
    options = parser.parse_args()

    dashboard = json.loads(DASHBOARD.read_text(encoding="utf-8"))
    checked = [(dashboard["title"], "dashboard.Dashboard", dashboard | {"panels": []}), *parts(dashboard["panels"])]
    errors = 0
    for title, kind, value in checked:
        for error in validator(options.clone, options.commit, kind).iter_errors(value):
            print(f"{title}: {kind} at {error.json_path}: {error.message}")
            errors += 1
    print(f"Errors in {len(checked)} parts of the dashboard: {errors}")
    return 1 if errors else 0


if __name__ == "__main__":
    sys.exit(main())
