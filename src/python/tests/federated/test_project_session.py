"""A first study from R, on the Rotterdam patients at three sites whose kits are as issued. With ``-s`` it prints the owners' requests."""

import json
import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest

from demofl._command.program import command
from harness.processes import FOLLOW, Ports, run
from harness.service import SITES, Service
from harness.waiting import JOB_SECONDS, wait_for

pytestmark = pytest.mark.long

R_PACKAGE = Path(__file__).parents[3] / "r"
SESSION = Path(__file__).with_name("project_session.R")
NEEDS = 'quit(status = !all(c("jsonlite", "processx", "survival") %in% .packages(all.available = TRUE)))'
WRITE_TABLES = """
rows <- split(survival::rotterdam, cut(survival::rotterdam$year, c(0, 1986, 1990, Inf), c("north", "east", "south")))
for (site in names(rows)) write.csv(rows[[site]], file.path(site, "data.csv"), row.names = FALSE)
"""


def issue_kits(folder, port, site_options=()):
    members = {"s1": "server", **dict.fromkeys(SITES, "site"), "ada": "person"}
    office = folder / "office"
    office.mkdir()
    for name, role in members.items():
        (folder / name).mkdir()
        run([*command(), "kit", "request", role, name], folder / name)
        shutil.copy(folder / name / f"{name}.request", office)
    federation = {"name": "spring", "sites": SITES, "people": {"ada": "analyst"}, "servers": {"s1": {"host": "localhost", "port": port}}}
    (office / "federation.yaml").write_text(json.dumps(federation))
    issued = run([*command(), "kit", "issue", "federation.yaml"], office)
    fingerprint = re.search("to confirm: (.*)", issued)[1]
    for name in members:
        shutil.copy(office / "kits" / f"{name}.kit", folder / name)
        options = site_options if name in SITES else ()
        run([*command(), "kit", "install", f"{name}.kit", f"--fingerprint={fingerprint}", *options], folder / name)


class Owner:
    """Approves every request, and keeps it."""

    def __init__(self, service, site):
        self.requests = []
        self._service = service
        self._site = site
        self._config = f"--config={site}/node.yaml"
        self._watch()

    def has_request(self):
        return self._watcher.code is not None

    def decide(self):
        assert self._watcher.code == 0, self._watcher.errors
        for request in self._watcher.events[0]["requests"]:
            if request["state"] == "pending":
                print(self._service.run("approve", str(request["number"]), "--show", self._config))
                self._service.run("approve", str(request["number"]), self._config)
                self.requests.append(request)
        self._watch()

    def _watch(self):
        words = [*command(), "approve", f"--wait={JOB_SECONDS}s", self._config, "--json"]
        self._watcher = self._service.start(f"{self._site}-owner", words)


@pytest.fixture
def r_package(tmp_path, monkeypatch):
    if not shutil.which("Rscript") or subprocess.run(["Rscript", "-e", NEEDS]).returncode != 0:
        pytest.skip("needs R with jsonlite, processx and survival: run scripts/test-deps --r")
    library = tmp_path / "library"
    library.mkdir()
    run(["R", "CMD", "INSTALL", "--no-docs", f"--library={library}", R_PACKAGE], tmp_path)
    monkeypatch.setenv("R_LIBS", str(library), prepend=os.pathsep)


def test_eleven_questions_from_r_equal_the_pooled_rows_and_cost_one_decision(r_package, tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path / "config"))
    monkeypatch.delenv("DEMOFL_PROFILE", raising=False)
    with Ports() as ports, Service(tmp_path) as service:
        issue_kits(tmp_path, ports.reserve())
        run(["Rscript", "-e", WRITE_TABLES], tmp_path)
        service.start("server", [*command(), "server", "--config=s1/server.yaml", *FOLLOW]).await_event("listening")
        for site in SITES:
            service.start(site, [*command(), "node", f"--config={site}/node.yaml", *FOLLOW])
        owners = [Owner(service, site) for site in SITES]

        session = service.start("analyst", ["Rscript", SESSION])
        while session.code is None:
            said = session.errors
            wait_for(lambda: session.code is not None or session.errors != said or any(map(Owner.has_request, owners)), "the session")
            for owner in filter(Owner.has_request, owners):
                owner.decide()

    print(session.errors)
    assert session.code == 0
    assert [[request["kind"] for request in owner.requests] for owner in owners] == [["project"]] * 3
