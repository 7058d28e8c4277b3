"""Jobs that bring their code, on a real service, beside the same script installed by hand."""

from __future__ import annotations

import argparse
import json
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

import numpy as np
from harness.processes import Ports
from harness.service import SITES, Service
from harness.waiting import wait_for

import demofl

PROGRAM = ["dotnet", os.path.abspath(os.environ["DEMOFL"])]
TUTORIAL = Path(__file__).resolve().parents[2] / "docs" / "start" / "tutorial-code.md"
SCRIPT = """
import os, pathlib, time, torch, demofl
torch.manual_seed(int(open(os.environ["DEMOFL_DATA"]).read()))
x, y = torch.randn(64, 1000), torch.randn(64, 1)
torch.manual_seed(0)
model = torch.nn.Sequential(torch.nn.Linear(1000, 1000), torch.nn.Tanh(), torch.nn.Linear(1000, 1))
optimizer = torch.optim.SGD(model.parameters(), 0.01)
loss = lambda: (model(x) - y).square().mean()
evaluate = lambda: {"examples": 64, "loss": loss().item()}
for round in demofl.client.rounds(model, local="2.*", per_rank=False, evaluate=evaluate):
    if round.plan.index == round.plan.config.get("pause"):
        pathlib.Path(os.environ["DEMOFL_STATE"], "paused").touch()
        time.sleep(1)
    if round.plan.index == round.plan.config.get("crash") and not os.path.exists(mark := os.environ["DEMOFL_STATE"] + "/crashed"):
        pathlib.Path(mark).touch()
        os.kill(os.getppid(), 9)
    optimizer.zero_grad()
    loss().backward()
    optimizer.step()
    round.report(64)
"""


def tutorial() -> None:
    Path("bin").mkdir()
    for name, command in {"demofl": " ".join(PROGRAM), "python3": sys.executable}.items():
        Path("bin", name).write_text(f'#!/bin/sh\nexec {command} "$@"\n')
        Path("bin", name).chmod(0o700)
    script = "PATH=$PWD/bin:$PATH\ntrap 'kill $(jobs -p) 2>/dev/null || true; wait' EXIT\n"
    quotes = []
    steps, _ = TUTORIAL.read_text().split("\n## Limits\n")  # the later blocks configure an owner's machine
    for language, text in re.findall(r"^```(\w+)\n(.*?)^```", steps, re.M | re.S):
        if language == "text":
            quotes.append(text)
        else:
            script += text if language == "sh" else f"cat > {text.split()[1]} <<'EOF'\n{text}EOF\n"
    with open("tutorial.log", "w") as log, Ports() as ports:
        subprocess.run(["timeout", "150", "bash", "-ec", script.replace("7070", str(ports.reserve()))], stdout=log, stderr=log, check=True)
    assert all(quote in Path("tutorial.log").read_text() for quote in quotes)
    assert Path("job-2/code/train.py").read_text() == Path("lesions/train.py").read_text()
    subprocess.run(["sha256sum", "--check", "code.sha256"], cwd="job-2", check=True)
    print("the tutorial runs as typed")


class Consortium(Service):
    """Each site offers its data twice: as ``sent`` to a job's code, and as ``installed`` through its own trainer."""

    def open(self) -> None:
        Path("code").mkdir()
        Path("code/train.py").write_text(SCRIPT)
        Path("own.py").write_text("import demofl\ntrainer = demofl.client.Script('code/train.py')")
        self.start_server()
        for seed, site in enumerate(SITES, 1):
            Path(f"{site}.txt").write_text(str(seed))
            trainer = [sys.executable, "-m", "demofl", "own.py", f"--listen=unix:{site}.sock"]
            self.start(f"{site}-trainer", trainer, DEMOFL_DATA=f"{site}.txt")
            self.start_site(site)
        wait_for(lambda: all(Path(f"{site}.sock").exists() for site in SITES), "the trainers")
        first = self.submit("sent", start=None, sample_data="north.txt", rounds=1)
        for site in SITES:
            self.approve(site)
        first.wait(folder="first", progress=False, timeout=80)

    def start_site(self, site: str, *options: str) -> None:
        datasets = [f"--dataset=sent=code:{site}.txt", f"--dataset=installed=trainer:unix:{site}.sock"]
        self.start_node(site, "--threads=1", *datasets, f"--code-python={sys.executable}", *options)

    def submit(self, dataset: str, **keys: Any) -> demofl.RemoteJob:
        usual = {"code": "code" if dataset == "sent" else None, "start": "first/inputs/start.safetensors", "rounds": 6}
        return self.analyst.submit(**{**usual, **keys}, dataset=dataset, parties=3, heartbeat="10s", election_window="50ms")


def result_of(job: demofl.RemoteJob) -> Any:
    return job.wait(folder=f"job-{job.number}", progress=False, timeout=80)


def compare(title: str, job: demofl.RemoteJob, expected: Any) -> None:
    result = result_of(job)
    difference = max(np.abs(result.model[name] - values).max() for name, values in expected.model.items())
    print(f"{title}: the models differ by {difference:.1e}", flush=True)
    assert difference < 1e-6


def results() -> None:
    with Consortium() as sites:
        sites.open()
        installed = sites.submit("installed")
        sent = sites.submit("sent")
        expected = result_of(installed)
        compare("sent", sent, expected)
        continued = result_of(sites.submit("installed", start=f"job-{installed.number}/model.safetensors"))
        compare("continued from its result", sites.submit("sent", start=f"job-{sent.number}/model.safetensors"), continued)
        compare("after a crash", sites.submit("sent", config={"crash": 3}), expected)
        job = sites.submit("sent", config={"pause": 4})
        wait_for(lambda: list(Path("north").glob("**/paused")), "the pause")
        sites.kill("north")
        sites.restart("north")
        compare("with a killed node", job, expected)
        sites.kill("north")
        sites.start_site("north", "--code-launcher=torchrun --standalone --nproc-per-node 2")
        compare("with two ranks", sites.submit("sent"), expected)


def evaluation() -> None:
    """Only the second model has local tensors from training, which the others must not get."""
    with Consortium() as sites:
        sites.open()
        losses = []
        for dataset in ["installed", "sent"]:
            job = sites.submit(dataset, rounds=3)
            result_of(job)
            models = ["first/inputs/start.safetensors", f"job-{job.number}/model.safetensors", "again=first/inputs/start.safetensors"]
            result = result_of(sites.submit(dataset, task="evaluate", models=models, start=None, rounds=None))
            measures = next(table for table in result.json["tables"] if table["name"] == "measures")
            losses.append([float(number) for number in re.findall(r"\d+\.\d+", json.dumps(measures["rows"]))])
            print(f"{dataset}: {losses[-1]}", flush=True)
        assert len(set(losses[0])) > 1
        np.testing.assert_allclose(losses[1], losses[0], rtol=1e-5)


def main() -> None:
    checks = {check.__name__: check for check in (tutorial, results, evaluation)}
    parser = argparse.ArgumentParser(prog="scripts/differential code", description=__doc__)
    parser.add_argument("check", nargs="?", choices=list(checks), help="default: all")
    chosen = parser.parse_args().check
    for name in [chosen] if chosen else checks:
        with tempfile.TemporaryDirectory() as folder:
            os.chdir(folder)
            try:
                checks[name]()
            except BaseException:
                for log in [*Path().glob("*.log"), *Path().glob("*.out"), *Path().glob("*.err")]:
                    print(f"{log}:\n{log.read_text()[-2500:]}")
                raise


if __name__ == "__main__":
    main()
