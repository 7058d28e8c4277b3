"""Times each feature through each interface from files to result, in turns with R, XGBoost or scikit-learn on the pooled rows.

The figures are medians: wall time, the CPU time of all processes, and their peak memory without mapped files. The command fails if a
row takes longer than its limit, or if a model's coefficients or errors differ from R's.
"""

import argparse
import json
import sys
import tempfile
from collections.abc import Mapping
from pathlib import Path
from typing import NamedTuple

import numpy as np
import pandas as pd

from speed_interfaces import INTERFACES, build_csharp, command_of
from speed_sites import MEASUREMENTS, MODELS, SITES, TERMS, Cost, cost_of, median_cost, write_sites
from study_reference import TOLERANCE, flattened

MILLION = 1_000_000
HEADER = ["Feature", "Rows a site", "Interface", "s", "CPU-s", "MB", "Peer", "Its s", "Its CPU-s", "Its MB", "Limit (s)", "Verdict"]


class Feature(NamedTuple):
    """A job, and its peer on the pooled rows. The argument is a formula for R, and otherwise a number of trees."""

    keys: Mapping[str, object]
    peer: str
    argument: str
    schema: str = "labelled.json"


TABLE_ONE = {"task": "table-one", "level": "audited", "by": "arm", "columns": ["age", *MEASUREMENTS]}
FEATURES = {
    "statistics": Feature({"task": "statistics"}, "R", "~ .", "schema.json"),
    "table-one": Feature(TABLE_ONE, "R", f"arm ~ {TERMS}"),
    "logistic": Feature(MODELS["logistic"], "R", MODELS["logistic"]["formula"], "schema.json"),
    "cox": Feature(MODELS["cox"], "R", MODELS["cox"]["formula"], "schema.json"),
    "linear": Feature({"model": "linear"}, "scikit-learn", "0"),
    "trees-50": Feature({"model": "trees", "rounds": 50}, "XGBoost", "50"),
    "trees-500": Feature({"model": "trees", "rounds": 500}, "XGBoost", "500"),
}


def write_labelled_schema(folder: Path) -> None:
    """Writes the schema in which the arm is categorical, and death is the target."""
    fields: list[dict[str, object]] = [{"name": name, "type": "string", "categories": ["0", "1"]} for name in ("died", "arm")]
    fields += [{"name": name, "type": "number"} for name in ["age", *MEASUREMENTS]]
    (folder / "labelled.json").write_text(json.dumps({"fields": fields, "target": "died"}))


def peer_command(name: str, files: list[Path], reference: Path) -> list[str]:
    feature = FEATURES[name]
    script = Path(__file__).with_name("speed_pooled.R" if feature.peer == "R" else "speed_pooled.py")
    if feature.peer == "R":
        return ["Rscript", "--vanilla", str(script), name, feature.argument, str(reference), *map(str, files)]
    return [sys.executable, str(script), feature.argument, *map(str, files)]


def limit_of(name: str, rows: int, peer: Cost) -> float:
    """The wall time that a row may take."""
    if name == "trees-500":
        return 4 * peer.seconds
    if FEATURES[name].peer == "R" and SITES * rows >= MILLION:
        return peer.seconds / 2
    return 2 * peer.seconds + 0.5


def equals_r(run: Path, reference: Path) -> bool:
    """Whether a model has R's coefficients and standard errors."""
    result = flattened(json.loads((run / "result.json").read_text()))
    found = np.column_stack([result["coefficients:coefficient"], result["coefficients:std. error"]])
    return bool(np.max(np.abs(found / pd.read_csv(reference).to_numpy() - 1)) <= TOLERANCE)


def cells_of(cost: Cost) -> list[str]:
    return [f"{cost.seconds:.2f}", f"{cost.cpu_seconds:.2f}", f"{cost.megabytes:.0f}"]


def print_row(cells: list[str]) -> None:
    print(f"| {' | '.join(cells)} |", flush=True)


def compare(name: str, rows: int, files: list[Path], interfaces: list[str], pairs: int) -> bool:
    """Prints a row for each interface, and returns whether all of them hold."""
    folder = files[0].parent
    job = folder / f"{name}.yaml"
    keys = {**FEATURES[name].keys, "schema": str(folder / FEATURES[name].schema)}
    job.write_text("".join(f"{key}: {json.dumps(value)}\n" for key, value in keys.items()))
    reference = folder / f"{name}.csv"
    ours: dict[str, list[Cost]] = {interface: [] for interface in interfaces}
    theirs = []
    wrong = set()
    for pair in range(pairs):
        theirs.append(cost_of(peer_command(name, files, reference)))
        for interface, costs in ours.items():
            run = folder / f"{name}-{interface}-{pair}"
            costs.append(cost_of(command_of(interface, job, run, files, built=folder.parent)))
            if name in MODELS and not equals_r(run, reference):
                wrong.add(interface)

    peer = median_cost(theirs)
    limit = limit_of(name, rows, peer)
    slow = {interface for interface, costs in ours.items() if median_cost(costs).seconds > limit}
    verdicts = {**dict.fromkeys(slow, "too slow"), **dict.fromkeys(wrong, "differs from R")}
    for interface, costs in ours.items():
        own = [name, f"{rows:,}", interface, *cells_of(median_cost(costs))]
        print_row([*own, FEATURES[name].peer, *cells_of(peer), f"{limit:.2f}", verdicts.get(interface, "holds")])
    return not verdicts


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/bench speed", description=__doc__)
    parser.add_argument("--only", nargs="+", choices=FEATURES, default=list(FEATURES), help="only these features")
    parser.add_argument("--interfaces", nargs="+", choices=INTERFACES, default=INTERFACES, help="only these interfaces")
    parser.add_argument("--rows", nargs="+", type=int, default=[10_000, 333_334], help="the rows at each of three sites (%(default)s)")
    parser.add_argument("--pairs", type=int, default=3, help="the runs of each program (%(default)s)")
    options = parser.parse_args()
    if min(options.rows) < 100 or options.pairs < 1:
        parser.error("this needs at least 100 rows and one pair")

    verdicts = []
    with tempfile.TemporaryDirectory(prefix="demofl-") as temporary:
        if "csharp" in options.interfaces:
            build_csharp(Path(temporary))
        print_row(HEADER)
        print_row(["---"] * len(HEADER))
        for rows in dict.fromkeys(options.rows):
            folder = Path(temporary, str(rows))
            folder.mkdir()
            files = write_sites(folder, rows)
            write_labelled_schema(folder)
            for name in dict.fromkeys(options.only):
                verdicts.append(compare(name, rows, files, options.interfaces, options.pairs))
    return int(not all(verdicts))


if __name__ == "__main__":
    sys.exit(main())
