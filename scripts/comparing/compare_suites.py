"""The suites of scripts/compare. Each uses a build as its users do, and only in ways that release 0.5.0 already had."""

import json
import statistics
import sys
import time
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from compare_builds import Build
from compare_meter import megabytes
from harness.processes import run
from harness.service import Service
from linked_run import LinkedRun
from site_link import SiteLink
from speed_sites import MODELS, write_sites

MILLION = 1_000_000
FEW_ROWS = 500
MANY_ROWS = 100_000
"""At each of three sites."""

SCRIPTS = Path(__file__).with_name("compare_scripts.py")

Figures = dict[str, float]


class Trial:
    """One run of a suite with one build, in an empty folder. The trials share the tables in ``data``."""

    def __init__(self, build: Build, folder: Path, data: Path) -> None:
        self.build = build
        self.folder = folder
        self._data = data

    def tables(self, rows: int) -> list[Path]:
        """Beside them lie schema.json, and grouped.json, which adds a target and makes the arm categorical."""
        folder = self._data / str(rows)
        if not folder.exists():
            folder.mkdir()
            write_sites(folder, rows)
            fields = json.loads((folder / "schema.json").read_text())["fields"]
            arm = {"name": "arm", "type": "string", "categories": ["0", "1"]}
            grouped = {"fields": [arm if field["name"] == "arm" else field for field in fields], "target": "days"}
            (folder / "grouped.json").write_text(json.dumps(grouped))
        return sorted(folder.glob("*.csv"))

    def call(self, *command: str | Path) -> str:
        return run(command, self.folder, self.build.environment)

    def seconds_of(self, *arguments: str | Path) -> float:
        began = time.monotonic()
        self.call(*self.build.command, *arguments)
        return time.monotonic() - began

    def time_demofl(self, *arguments: str | Path) -> Figures:
        return {"time (s)": self.seconds_of(*arguments)}

    def time_script(self, step: str, *arguments: str | Path) -> Figures:
        began = time.monotonic()
        printed = self.call(sys.executable, SCRIPTS, *arguments)
        return {"time (s)": time.monotonic() - began, step: float(printed.splitlines()[-1])}


def start(trial: Trial) -> Figures:
    return {"time (s)": statistics.median(trial.seconds_of("--version") for _ in range(5))}


def python_run(trial: Trial) -> Figures:
    return trial.time_script("demofl.run (s)", "tiny_run")


def rounds(trial: Trial, parameters: int, count: int = 3, settings: tuple[str, ...] = (), is_distant: bool = False) -> Figures:
    """Three sites with Python trainers that only add a step. The first round includes their start, so it does not count."""
    links = [SiteLink(0.04, up=50, down=200) if is_distant else None for _ in range(3)]
    linked = LinkedRun("secure", links, program=str(trial.build.program), package=trial.build.package)
    return {"round (s)": statistics.median(linked.train(parameters, 1 + count, *settings).seconds())}


def many_parties(trial: Trial) -> Figures:
    keys = ["data=generated:classes=2,size=28,train=200,test=2", "model=mlp:128", "parties=100", "processes=3", "rounds=3"]
    return trial.time_demofl("run", *(f"--set={key}" for key in keys))


def service_jobs(trial: Trial) -> Figures:
    """The first job waits for the nodes to start. Resident memory includes the program's own pages, as an operator's tools show it."""
    with Service(trial.folder, trial.build.command, trial.build.environment) as service:
        service.start_server()
        nodes = [service.start_node(f"site-{site}") for site in range(5)]
        submit = ["job", "submit", "--wait", f"--server={service.address}", f"--token-file={service.token_file}", "--set=parties=5"]
        figures = {
            "first job (s)": trial.seconds_of(*submit, "--set=rounds=20"),
            "server footprint (MB)": megabytes(service.processes["server"].pid, "VmHWM"),
            "node footprint (MB)": max(megabytes(node.pid, "VmHWM") for node in nodes),
            "second job (s)": trial.seconds_of(*submit, "--set=rounds=1"),
        }
    return figures


def local_job(trial: Trial, keys: dict[str, str], rows: int = MANY_ROWS, schema: str = "schema.json") -> Figures:
    tables = trial.tables(rows)
    settings = [f"--set={key}={value}" for key, value in keys.items()]
    return trial.time_demofl("run", f"--set=schema={tables[0].with_name(schema)}", *settings, *(f"--party={table}" for table in tables))


def describe(trial: Trial) -> Figures:
    return trial.time_demofl("data", "describe", trial.tables(MANY_ROWS)[0], "--target=died", "--out=schema.json")


def site_functions(trial: Trial) -> Figures:
    tables = trial.tables(FEW_ROWS)
    return trial.time_script("call (s)", "site_calls", tables[0].with_name("schema.json"), *tables)


@dataclass(frozen=True)
class Suite:
    description: str
    measure: Callable[[Trial], Figures]
    has_memory: bool = True
    """False if its processes end too soon to be sampled."""
    module: str = "__init__.py"
    """A commit has the measured feature if its Python package has this module."""

    def suits(self, build: Build) -> bool:
        return (build.package / "demofl" / self.module).exists()


TABLE_ONE = {"task": "table-one", "by": "arm", "columns": "age,x1,x2,x3"}
TREES = {"task": "trees", "rounds": "10", "max-depth": "4"}
SUITES = {
    "start": Suite("`demofl --version`, five times", start, has_memory=False),
    "python-run": Suite("a script with one tiny round of `demofl.run`", python_run),
    "small-study": Suite(f"a Cox model on {FEW_ROWS} rows at each of three sites", partial(local_job, keys=MODELS["cox"], rows=FEW_ROWS)),
    "round-1m": Suite("rounds of 1 million parameters on loopback", partial(rounds, parameters=MILLION, count=10)),
    "round-25m": Suite("rounds of 25 million parameters on loopback", partial(rounds, parameters=25 * MILLION)),
    "link": Suite("rounds of 4 MB at 50 Mbit/s up, 200 down and 40 ms", partial(rounds, parameters=MILLION, is_distant=True)),
    "ring-64": Suite("rounds of 15 million parameters with `ring: 64`", partial(rounds, parameters=15 * MILLION, settings=("ring=64",))),
    "rotating": Suite("the same with `layout: rotating`", partial(rounds, parameters=15 * MILLION, settings=("layout=rotating",))),
    "many-parties": Suite("three rounds of 100 parties and 100,000 parameters", many_parties),
    "service": Suite("20 rounds and then one round of the default model, on a service with five nodes", service_jobs),
    "cox": Suite(f"a Cox model on {MANY_ROWS:,} rows at each of three sites", partial(local_job, keys=MODELS["cox"])),
    "logistic": Suite("a logistic model on those rows", partial(local_job, keys=MODELS["logistic"])),
    "table-one": Suite("Table 1 of those rows", partial(local_job, keys=TABLE_ONE, schema="grouped.json")),
    "trees": Suite("ten boosted trees on those rows", partial(local_job, keys=TREES, schema="grouped.json")),
    "describe": Suite("`demofl data describe` of one site's rows", describe),
    "site-functions": Suite("a script with 30 calls of a site function", site_functions, module="functions.py"),
}
