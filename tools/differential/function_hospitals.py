"""Hospitals on a real service that offer a table to site functions, and a method whose calls a scenario can hold and count."""

import json
import os
import pathlib
import sys

import numpy as np
from harness.service import SITES, Service

COLUMNS = ["age", "dose"]
SCHEMA = {"fields": [{"name": name, "type": "number"} for name in ["site", *COLUMNS, "died"]]}
NEWTON = {"score": np.zeros(3), "information": np.zeros((3, 3)), "draw": 0.0}
CODE = '''
import json, pathlib, random, time
import demofl, numpy as np

@demofl.summed(by_site=True)
def newton(table, beta, gates, step):
    site = int(table["site"].iloc[0])
    pathlib.Path(gates, "news").write_text(json.dumps(["began", step, site, None]) + "\\n")
    while pathlib.Path(gates, f"hold-{step}-{site}").exists():
        time.sleep(0.02)
    draw = random.SystemRandom().random()
    pathlib.Path(gates, "news").write_text(json.dumps(["drew", step, site, draw]) + "\\n")
    x = np.c_[np.ones(len(table)), table[["age", "dose"]]]
    p = 1 / (1 + np.exp(-x @ beta))
    return {"score": x.T @ (table["died"] - p).to_numpy(), "information": x.T * (p * (1 - p)) @ x, "draw": draw}

@demofl.summed
def power(table, exponent):
    return float((table["age"] ** exponent).sum())

@demofl.summed(by_site=True)
def noise(table, size):
    return np.random.default_rng(int(table["site"].iloc[0])).uniform(1, 2, size)
'''


def rows_of(site):
    generator = np.random.default_rng(site)
    x = generator.normal(site / 4, 1, (100 + 50 * site, 2))
    died = generator.random(len(x)) < 1 / (1 + np.exp(0.3 - x @ [0.8, -0.5]))
    return np.c_[np.full(len(x), site), x, died]


def fit(sites, steps, gates):
    """Newton's method. Returns the coefficients, and each step's total of the sites' random draws."""
    beta = np.zeros(3)
    draws = []
    for step in range(steps):
        total = sites.call("newton", {"beta": beta, "gates": gates, "step": step}, returns=NEWTON)
        beta = beta + np.linalg.solve(total["information"], total["score"])
        draws.append(total["draw"])
    return beta, draws


class Hospitals(Service):
    """The sandbox shows the folder of the gates: files that hold a call, and a pipe through which the code reports its steps."""

    def __init__(self, names=SITES, servers=1, environment=None):
        super().__init__(environment=environment)
        self.names = names
        self.gates = pathlib.Path("gates").absolute()
        self.servers = ["server"] if servers == 1 else [f"server-{number}" for number in range(servers)]
        self._approved = {}
        self.gates.mkdir()
        os.mkfifo(self.gates / "news")
        self._pipe = self.enter_context(open(os.open(self.gates / "news", os.O_RDWR | os.O_NONBLOCK), "rb", buffering=0))
        self._news = []
        pathlib.Path("code").mkdir()
        pathlib.Path("code/sites.py").write_text(CODE)
        pathlib.Path("schema.json").write_text(json.dumps(SCHEMA))

    def start_servers(self):
        if len(self.servers) == 1:
            self.start_server()
        else:
            self.start_cluster(self.servers)

    def start_nodes(self, *options, links=None):
        for site, name in enumerate(self.names):
            np.savetxt(f"{name}.csv", rows_of(site), delimiter=",", header="site,age,dose,died", comments="", fmt="%.17g")
            own = [f"--data={name}.csv", f"--code-python={sys.executable}", f"--sandbox-folder={self.gates}"]
            self.start_node(name, *own, *options, link=links[name] if links else None)

    def open(self, **keys):
        return self.analyst.open("code", schema="schema.json", sites=self.names, progress=False, **keys)

    def open_approved(self, **keys):
        sites = self.open(**keys)
        self.approve_job()
        return sites

    def approve_job(self):
        for name in self.names:
            self._approved[name] = self.pending_request(name)
            self.approve(name, self._approved[name]["number"])

    def total_power(self, exponent):
        return sum((rows_of(site)[:, 1] ** exponent).sum() for site in range(len(self.names)))

    def hold(self, step, name):
        return self.gates / f"hold-{step}-{self.names.index(name)}"

    def starts(self, step, name):
        return len(self._reported("began", step, name))

    def draws(self, step, name):
        return self._reported("drew", step, name)

    def forget_steps(self):
        self._pipe.read()
        self._news.clear()

    def uploads(self, name):
        """The number of vectors in a site's node log."""
        return sum(log.read_text().count('"vector"') for log in pathlib.Path(name).rglob("*.jsonl"))

    def status(self):
        return self.operate("status")[0]

    def coordinator(self):
        standing = self.status()["servers"]
        return next(server["name"] for server in standing if server["coordinates"]) if standing else self.servers[0]

    def crash(self, name):
        self.kill(name)
        self.restart(name)

    def _reported(self, kind, step, name):
        self._news += map(json.loads, (self._pipe.read() or b"").splitlines())
        return [value for *subject, value in self._news if subject == [kind, step, self.names.index(name)]]
