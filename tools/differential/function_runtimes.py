"""Site functions and training code in each kind of runtime: their results, their isolation and their faults."""

from __future__ import annotations

import json
import math
import os
import socket
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, Callable

import numpy as np
from function_hospitals import NEWTON, fit
from harness.service import finish
from harness.waiting import JOB_SECONDS, wait_for
from runtime_sites import IDLE_SECONDS, RuntimeSites, output

import demofl
from demofl._command.program import command

TRAINER = '''
import os, pathlib, time, demofl
mean = float(demofl.table()["age"].mean())
class trainer:
    def describe(self, job): return {"w": (400_000,)}
    def train(self, parameters, plan):
        mark = pathlib.Path(os.environ["DEMOFL_STATE"], "rounds", str(plan.index))
        mark.parent.mkdir(exist_ok=True)
        mark.write_text("done")
        while os.path.exists(f"{plan.config['gates']}/hold-round-{plan.index}"):
            time.sleep(0.02)
        return demofl.Update({"w": parameters["w"] + mean * len(list(mark.parent.iterdir()))}, 1, 0, 0, 1)
'''
LARGE = 1_200_000
GATHER_SECONDS = 30


def results(sites: RuntimeSites) -> None:
    tables = {name: f"{name}.csv" for name in sites.names}
    with demofl.open(tables, "code", schema="schema.json", runtime="study", progress=False, max_numbers=2 * LARGE,
                     options={"sandbox_folder": str(sites.gates)}) as rehearsal:
        expected, _ = fit(rehearsal, 3, str(sites.gates))
        noise = rehearsal.call("noise", {"size": LARGE}, returns=np.zeros(LARGE))

    with sites.open_approved(max_numbers=2 * LARGE) as job, socket.create_server(("127.0.0.1", 0)) as listener:
        assert np.array_equal(fit(job, 3, str(sites.gates))[0], expected)
        assert np.array_equal(job.call("noise", {"size": LARGE}, returns=np.zeros(LARGE)), noise)
        secrets = [sites.folder / path for name in sites.names for path in [f"{name}/{name}.key", f"{name}.csv"]]
        assert all(path.exists() for path in secrets)
        arguments = {"files": ":".join(map(str, [*secrets, sites.gates])), "port": listener.getsockname()[1]}
        reached = job.call("reached", arguments, returns={"files": 0.0, "listener": 0.0})
        assert reached == {"files": len(sites.names), "listener": 0}, f"each site may see only the gates, but the total is {reached}"
        count = len(sites.names)
        wanted = {"proxy": 0.0, "mount_readable": float(count), "mount_writable": 0.0, "shared_memory": float(count)}
        found = job.call("surroundings", {"mounted": str(sites.mounted)}, returns=wanted)
        assert found == wanted, found
    wait_for(lambda: not sites.leftovers(), "the end of the code")


def training(sites: RuntimeSites) -> None:
    Path("training").mkdir()
    Path("training/trainer.py").write_text(TRAINER)
    keys = dict(code="training", schema="schema.json", runtime="study", start={"w": np.zeros(400_000)}, rounds=3)
    keys.update(config={"gates": str(sites.gates)}, on_party_lost="wait")
    expected = demofl.run([f"{name}.csv" for name in sites.names], progress=False, folder="rehearsal", **keys).model["w"]
    hold = sites.gates / "hold-round-3"
    hold.touch()
    job = sites.analyst.submit(sites=sites.names, **keys)
    sites.approve_job()

    # The next allocation needs the state of the first two rounds.
    wait_for(lambda: list(Path("bubblewrap").glob("job-code/*/jobs/*/*/state/rounds/3")), "the last round")
    ended = sites.end_allocation_by_time()
    wait_for(lambda: ended not in sites.allocations(), "the time limit")
    hold.unlink()
    np.testing.assert_allclose(finish(job).model["w"], expected, rtol=1e-6)
    assert "the time limit of its cluster ended the round" in str(list(job.events(JOB_SECONDS)))
    for name in sites.names:
        assert len(list(Path(name).glob("job-code/*/jobs/*/*/state/rounds/*"))) == 3, f"{name} lacks its trainer's state"
    wait_for(lambda: not sites.leftovers(), "the end of the code")


def faults(sites: RuntimeSites) -> None:
    """Each fault hits one site in the middle of a call. The limit on calls leaves no room for a second charge."""
    def kill_node(name: str) -> None:
        sites.kill(name)
        sites.restart(name)

    injected: list[tuple[str, Callable[[str], Any]]] = [(name, kill_node) for name in sites.names[1:]]
    injected.append(("podman", lambda _: output("podman", "rm", "--force", *sites.containers())))
    injected.append(("slurm", lambda _: output("scancel", *sites.allocations())))
    sites.forget_steps()
    with sites.open_approved(max_calls=len(injected) + 1) as job, ThreadPoolExecutor() as pool:
        def call(step: int) -> Any:
            return job.call("newton", {"beta": np.zeros(3), "gates": str(sites.gates), "step": step}, returns=NEWTON)

        for step, (name, inject) in enumerate(injected):
            sites.hold(step, name).touch()
            total = pool.submit(call, step)
            wait_for(lambda: all(sites.draws(step, other) for other in sites.names if other != name), "the other sites")
            wait_for(lambda: sites.starts(step, name), f"{name} to begin")
            inject(name)
            wait_for(lambda: sites.starts(step, name) > 1, f"{name} to begin again")
            sites.hold(step, name).unlink()
            drawn = total.result(JOB_SECONDS)["draw"]
            assert drawn == math.fsum(sites.draws(step, other)[-1] for other in sites.names), f"step {step} has another total"
            assert len(sites.draws(step, name)) == 1, f"the first process of {name} has gone on"

        step = len(injected)
        for name in sites.names:
            sites.hold(step, name).touch()
        total = pool.submit(call, step)
        wait_for(lambda: all(sites.starts(step, name) for name in sites.names), "the last call")
        sites.revoke_job()
        assert "withdrawn" in str(total.exception(JOB_SECONDS))
        wait_for(lambda: not sites.leftovers(), "the end of the code")


def leftovers(sites: RuntimeSites) -> None:
    """A container that no longer follows its input is removed at the node's start, and one of another node stays."""
    with sites.open_approved() as job:
        job.call("power", {"exponent": 1}, returns=0.0)
        label = output("podman", "ps", '--format={{index .Labels "demofl.node"}}').strip()
    wait_for(lambda: not sites.leftovers(), "the end of the code")
    start = ["podman", "run", "--detach", "--network=none", "--stop-timeout=0"]
    sleep = [sites.runtimes["podman"]["image"], "sleep", "900"]
    output(*start, f"--label=demofl.node={label}", *sleep)
    other = output(*start, "--label=demofl.node=other", *sleep)[:12]
    sites.crash("podman")
    wait_for(lambda: sites.containers() == [other], "the removal of the leftover")
    output("podman", "rm", "--force", other)


def queue(sites: RuntimeSites) -> None:
    """A wait in the queue outlasts the job's deadlines, also after an idle job has given its allocation back."""
    def waiting() -> str:
        return str(next(listed for listed in sites.operate("job", "list") if listed["number"] == job.job).get("waiting"))

    deadline = f"{IDLE_SECONDS}s"
    deadlines = {"call_deadline": deadline, "party_deadline": deadline, "gather_deadline": f"{GATHER_SECONDS}s"}
    with sites.open_approved(max_calls=3, **deadlines) as job, ThreadPoolExecutor() as pool:
        # The gather-deadline counts only until the first call is answered.
        # Slurm queues a job for a partition that is down, and refuses one for a drained or inactive partition.
        for exponent, seconds, state in ((1, GATHER_SECONDS, "DOWN"), (2, 1.5 * IDLE_SECONDS, "DRAIN"), (3, 0, "INACTIVE")):
            wait_for(lambda: not sites.allocations(), "the idle job to give its allocation back")
            output("scontrol", "update", "PartitionName=study", f"State={state}")
            try:
                total = pool.submit(job.call, "power", {"exponent": exponent}, returns=0.0)
                wait_for(lambda: "waits in its cluster's queue" in waiting(), "the analyst to read of the queue")
                overdue = time.monotonic() + seconds
                wait_for(lambda: time.monotonic() > overdue or total.done(), "the deadlines to pass")
                assert not total.done(), total.exception()
            finally:
                output("scontrol", "update", "PartitionName=study", "State=UP")
            assert math.isclose(total.result(JOB_SECONDS), sites.total_power(exponent))


def killed_in_queue(sites: RuntimeSites) -> None:
    with sites.open_approved(max_calls=1) as job, ThreadPoolExecutor() as pool:
        output("scontrol", "update", "PartitionName=study", "State=DOWN")
        try:
            wait_for(lambda: not sites.allocations(), "the end of earlier jobs")
            total = pool.submit(job.call, "power", {"exponent": 2}, returns=0.0)
            wait_for(sites.allocations, "a place in the queue")
            sites.kill("slurm")
            wait_for(lambda: not sites.allocations(), "the end of that place")
        finally:
            output("scontrol", "update", "PartitionName=study", "State=UP")
        sites.restart("slurm")
        assert math.isclose(total.result(JOB_SECONDS), sites.total_power(2))


def time_limit(sites: RuntimeSites) -> None:
    """A call gets one whole allocation after the rest of an earlier one, and then fails for the time."""
    sites.forget_steps()
    with sites.open_approved() as job, ThreadPoolExecutor() as pool:
        job.call("power", {"exponent": 1}, returns=0.0)
        arguments = {"beta": np.zeros(3), "gates": str(sites.gates), "step": 100}
        sites.hold(100, "slurm").touch()
        total = pool.submit(job.call, "newton", arguments, returns=NEWTON)
        for allocation in (1, 2):
            wait_for(lambda: sites.starts(100, "slurm") == allocation, "the call to begin")
            sites.end_allocation_by_time()
        failure = str(total.exception(JOB_SECONDS))
        assert "time limit of the site's cluster" in failure and sites.starts(100, "slurm") == 2, failure
        sites.hold(100, "slurm").unlink()
        job.call("newton", arguments, returns=NEWTON)
    wait_for(lambda: not sites.leftovers(), "the end of the code")


def groups(sites: RuntimeSites) -> None:
    """Without capabilities, root's container reads another user's folder only through a group. Here that is a part of the data."""
    group = 54321
    data = Path("scans").absolute()
    folder = data / "patient-7"
    folder.mkdir(0o750, parents=True)
    os.chown(folder, group, group)
    for name in ["podman", "apptainer"]:
        config = json.loads(Path(f"{name}.yaml").read_text())
        config["data"] = f"code:{data}"
        Path("group.yaml").write_text(json.dumps(config))
        for members, words in (([], f"cannot read all of {data};"), ([group], "runs a function in")):
            checked = subprocess.run([*command(), "doctor", "--config=group.yaml"], capture_output=True, text=True, extra_groups=members)
            assert words in " ".join(checked.stdout.split()), checked.stdout + checked.stderr


def doctor(sites: RuntimeSites) -> None:
    both = json.loads(Path("apptainer.yaml").read_text())
    both["runtimes"]["study"]["slurm"] = sites.runtimes["slurm"]["slurm"]
    Path("both.yaml").write_text(json.dumps(both))
    for name in [*sites.names, "both"]:
        checked = subprocess.run([*command(), "doctor", f"--config={name}.yaml"], capture_output=True, text=True)
        assert "runs a function in" in checked.stdout and "cannot enforce" not in checked.stderr, checked.stdout + checked.stderr
