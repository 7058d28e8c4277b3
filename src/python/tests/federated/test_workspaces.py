"""A project's kept columns and files at three sandboxed nodes, while one is killed, fails or has its table changed."""

import datetime
import json
import os
import shlex
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import numpy as np
import pandas as pd
import pytest

import demofl
from demofl._command.program import command
from harness.processes import FOLLOW, Ports
from harness.service import SITES, Service, finish
from harness.waiting import JOB_SECONDS, wait_for

ROOT = Path(__file__).parents[4]
ROWS = {"north": 90, "east": 80, "south": 70}
SCHEMA = {"fields": [{"name": "age", "type": "number"}, {"name": "dose", "type": "number"}]}
FUNCTIONS = '''
import os
import time

import pandas as pd

import demofl


@demofl.kept
def powers(table, exponent, failing_rows=0, pausing_rows=0):
    assert len(table) != failing_rows
    if len(table) == pausing_rows and not (demofl.workspace() / "paused").exists():
        (demofl.workspace() / "paused").touch()
        time.sleep(3600)
    by_age = table.sort_values("age")
    return {"power": by_age["age"] ** exponent, "band": pd.cut(by_age["age"], [-1, 5, 1000], labels=["young", "old"])}


@demofl.kept
def misplaced(table):
    return {"twice": 2 * table.sort_values("age", ignore_index=True)["dose"]}


@demofl.summed
def weighted(table):
    return (table["power"] * table["dose"])[table["band"] == "old"].sum()


@demofl.summed(by_site=True)
def write(table, size):
    (demofl.workspace() / "crops").write_bytes(bytes(size))
    return 1


@demofl.summed(by_site=True)
def litter(table):
    os.symlink(os.environ.get("OUTSIDE", "/"), demofl.workspace() / "link")
    os.mkfifo(demofl.workspace() / "pipe")
    open(os.fsencode(demofl.workspace()) + b"/\\xff", "w").close()
    return 1


@demofl.summed(by_site=True)
def read(table):
    return sum(path.stat().st_size for path in demofl.workspace().glob("crops"))
'''
R_FUNCTIONS = """
powers <- kept_at_site(function(table) {
  writeLines("12345", file.path(site_workspace(), "crops"))
  by_age <- table[order(table$age), ]
  transform(by_age, power = age^2)["power"]
})
"""
TRAINER = """
import demofl


class Trainer:
    def describe(self, job):
        return None

    def train(self, parameters, plan):
        step = (demofl.workspace() / "crops").stat().st_size + demofl.table()["power"].mean()
        return demofl.Update({"w": parameters["w"] + step}, len(demofl.table()), 0, 0, 0)


trainer = Trainer()
"""

pytestmark = [
    pytest.mark.long,
    pytest.mark.skipif(shutil.which("bwrap") is None, reason="needs bubblewrap: run scripts/test-deps --python"),
]


class Study:
    def __init__(self, service):
        self.service = service
        self.analyst = service.analyst
        self.pool = ThreadPoolExecutor()
        self.code = service.folder / "code"

    def rows(self):
        return pd.concat(pd.read_csv(self.service.folder / f"{site}.csv") for site in SITES)

    def requests(self, site):
        return json.loads(self.service.run("approve", f"--keys={site}", "--json"))["requests"]

    def pending(self, site):
        listed = self.service.run("approve", f"--wait={JOB_SECONDS}s", f"--keys={site}", "--json")
        return next(request for request in json.loads(listed)["requests"] if request["state"] == "pending")

    def approve(self, site, words):
        assert words in self.service.approve(site, self.pending(site)["number"])

    def propose(self, name):
        ends = datetime.date.today() + datetime.timedelta(30)
        terms = dict(work=["studies", "training", "functions"], max_workspace="1M", max_kept_columns=20)
        self.analyst.propose(name=name, purpose="Doses", sites=SITES, schema=SCHEMA, ends=ends, **terms)
        for site in SITES:
            self.approve(site, "unreviewed input")
        return name

    def call(self, project, function, schema=None, code=None, **arguments):
        """Makes the call in a new job."""
        with self.analyst.open(code or self.code, project=project, schema=schema, progress=False) as sites:
            return sites.call(function, arguments)

    def start(self, *call, **arguments):
        return self.pool.submit(self.call, *call, **arguments)

    def check_regression(self, project, schema, exponent):
        result = self.analyst.run(project=project, schema=schema, task="regression", formula="dose ~ power", progress=False)
        rows = self.rows()
        expected = np.polyfit(rows["age"] ** exponent, rows["dose"], 1)[::-1]
        np.testing.assert_allclose(list(result.tables["coefficients"]["coefficient"]), expected, rtol=1e-9)
        assert "kept-columns" in [diagnostic.code for diagnostic in result.diagnostics]

    def folder(self, project, site):
        return self.service.folder / site / "workspaces" / self.analyst.project(project).info()["id"] / site

    def steward(self, site, project, *arguments):
        return json.loads(self.service.run("node", "project", project, *arguments, f"--state={site}", "--json"))["projects"][0]


def write_table(folder, site, seed):
    random = np.random.default_rng([seed, ROWS[site]])
    age = random.uniform(3, 8, ROWS[site])
    pd.DataFrame({"age": age, "dose": age + random.uniform(0, 4, len(age))}).round(3).to_csv(folder / "next.csv", index=False)
    (folder / "next.csv").replace(folder / f"{site}.csv")


@pytest.fixture(scope="module")
def program(tmp_path_factory, command_host):
    """The program as `demofl` on the PATH. A driver reads its input, so it gets a process of its own."""
    script = tmp_path_factory.mktemp("bin") / "demofl"
    usual = shlex.join(command())
    script.write_text(f'#!/bin/sh\n[ "$1" != drive ] || exec {command_host.program if command_host else usual} "$@"\nexec {usual} "$@"\n')
    script.chmod(0o755)
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("DEMOFL", str(script))
        patch.setenv("PATH", str(script.parent), prepend=os.pathsep)
        yield


@pytest.fixture(scope="module")
def study(tmp_path_factory, command_host, program):
    folder = tmp_path_factory.mktemp("study")
    (folder / "outside").mkdir()
    (folder / "outside" / "precious").write_bytes(bytes(5_000_000))
    (folder / "code").mkdir()
    (folder / "code" / "sites.py").write_text(FUNCTIONS)
    with Service(folder) as service:
        service.start_server()
        interpreters = [f"--code-python={sys.executable}", *(["--code-rscript=Rscript"] if shutil.which("Rscript") else [])]
        for site in SITES:
            write_table(folder, site, seed=0)
            options = [f"--data={site}.csv", *interpreters, f"--code-env=OUTSIDE={folder / 'outside'}"]
            # Only the node that is killed needs a process of its own.
            words = shlex.split(command_host.program) if command_host and site == "north" else command()
            identity = [f"--server={service.address}", f"--name={site}", f"--keys={site}", "--stay"]
            service.start(site, [*words, "node", *identity, *options, *FOLLOW])
        study = Study(service)
        first = study.start(study.propose("first"), "read")
        for site in SITES:
            study.approve(site, "def powers")
        assert first.result() == 0
        yield study


def test_a_node_that_is_killed_while_it_keeps_columns_has_none_until_the_call_is_repeated(study):
    project = study.propose("killed")
    keeping = study.start(project, "powers", exponent=2, pausing_rows=ROWS["north"])
    north = study.folder(project, "north")
    wait_for((north / "files" / "paused").exists, "north's function")
    version = wait_for(lambda: [path.name for path in study.folder(project, "east").glob("columns/*") if not path.suffix], "east")[0]
    study.service.kill("north")
    # What a kill in the middle of the write, or just after it, would leave.
    whole = (study.folder(project, "east") / "columns" / version).read_bytes()
    (north / "columns" / f"{version}.tmp").write_bytes(whole[:100])
    (north / "columns" / version).write_bytes(whole)
    assert study.steward("north", project)["workspace"]["keptColumns"] == []

    study.service.restart("north")
    schema = keeping.result()

    study.check_regression(project, schema, exponent=2)
    old = study.rows().query("age > 5")
    assert study.call(project, "weighted", schema) == pytest.approx((old["age"] ** 2 * old["dose"]).sum(), rel=1e-12)
    assert os.listdir(north / "columns") == [version]


def test_a_call_that_fails_at_one_site_leaves_no_version_to_use(study):
    project = study.propose("failed")
    squares = study.call(project, "powers", exponent=2)
    with pytest.raises(demofl.SiteFunctionError):
        study.call(project, "powers", exponent=3, failing_rows=ROWS["south"])

    def versions(site):
        return {path.name for path in study.folder(project, site).glob("columns/*") if not path.suffix}

    cubes, = wait_for(lambda: versions("north") - versions("south"), "north's cubes")
    forged = json.loads(json.dumps(squares).replace(squares["fields"][-1]["keptBy"], cubes))
    with pytest.raises(demofl.Error, match="south.*has not kept that version"):
        study.check_regression(project, forged, exponent=3)
    study.check_regression(project, squares, exponent=2)


def test_a_function_that_loses_the_order_of_its_rows_is_refused_on_the_sample(study):
    with pytest.raises(demofl.Error, match="'twice' do not follow their rows"):
        study.call("first", "misplaced")


def test_the_order_of_rows_is_checked_also_after_another_function_has_written_a_file(study):
    with study.analyst.open(study.code, project=study.propose("ordered"), progress=False) as sites:
        sites.call("write", {"size": 10})
        with pytest.raises(demofl.Error, match="'twice' do not follow their rows"):
            sites.call("misplaced", {})


def test_another_project_sees_neither_files_nor_columns(study):
    project = study.propose("private")
    schema = study.call(project, "powers", exponent=2)
    study.call(project, "write", size=1000)

    assert (study.call(project, "read"), study.call("first", "read")) == (3000, 0)
    with pytest.raises(demofl.Error, match="has not kept that version"):
        study.call("first", "weighted", schema)


def test_a_full_workspace_ends_the_job_and_is_emptied_without_following_a_link(study):
    project = study.propose("full")
    study.call(project, "litter")
    assert study.steward("north", project)["workspace"]["bytes"] < 20_000
    with pytest.raises(demofl.Error, match="exceeds its quota"):
        study.call(project, "write", size=2_000_000)

    for site in SITES:
        assert study.steward(site, project, "--empty-workspace")["workspace"]["bytes"] == 0
        assert os.listdir(study.service.folder / site / "workspaces" / "removed") == []
    assert study.call(project, "read") == 0
    assert (study.service.folder / "outside" / "precious").exists()


@pytest.mark.skipif(shutil.which("Rscript") is None, reason="R is not installed.")
def test_revoking_code_in_r_blocks_its_files_and_columns_until_the_owner_accepts_them(study, tmp_path):
    project = study.propose("revoked")
    (tmp_path / "sites.R").write_text(R_FUNCTIONS)
    keeping = study.start(project, "powers", code=tmp_path)
    request = study.pending("north")["number"]
    for site in SITES:
        study.approve(site, "workspace()")
    schema = keeping.result()

    study.service.run("approve", str(request), "--deny", "--keys=north")
    asking = study.pool.submit(study.check_regression, project, schema, exponent=2)
    study.approve("north", "no longer approved")

    asking.result()
    assert study.call(project, "read") == 3 * len("12345\n")


def test_training_code_reads_the_files_and_columns_that_functions_have_left(study, tmp_path):
    project = study.propose("trained")
    schema = study.call(project, "powers", exponent=1)
    study.call(project, "write", size=7)
    (tmp_path / "trainer.py").write_text(TRAINER)

    start = {"w": np.zeros(1, np.float32)}
    job = study.analyst.submit(project=project, schema=schema, code=tmp_path, start=start, rounds=1, evaluate=False)
    for site in SITES:
        study.approve(site, "class Trainer")

    assert finish(job).model["w"][0] == pytest.approx(7 + study.rows()["age"].mean(), rel=1e-5)


def test_a_changed_table_refuses_its_columns_and_blocks_its_files(study):
    project = study.propose("changed")
    schema = study.call(project, "powers", exponent=2)
    study.call(project, "write", size=1000)
    write_table(study.service.folder, "north", seed=1)

    with pytest.raises(demofl.Error, match="north.*its table has changed"):
        study.check_regression(project, schema, exponent=2)
    reading = study.start(project, "read")
    assert study.pending("north")["title"] == "The workspace of changed"
    study.steward("north", project, "--empty-workspace")

    assert reading.result() == 2000
    study.check_regression(project, study.call(project, "powers", exponent=2), exponent=2)


def test_the_combat_example_equals_sva_and_lm(tmp_path, monkeypatch, program):
    needs = 'quit(status = !all(c("jsonlite", "processx", "sva") %in% .packages(all.available = TRUE)))'
    if not shutil.which("Rscript") or subprocess.run(["Rscript", "-e", needs]).returncode != 0:
        pytest.skip("needs R with jsonlite, processx and sva: run scripts/test-deps --r")
    subprocess.run(["R", "CMD", "INSTALL", "--no-docs", f"--library={tmp_path}", ROOT / "src" / "r"], check=True, capture_output=True)
    monkeypatch.setenv("R_LIBS", str(tmp_path), prepend=os.pathsep)
    shutil.copytree(ROOT / "examples" / "combat", tmp_path / "combat", ignore=shutil.ignore_patterns("data", "results"))

    with Ports() as ports:
        monkeypatch.setenv("PORT", str(ports.reserve()))
        subprocess.run([tmp_path / "combat" / "run"], check=True, timeout=10 * JOB_SECONDS)

    assert (tmp_path / "combat" / "results" / "effects.png").exists()
