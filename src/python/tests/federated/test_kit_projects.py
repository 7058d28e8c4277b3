"""Data services, workspaces and kept columns at sites whose kits are as issued. With ``-s`` it prints what the owners read."""

import contextlib
import datetime
import re
import shutil
import socket
import subprocess
import sys
import threading
from concurrent.futures import ThreadPoolExecutor

import numpy as np
import pandas as pd
import pytest
from test_project_session import Owner, issue_kits
from test_workspaces import ROOT, SCHEMA, write_table

import demofl
from demofl._command.program import command
from harness.processes import FOLLOW, Ports
from harness.service import SITES, Service, finish
from harness.waiting import wait_for

QUERY = """
import socket
import demofl

def query(service):
    with socket.create_connection((service.host, service.port)) as connection:
        return int(connection.recv(10))
"""
FUNCTIONS = QUERY + """
@demofl.summed(by_site=True)
def fetch(service):
    (demofl.workspace() / "count").write_text(str(query(service)))
    return 1

@demofl.summed(by_site=True)
def stored(service):
    return int((demofl.workspace() / "count").read_text())

@demofl.kept
def squares(table):
    return {"square": table["age"] ** 2}
"""
TRAINER = QUERY + """
class Trainer:
    def describe(self, job):
        return None

    def train(self, parameters, plan):
        return demofl.Update({"w": parameters["w"] + query(demofl.data_service())}, 10, 0, 0, 0)

trainer = Trainer()
"""
ASKS_AT_THE_JOIN = TRAINER.replace("return None", "query(demofl.data_service())")
SCRIPT = QUERY + """
import numpy

model = {"w": numpy.zeros(1, "float32")}
for round in demofl.client.rounds(model):
    model["w"] += query(demofl.data_service())
    round.report(10)
"""
CODE = [
    ("functions", "sites.py", FUNCTIONS), ("training", "trainer.py", TRAINER), ("asking", "trainer.py", ASKS_AT_THE_JOIN),
    ("script", "train.py", SCRIPT)]

pytestmark = [
    pytest.mark.long,
    pytest.mark.skipif(not (shutil.which("bwrap") and shutil.which("socat")), reason="needs bubblewrap and socat"),
]


class Database:
    """Answers every connection with a number, until it has answered as often as it may."""

    def __init__(self, port):
        self.port = port

    def start(self, answers=sys.maxsize):
        self._listener = socket.create_server(("127.0.0.1", self.port))
        threading.Thread(target=self._serve, args=(self._listener, answers), daemon=True).start()

    def stop(self):
        with contextlib.suppress(OSError), self._listener:
            self._listener.shutdown(socket.SHUT_RDWR)

    def _serve(self, listener, answers):
        with contextlib.suppress(OSError), listener:
            for _ in range(answers):
                with listener.accept()[0] as connection, contextlib.suppress(OSError):
                    connection.sendall(b"7")


class Sites:
    def __init__(self, service, databases):
        self.service = service
        self.databases = databases
        self.analyst = demofl.connect()
        self._owners = [Owner(service, site) for site in SITES]

    def propose(self, name, **terms):
        ends = datetime.date.today() + datetime.timedelta(30)
        self.analyst.propose(name=name, purpose="Doses", sites=SITES, ends=ends, max_workspace="1M", **terms)
        return name

    def approving(self, work):
        """Returns the result of the analyst's work, during which the owners approve every request."""
        with ThreadPoolExecutor() as pool:
            result = pool.submit(work)
            while not result.done():
                wait_for(lambda: result.done() or any(map(Owner.has_request, self._owners)), "the analyst")
                for owner in filter(Owner.has_request, self._owners):
                    owner.decide()
            return result.result()

    def open(self, project):
        return self.analyst.open(self.service.folder / "functions", project=project, progress=False)


def with_mounts_of(unit):
    """The start of a command that sees the file systems as systemd would show them under this unit."""
    text = unit.read_text()
    assert "ProtectSystem=strict" in text and "PrivateTmp=yes" in text
    writable = re.search('^ReadWritePaths="(.*)"$', text, re.MULTILINE)[1]
    mounts = ["--ro-bind", "/", "/", "--bind", "/proc", "/proc", "--dev", "/dev", "--tmpfs", "/tmp", "--bind", writable, writable]
    # A release tests a clone in the temporary folder, which the private one would hide.
    program = ["--ro-bind", ROOT, ROOT]
    return ["bwrap", *mounts, *program, "--unsetenv", "TMPDIR", "--die-with-parent"]


@pytest.fixture(scope="module")
def sites(tmp_path_factory, command_host):
    folder = tmp_path_factory.mktemp("kits")
    for name, file, text in CODE:
        (folder / name).mkdir()
        (folder / name / file).write_text(text)
    with pytest.MonkeyPatch.context() as patch, Ports() as ports, Service(folder) as service:
        patch.setenv("XDG_CONFIG_HOME", str(folder / "config"))
        patch.delenv("DEMOFL_PROFILE", raising=False)
        issue_kits(folder, ports.reserve(), ["--allow-code"])
        service.start("server", [*command(), "server", "--config=s1/server.yaml", *FOLLOW]).await_event("listening")
        if command_host:
            patch.setenv("DEMOFL", command_host.program)
        databases = {site: Database(ports.reserve()) for site in SITES}
        for site, database in databases.items():
            database.start()
            service.callback(database.stop)
            write_table(folder, site, seed=0)
            (folder / f"{site}.csv").rename(folder / site / "data.csv")
            (folder / site / "warehouse.yaml").write_text(f"host: 127.0.0.1\nport: {database.port}\nuser: reader\n")
            with (folder / site / "node.yaml").open("a") as config:
                config.write(f'dataset: {{omop: "service:warehouse.yaml"}}\ncode-python: {sys.executable}\n')
            mounts = with_mounts_of(folder / site / f"demofl-{site}.service")
            subprocess.run([*mounts, *command(), "--version"], check=True)
            service.start(site, [*mounts, *command(), "node", f"--config={folder / site}/node.yaml", *FOLLOW])
        print(service.run("doctor", "--config=north/node.yaml"))
        yield Sites(service, databases)
        print(service.processes["north"].errors)


def test_a_kept_column_serves_a_built_in_study(sites):
    project = sites.propose("table", schema=SCHEMA, work=["studies", "functions"], max_kept_columns=2)

    def study():
        with sites.open(project) as functions:
            schema = functions.squares()
        return sites.analyst.run(project=project, schema=schema, task="regression", formula="dose ~ square", progress=False)

    found = sites.approving(study).tables["coefficients"]["coefficient"]
    rows = pd.concat(pd.read_csv(sites.service.folder / site / "data.csv") for site in SITES)
    np.testing.assert_allclose(list(found), np.polyfit(rows["age"] ** 2, rows["dose"], 1)[::-1], rtol=1e-9)


def test_a_call_says_that_a_service_is_down_and_later_fills_the_workspace(sites):
    project = sites.propose("omop", dataset="omop", work=["functions"])
    north = sites.databases["north"]

    def study():
        with sites.open(project) as functions:
            north.stop()
            with pytest.raises(demofl.SiteFunctionError, match="north.*data service cannot be reached") as failure:
                functions.call("fetch", {}, returns=0)
            north.start()
            assert "127.0.0.1" not in str(failure.value)
            functions.call("fetch", {}, returns=0)
        with sites.open(project) as functions:
            return functions.call("stored", {}, returns=0)

    assert sites.approving(study) == 21
    assert re.search(f"127.0.0.1:{north.port} does not answer .*start the service", sites.service.processes["north"].errors)


# The node's own trial takes the first answer. The service goes down in the second round, which ends a script, or at the join.
@pytest.mark.parametrize("code, answers", [("training", 2), ("script", 2), ("asking", 1)])
def test_training_waits_for_a_service_that_goes_down_and_says_so(sites, code, answers):
    north = sites.databases["north"]
    north.stop()
    north.start(answers)
    keys = dict(sites=SITES, dataset="omop", rounds=2, evaluate=False, start={"w": np.zeros(1, np.float32)})
    job = sites.analyst.submit(code=sites.service.folder / code, **keys)
    events = sites.service.folder / "s1" / "run" / "jobs" / f"{job.number:04}" / "events.jsonl"

    def study():
        wait_for(lambda: events.exists() and "its data service cannot be reached" in events.read_text(), "north's reason")
        north.start()
        return finish(job)

    assert sites.approving(study).model["w"][0] == pytest.approx(14)
