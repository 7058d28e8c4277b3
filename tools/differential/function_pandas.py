"""Site functions with pandas 2 and 3: the runner's tests with each, and a service at which one site has 2 and the others have 3."""

from __future__ import annotations

import argparse
import contextlib
import os
import subprocess
import sys
import tempfile
import warnings
from pathlib import Path

import pandas as pd
from harness.service import SITES, Service

import demofl

ROOT = Path(__file__).resolve().parents[2]
PYTHONS = {major: ROOT / f"artifacts/pandas-{major}/bin/python" for major in (2, 3)}
MAJORS = dict(zip(SITES, (3, 2, 3)))
TABLE = pd.DataFrame({"age": 50, "marker": [1.0, 2.0, None] * 50})
JOB = {"schema": {"fields": [{"name": name, "type": "number"} for name in TABLE]}, "progress": False}
CODE = '''
import demofl

@demofl.summed
def chained(table):
    table["marker"].fillna(0, inplace=True)
    return len(table.dropna())

@demofl.summed
def assigned(table):
    table["marker"] = table["marker"].fillna(0)
    return len(table.dropna())

@demofl.released(max_rows=1)
def draw(table, seed):
    return {"draw": demofl.rng(seed).random()}
'''


def start(service: Service) -> None:
    service.start_server()
    for site in SITES:
        TABLE.to_csv(f"{site}.csv", index=False)
        service.start_node(site, f"--data={site}.csv", f"--code-python={PYTHONS[MAJORS[site]]}")


def check_unlike_sites(sites: demofl.Sites) -> None:
    """The analyst has pandas 2, so her sample only warns."""
    faults = []
    try:
        sites.chained()
    except demofl.SiteFunctionError as error:
        faults = error.faults
    assert dict(faults) == {site: "chained-assignment" for site in SITES if MAJORS[site] == 3}, faults
    assert sites.assigned() == len(SITES) * len(TABLE)
    assert {site: int(versions["pandas"][0]) for site, versions in sites.site_versions.items()} == MAJORS
    found = [found for found in sites.diagnostics if found.severity == "warning"]
    print(*(warning.text for warning in found), sep="\n")
    assert [warning.code for warning in found] == ["chained-assignment", "versions-differ"]


def check_service() -> None:
    Path("code").mkdir()
    Path("code/sites.py").write_text(CODE)
    with demofl.open(dict.fromkeys(SITES, TABLE), "code", **JOB) as sites:
        rehearsed = sites.draw(seed=7)
    with Service() as service:
        start(service)
        with service.analyst.open("code", sites=SITES, **JOB) as sites:
            for site in SITES:
                service.approve(site)
            check_unlike_sites(sites)
            assert sites.draw(seed=7).equals(rehearsed) and rehearsed["draw"].is_unique


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/differential pandas", description=__doc__)
    parser.parse_args()
    if not all(python.exists() for python in PYTHONS.values()):
        parser.error("This needs both versions of pandas. Run scripts/test-deps --pandas.")
    for python in PYTHONS.values():
        subprocess.run([python, "-m", "pytest", "-q", "-p", "no:cacheprovider", ROOT / "src/python/tests/test_site_sample.py"], check=True)
    warnings.simplefilter("ignore", demofl.RunWarning)
    os.environ["DEMOFL_PYTHON"] = str(PYTHONS[2])
    with tempfile.TemporaryDirectory(prefix="pandas-") as folder, contextlib.chdir(folder):
        check_service()
    print("The sites' versions are told apart, and their draws equal those of a rehearsal.")
    return 0


if __name__ == "__main__":
    sys.exit(main())
