"""Times an imputed Cox model from files to result, in alternating pairs with mice on the pooled files, and then over slow links."""

import argparse
import asyncio
import json
import statistics
import sys
import tempfile
import threading
import time
from pathlib import Path
from types import SimpleNamespace

import numpy as np
import pandas as pd

from demofl._command.program import command
from harness.service import SITES, Service
from study_reference import flattened
from speed_sites import MODELS, cost_of, median_text, write_sites

sys.path.append(str(Path(__file__).resolve().parents[1] / "bench" / "DemoFl.Measurements" / "Bench" / "Latency"))
from site_link import SiteLink  # noqa: E402

IMPUTATIONS = 20
INCOMPLETE = ["arm", "x1", "x2", "x3", "x4"]
FORMULA = MODELS["cox"]["formula"]
MAX_RATIO = 0.5
ROUND_TRIP = 0.04


def write_incomplete_sites(folder: Path, rows: int) -> list[Path]:
    """The ten columns of the other timings. Five of them each lack a fifth of their values, more often after a death."""
    files = write_sites(folder, rows)
    schema = json.loads((folder / "schema.json").read_text())
    next(field for field in schema["fields"] if field["name"] == "arm")["constraints"] = {"minimum": 0, "maximum": 1}
    (folder / "schema.json").write_text(json.dumps(schema))
    random = np.random.default_rng(1)
    for file in files:
        table = pd.read_csv(file, dtype={"arm": "Int64"})
        for column in INCOMPLETE:
            table[column] = table[column].mask(random.random(rows) < 0.15 + 0.1 * table["died"])
        table.to_csv(file, index=False)
    return files


def settings_in(folder: Path) -> list[str]:
    keys = {"task": "cox", "formula": FORMULA, "schema": folder / "schema.json", "level": "audited", "imputations": IMPUTATIONS}
    return [f"--set={key}={value}" for key, value in keys.items()]


def compare(files: list[Path], pairs: int) -> bool:
    folder = files[0].parent
    script = Path(__file__).with_suffix(".R")
    r_command = [str(word) for word in ["Rscript", "--vanilla", script, IMPUTATIONS, FORMULA, folder / "mice.csv", *files]]
    ours = []
    theirs = []
    for pair in range(pairs):
        print(f"pair {pair + 1} of {pairs} ...", file=sys.stderr, flush=True)
        parties = [f"--party={file}" for file in files]
        ours.append(cost_of([*command(), "run", f"--folder={folder / str(pair)}", *settings_in(folder), *parties]))
        theirs.append(cost_of(r_command))

    result = flattened(json.loads((folder / "0" / "result.json").read_text()))
    reference = pd.read_csv(folder / "mice.csv")
    distance = np.max(np.abs(result["coefficients:coefficient"] - reference["estimate"]) / reference["std.error"])
    ratio = statistics.median(own.cpu_seconds / other.cpu_seconds for own, other in zip(ours, theirs))
    rounds = len(json.loads((folder / "0" / "report.json").read_text())["rounds"])
    print(f"{median_text(ours)} in {rounds} rounds; mice {median_text(theirs)}; ratio of CPU time {ratio:.2f}, at most {MAX_RATIO}")
    print(f"The coefficients differ by up to {distance:.2f} standard errors.", flush=True)
    return ratio <= MAX_RATIO


def time_over_links(files: list[Path]) -> None:
    """The same question on a service, and then a second one that has its imputations."""
    loop = asyncio.new_event_loop()
    threading.Thread(target=loop.run_forever, daemon=True).start()
    folder = files[0].parent
    policy = folder / "policy.yaml"
    policy.write_text("subjects: [cox]\nlevel: audited\n")
    with Service(folder) as service:
        service.start_server()
        for site, file in zip(SITES, files):
            port = asyncio.run_coroutine_threadsafe(SiteLink(ROUND_TRIP).open(service.port), loop).result()
            link = SimpleNamespace(address=f"http://127.0.0.1:{port}")
            service.start_node(site, f"--data={file}", f"--policy={policy}", link=link)
        for name, further in [("first", []), ("second", ["--set=robust=true"])]:
            start = time.monotonic()
            submit = ["job", "submit", *settings_in(folder), *further, f"--set=sites={','.join(SITES)}", "--wait"]
            service.operate(*submit)
            print(f"Over links with {1000 * ROUND_TRIP:.0f} ms, the {name} question takes {time.monotonic() - start:.1f} s.", flush=True)


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/differential imputation-speed", description=__doc__)
    parser.add_argument("--rows", type=int, default=33_334, help="the rows at each of three sites (default: %(default)s)")
    parser.add_argument("--pairs", type=int, default=3, help="the runs of each program; 0 for only the links (default: %(default)s)")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="demofl-") as folder:
        files = write_incomplete_sites(Path(folder), options.rows)
        is_fast = options.pairs == 0 or compare(files, options.pairs)
        time_over_links(files)
    return int(not is_fast)


if __name__ == "__main__":
    sys.exit(main())
