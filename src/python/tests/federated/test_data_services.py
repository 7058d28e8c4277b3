"""Approved code queries real databases through the sandbox, in rehearsals and on a service."""

from __future__ import annotations

import contextlib
import datetime
import importlib.util
import json
import os
import re
import shutil
import socket
import subprocess
import sys
from pathlib import Path

import numpy as np
import pytest
import runtime_images
import runtime_sites
from databases import EXAMPLE, PROGRAMS, TLS_NAME, certify, example_module, mariadb

import demofl
from demofl._command.program import command
from harness.service import SITES, Service, finish
from harness.waiting import JOB_SECONDS, wait_for

HAS_TOOLS = all(shutil.which(tool, path=PROGRAMS) for tool in ["bwrap", "socat", "openssl", "Rscript", "mariadbd"])
pytestmark = [
    pytest.mark.long,
    pytest.mark.skipif(
        not (HAS_TOOLS and importlib.util.find_spec("psycopg2")), reason="needs Linux and scripts/test-deps --python --databases"),
]

PERSONS = {"north": 300, "east": 200, "south": 100}
CONNECT = """
import glob, os, socket
import psycopg2
import demofl

def query(service, text):
    connection = psycopg2.connect(
        host=service.host, port=service.port, dbname=service.database, user=service.user, password=service.password,
        sslmode="verify-full", sslrootcert=service.ca_file)
    with connection.cursor() as cursor:
        cursor.execute(text)
        return cursor.fetchone()[0]
"""
FUNCTIONS = CONNECT + """
@demofl.summed(table=demofl.one_of("person"))
def count(service, table):
    is_encrypted = query(service, "SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()")
    return {"rows": query(service, f"SELECT count(*) FROM {table}"), "tls": int(is_encrypted)}

@demofl.summed(ports=demofl.numbers())
def reached(service, ports):
    def answers(host, port):
        with socket.socket() as client:
            return client.connect_ex((host, int(port))) == 0
    shown = glob.glob(os.environ["SITE_FOLDER"] + "/*")
    others = sum(answers(host, port) for host in [service.host, "127.0.0.1"] for port in ports)
    return {
        "own": answers(service.host, service.port), "others": others,
        "files": len(shown), "notes": sum(path.endswith("notes.txt") for path in shown)}

@demofl.summed(loudly=demofl.one_of(1))
def fail(service, loudly):
    print("printed", service.password, repr(service))
    raise RuntimeError(f"raised {service.password}")
"""
TRAINER = CONNECT + """
class Counting:
    def describe(self, job):
        return None

    def save_start(self, path):
        import numpy
        from demofl import safetensors
        safetensors.save(path, {"w": numpy.zeros(1)})

    def train(self, parameters, plan):
        assert "DEMOFL_DATA" not in os.environ
        return demofl.Update({"w": parameters["w"] + query(demofl.data_service(), "SELECT count(*) FROM person") / 100}, 10, 0, 0, 10)

trainer = Counting()
"""
IN_R = """
library(DBI)

total <- summed(function(service) {
  options <- tempfile()
  writeLines(c("[study]", paste0("ssl-ca=", service$ca_file), "ssl-verify-server-cert=1"), options)
  connection <- dbConnect(
    RMySQL::MySQL(), host = service$host, port = service$port, dbname = service$database, user = service$user,
    password = service$password, default.file = options, groups = "study"
  )
  on.exit(dbDisconnect(connection))
  as.list(dbGetQuery(connection, "SELECT count(*) AS n, sum(dose) AS dose FROM visit"))
})
"""


@pytest.fixture(autouse=True)
def code(tmp_path, monkeypatch, real_program):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("DEMOFL_PYTHON", sys.executable)
    for folder, name, text in [("functions", "sites.py", FUNCTIONS), ("training", "trainer.py", TRAINER), ("r", "sites.R", IN_R)]:
        Path(folder).mkdir()
        Path(folder, name).write_text(text)


@pytest.fixture(scope="module")
def tls(tmp_path_factory):
    return certify(tmp_path_factory.mktemp("tls"))


@pytest.fixture(scope="module")
def owners(tmp_path_factory, tls):
    """The folder with each site's service file and password."""
    folder = tmp_path_factory.mktemp("owners")
    with example_module().Warehouse({"ssl_cert_file": tls[0], "ssl_key_file": tls[1]}, ssl="on") as warehouse:
        for site, persons in PERSONS.items():
            with warehouse.add_site(site, 5 * persons, 0, folder).open("a") as file:
                file.write(f"ca-file: {tls[0]}\ntls-name: {TLS_NAME}\n")
        (folder / "notes.txt").touch()
        yield folder


@pytest.fixture
def listeners():
    """Two further listeners on this host, to which nothing may connect."""
    with socket.create_server(("127.0.0.1", 0)) as plain, socket.create_server(("127.0.0.1", 0)) as other_service:
        yield [listener.getsockname()[1] for listener in (plain, other_service)]
        for listener in (plain, other_service):
            listener.setblocking(False)
            with pytest.raises(BlockingIOError):
                listener.accept()


def datasets_in(folder):
    return {site: f"service:{folder / site}.yaml" for site in SITES}


def variant(owners, site, change):
    """A changed copy of a site's service file."""
    text = (owners / f"{site}.yaml").read_text().replace("password-file: ", f"password-file: {owners}/")
    Path(f"{site}.yaml").write_text(change(text))
    return f"service:{Path(site).absolute()}.yaml"


def approve(service, site):
    """Approves the next request, and returns the kinds of its sections and its text."""
    request = service.pending_request(site)
    kinds = [section["kind"] for section in request["sections"]]
    return kinds, " ".join(service.approve(site, request["number"]).split())


def command_lines():
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            yield (process / "cmdline").read_bytes()


def files_in(*folders):
    for path in (path for folder in folders for path in Path(folder).rglob("*")):
        with contextlib.suppress(OSError):
            if path.is_file():
                yield path, path.read_bytes()


@pytest.mark.parametrize("options", [[], ["--service"]], ids=["rehearsed", "service"])
def test_the_cohort_study_equals_glm_on_the_pooled_rows(options, monkeypatch):
    if command()[0] == "dotnet":
        monkeypatch.setenv("DEMOFL", command()[-1])
    shutil.copytree(EXAMPLE, "example", ignore=shutil.ignore_patterns("results"))
    ended = subprocess.run(["example/run", *options], capture_output=True, text=True)
    assert ended.returncode == 0, ended.stdout + ended.stderr
    assert float(re.search(r"by at most (\S+)\.", ended.stdout)[1]) <= 1e-6
    assert Path("example/results/ratios.png").exists()


def test_code_reaches_only_its_own_service_and_no_record_has_the_password(owners, listeners, tmp_path):
    passwords = [(owners / f"{site}.password").read_text() for site in SITES]
    (owners / "other.password").touch(mode=0o600)
    (owners / "other.password").write_text("of the other service")
    (owners / "other.yaml").write_text(f"host: 127.0.0.1\nport: {listeners[1]}\npassword-file: other.password\n")
    by_variable = variant(owners, "east", lambda text: re.sub("password-file.*", "password-variable: SECRET", text))
    datasets = {**datasets_in(owners), "east": by_variable}
    temporary = tmp_path / "tmp"
    temporary.mkdir()
    with Service(environment={**os.environ, "SECRET": passwords[1], "TMPDIR": str(temporary)}) as service:
        service.start_server()
        for site in SITES:
            offers = [f"--dataset=omop={datasets[site]}", f"--dataset=other=service:{owners}/other.yaml"]
            # North shows the folder that has the credentials, and must hide its own four files in it.
            shown = [f"--sandbox-folder={owners}"] if site == "north" else []
            service.start_node(site, *offers, *shown, f"--code-python={sys.executable}", f"--code-env=SITE_FOLDER={owners}")
        with service.analyst.open("functions", sites=SITES, dataset="omop", progress=False) as sites:
            requests = [approve(service, site) for site in SITES]
            assert sites.call("count", {"table": "person"}, returns={"rows": 0, "tls": 0}) == {"rows": 600, "tls": 3}
            found = sites.call("reached", {"ports": np.array(listeners)}, returns={"own": 0, "others": 0, "files": 0, "notes": 0})
            assert found == {"own": 3, "others": 0, "files": len(list(owners.iterdir())) - 4, "notes": 1}
            assert [path for path in temporary.rglob("*") if path.suffix == ".sock"] == []
            with pytest.raises(demofl.SiteFunctionError) as failure:
                sites.call("fail", {"loudly": 1}, returns=0)
            records = [*command_lines(), *(content for _, content in files_in(tmp_path))]
        Path("doctor.yaml").write_text(json.dumps({"server": service.address, "data": datasets["south"], "code-python": sys.executable}))
        checked = service.run("doctor", "--config=doctor.yaml")
        assert "answers at 127.0.0.1" in checked and "runs a function in a sandbox" in checked
        failures = [content.decode() for path, content in files_in(tmp_path) if path.name.startswith("fail")]

    records += [content for _, content in files_in(tmp_path)] + [str((requests, failure.value)).encode()]
    assert [password for password in passwords if any(password.encode() in record for record in records)] == []
    assert failures and all("raised [password]" in text for text in failures)
    assert [kinds for kinds, _ in requests] == [["job", "code"]] * 3
    for _, text in requests:
        assert "cannot count persons, withhold columns or notice changed data" in text
        assert "The account's rights are the limit" in text and "read-only account" in text


def test_a_certificate_for_another_name_is_refused(owners, capfd):
    datasets = {**datasets_in(owners), "east": variant(owners, "east", lambda text: text.replace(TLS_NAME, "other.invalid"))}
    with demofl.open(datasets, "functions", sample=datasets["south"], progress=False) as sites:
        with pytest.raises(demofl.SiteFunctionError, match="east"):
            sites.count(table="person")
    assert 'does not match host name "other.invalid"' in "".join(capfd.readouterr())


def test_training_code_is_rehearsed_on_services(owners):
    result = demofl.run(datasets_in(owners), code="training", rounds=2, progress=False, election_window="0ms", heartbeat="9s")
    assert demofl.safetensors.load(result.model_path)["w"] == pytest.approx([4])


def test_each_job_of_a_project_asks_unless_the_owner_has_waived_that(owners):
    with Service() as service:
        service.start_server()
        for site in SITES:
            waiver = "" if site == "north" else "ask-each-job: false\n"
            service.start_node(site, f"--data={variant(owners, site, lambda text: text + waiver)}", f"--code-python={sys.executable}")
        ends = datetime.date.today() + datetime.timedelta(days=30)
        project = service.analyst.propose(name="omop", purpose="Counts", sites=SITES, ends=ends, work=["functions", "training"])
        texts = [approve(service, site)[1] for site in SITES]
        assert ["Each job on this service waits for you" in text for text in texts] == [True, False, False]
        project.wait(timeout=JOB_SECONDS, progress=False)

        with service.analyst.open("functions", project=project, progress=False) as sites:
            assert [approve(service, site)[0] for site in SITES] == [["job", "code"], ["code"], ["code"]]
            assert sites.call("count", {"table": "person"}, returns={"rows": 0, "tls": 0})["rows"] == 600

        job = service.analyst.submit(code="training", project=project, rounds=1, sample_data=datasets_in(owners)["south"], heartbeat="9s")
        requests = [approve(service, site) for site in SITES]
        assert [kinds for kinds, _ in requests] == [["job", "code"], ["code"], ["code"]]
        assert "read-only account" in requests[0][1]
        assert demofl.safetensors.load(finish(job).model_path)["w"] == pytest.approx([2])

        job = service.analyst.submit(code="training", sites=SITES, rounds=1, sample_data=datasets_in(owners)["south"], heartbeat="9s")
        assert [approve(service, site)[0] for site in SITES] == [["job"]] * 3
        finish(job)

        service.kill("north")
        other = variant(owners, "north", lambda text: text.replace("database: ", "database: other_"))
        service.start_node("north", f"--data={other}", f"--code-python={sys.executable}")
        service.analyst.submit(code="training", project=project, rounds=1, sample_data=datasets_in(owners)["south"])
        kinds, text = approve(service, "north")
        assert kinds == ["project"] and "database other_" in text


def test_code_in_r_reaches_mariadb_with_a_verified_name(tls, tmp_path, capfd):
    port = example_module().free_port()
    statements = ["CREATE USER reader@'127.0.0.1' IDENTIFIED BY 'it''s $a \"secret\"'"]
    Path("password").touch(mode=0o600)
    Path("password").write_text("it's $a \"secret\"\n")
    for site, rows in PERSONS.items():
        statements += [f"CREATE DATABASE {site}", f"CREATE TABLE {site}.visit AS SELECT seq * 0.5e0 AS dose FROM {site}.seq_1_to_{rows}"]
        statements += [f"GRANT SELECT ON {site}.* TO reader@'127.0.0.1'"]
        keys = {"host": "127.0.0.1", "port": port, "database": site, "user": "reader", "password-file": "password", "ca-file": str(tls[0])}
        Path(f"{site}.yaml").write_text(json.dumps({**keys, "tls-name": TLS_NAME}))
        Path("misnamed.yaml").write_text(json.dumps({**keys, "tls-name": "other.invalid"}))
    with mariadb(tmp_path, port, tls, statements):
        with demofl.open(datasets_in(Path()), "r", sample="service:south.yaml", progress=False) as sites:
            assert sites.total() == {"n": 600, "dose": sum(rows * (rows + 1) / 4 for rows in PERSONS.values())}
        with demofl.open(datasets_in(Path()), "r", sample="service:misnamed.yaml", progress=False) as sites:
            with pytest.raises(demofl.Error, match="(?i)TLS|SSL"):
                sites.total()


@pytest.mark.skipif(runtime_sites.obstacle() is not None, reason=runtime_sites.obstacle() or "")
def test_code_in_images_reaches_only_its_own_service(owners, listeners, tmp_path, monkeypatch):
    for name, value in {"PATH": runtime_sites.PATH, **runtime_images.podman_variables(tmp_path / "engine")}.items():
        monkeypatch.setenv(name, value)
    root = tmp_path / "image"
    runtime_images.write_root(root, programs=["socat"], modules=["psycopg2"])
    runtimes = {
        "north": {"python": "python3", "engine": "podman", "image": runtime_images.podman_image(root)},
        "east": {"python": "python3", "engine": "apptainer", "image": runtime_images.apptainer_image(root)},
        "south": {"python": sys.executable}}
    (root / "usr/bin/socat").unlink()
    without_socat = {**runtimes["east"], "image": runtime_images.apptainer_image(root.rename("bare").absolute())}
    with Service() as service:
        service.callback(subprocess.run, ["umount", "--quiet", tmp_path / "engine/graph/overlay"], check=False)
        service.start_server()
        for site, runtime in runtimes.items():
            options = [f"--runtimes=default.{key}={value}" for key, value in {**runtime, "env": f"SITE_FOLDER={owners}"}.items()]
            options += [f"--runtimes=bare.{key}={value}" for key, value in without_socat.items()]
            service.start_node(site, f"--data={datasets_in(owners)[site]}", *options)
        with service.analyst.open("functions", sites=SITES, progress=False) as sites:
            for site in SITES:
                approve(service, site)
            assert sites.call("count", {"table": "person"}, returns={"rows": 0, "tls": 0}) == {"rows": 600, "tls": 3}
            found = sites.call("reached", {"ports": np.array(listeners)}, returns={"own": 0, "others": 0, "files": 0, "notes": 0})
            assert found == {"own": 3, "others": 0, "files": 0, "notes": 0}
            password = (owners / "north.password").read_bytes()
            stored = files_in("north", "engine/run", "engine/graph/overlay-containers")
            assert [path for path, content in stored if password in content] == []

        with service.analyst.open("functions", sites=SITES, runtime="bare", progress=False):
            wait_for(lambda: "needs the program socat" in service.processes["north"].errors, "the refusal")
            assert "pending" not in service.run("approve", "--keys=north", "--json")
