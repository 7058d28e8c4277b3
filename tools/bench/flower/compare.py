"""Time of a round and peak memory, end to end: the same PyTorch client under DemoFl and under Flower. Linux only.

The setups take turns. A ratio compares the median rounds of one turn, and its quartiles are over the turns.
Run it with a Python that has flwr, torch and psutil. The variable DEMOFL names the program.
The setup "baseline" is an earlier release: DEMOFL_BASELINE names its program, and DEMOFL_BASELINE_PACKAGE its folder src/python.
Without a setup of Flower's, the trainers are plain functions, and flwr is not needed.
Every process listens on loopback only, and Flower's telemetry and update check are off.
"""

import argparse
import contextlib
import json
import os
import pathlib
import shlex
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time

import numpy as np
import psutil

HERE = pathlib.Path(__file__).resolve().parent
PACKAGE = HERE.parents[2] / "src" / "python"
APP = [sys.executable, str(HERE / "bench_app.py")]
FUNCTION_TRAINER = [sys.executable, str(HERE / "bench_model.py")]
PATIENCE_SECONDS = 900
PROJECT = """
[project]
name = "bench"
version = "1.0.0"
[tool.flwr.app]
publisher = "bench"
components = { serverapp = "bench_app:server_app", clientapp = "bench_app:client_app" }
"""


class Processes(contextlib.AbstractContextManager):
    """One setup's processes. Samples their memory and CPU time while it waits, and ends them all on exit."""

    def __init__(self, folder, trainer, **settings):
        self.trainer = trainer
        self.folder = pathlib.Path(folder)
        self.parties = settings["parties"]
        self.rounds = settings["rounds"]
        self.rounds_file = self.folder / "rounds"
        self.peak = np.zeros(2)
        self._started = []
        self._cpu = {}
        self._cpu_samples = []
        self.rounds_file.touch()
        self._environment = {
            **os.environ, "FLWR_TELEMETRY_ENABLED": "0", "FLWR_DISABLE_UPDATE_CHECK": "1", "FLWR_HOME": folder, "OMP_NUM_THREADS": "1",
            "PYTHONPATH": str(PACKAGE), "PATH": os.path.dirname(sys.executable) + os.pathsep + os.environ["PATH"],
            "BENCH_SETTINGS": json.dumps({**settings, "rounds_file": str(self.rounds_file)})}

    def start(self, *command, stdout=None, **environment):
        with open(self.folder / "log", "a") as log:
            self._started.append(subprocess.Popen(
                list(map(str, command)), cwd=self.folder, env={**self._environment, **environment}, stdin=subprocess.DEVNULL,
                stdout=stdout or log, stderr=log, start_new_session=True))
        return self._started[-1]

    def wait_until(self, condition):
        deadline = time.monotonic() + PATIENCE_SECONDS
        while not condition():
            if time.monotonic() > deadline or any(process.poll() for process in self._started):
                raise SystemExit("A process failed or stalled; its output is above.")
            total = np.zeros(2)
            for process in psutil.Process().children(recursive=True):
                with contextlib.suppress(psutil.NoSuchProcess):
                    memory = process.memory_info()
                    total += memory.rss, memory.rss - memory.shared
                    self._cpu[process.pid] = sum(process.cpu_times()[:2])
            self._cpu_samples.append((time.time(), sum(self._cpu.values())))
            self.peak = np.maximum(self.peak, total)
            time.sleep(0.1)

    def cpu_seconds(self, begin, end):
        return np.diff(np.interp([begin, end], *zip(*self._cpu_samples)))[0]

    def flower_rounds(self):
        self.wait_until(lambda: self.rounds_file.read_text().count("\n") > self.rounds)
        times, samples = zip(*map(json.loads, self.rounds_file.read_text().splitlines()))
        if any(before == after for before, after in zip(samples, samples[1:])):
            raise SystemExit("A Flower round did not change the model; its output is above.")
        return times, samples[-1]

    def __exit__(self, kind, *_):
        for process in self._started:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()
        if kind is not None and self._started:
            print((self.folder / "log").read_text()[-4000:], file=sys.stderr)


def free_address():
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return f"127.0.0.1:{probe.getsockname()[1]}"


def is_listening(address):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", int(address.split(":")[1]))) == 0


def command_of(program):
    words = shlex.split(program)
    return ["dotnet", *words] if words[0].endswith(".dll") else words


def demofl(run):
    return secure_rounds(run, command_of(os.environ.get("DEMOFL", "demofl")), str(PACKAGE))


def baseline(run):
    return secure_rounds(run, command_of(os.environ["DEMOFL_BASELINE"]), os.environ["DEMOFL_BASELINE_PACKAGE"])


def secure_rounds(run, program, package):
    """A server, and a node and a trainer for each party, with the default secure aggregation."""
    from demofl import safetensors
    events = []
    sockets = [run.folder / f"{party}.sock" for party in range(run.parties)]
    for party, path in enumerate(sockets):
        run.start(*run.trainer, f"unix:{path}", party, PYTHONPATH=package)
    run.wait_until(lambda: all(path.exists() for path in sockets))
    job = ["model=external", "start=start.safetensors", "evaluate=false", f"parties={run.parties}", f"rounds={run.rounds}"]
    server = run.start(*program, "server", "--port=0", "--folder=run", "--json", *(f"--set={key}" for key in job), stdout=subprocess.PIPE)

    def follow():
        for line in server.stdout:
            events.append({**json.loads(line), "received": time.time()})

    def seen(*kinds):
        return [event for event in events if event["event"] in kinds]

    threading.Thread(target=follow, daemon=True).start()
    run.wait_until(lambda: seen("listening"))
    address = seen("listening")[0]["address"]
    for party, path in enumerate(sockets):
        run.start(*program, "node", "--server", address, "--name", f"party-{party}", "--keys", "keys", "--trainer", f"unix:{path}")
    run.wait_until(lambda: seen("finished"))
    model = safetensors.load(run.folder / seen("finished")[0]["checkpoint"])
    return [event["received"] for event in seen("listening", "round")], model["1"].flat[:100]


def start_server(run):
    """Flower's deprecated runtime, with long-lived clients and no polling. It cannot run SecAgg+."""
    address = free_address()
    run.start(*APP, "server", address)
    run.wait_until(lambda: is_listening(address))
    for party in range(run.parties):
        run.start(*APP, "client", address, party)
    return run.flower_rounds()


def superlink(run):
    """Flower's deployment runtime with its defaults: a SuperLink, and a SuperNode for each party."""
    fleet = free_address()
    control = free_address()
    project = run.folder / "bench"
    project.mkdir()
    shutil.copy(HERE / "bench_app.py", project)
    shutil.copy(HERE / "bench_model.py", project)
    (project / "pyproject.toml").write_text(PROJECT)
    (run.folder / "config.toml").write_text(f'[superlink]\ndefault = "bench"\nbench = {{ address = "{control}", insecure = true }}\n')
    run.start(
        "flower-superlink", "--insecure", "--fleet-api-address", fleet, "--control-api-address", control,
        "--serverappio-api-address", free_address())
    run.wait_until(lambda: is_listening(fleet))
    addresses = [free_address() for _ in range(run.parties)]
    for party, address in enumerate(addresses):
        run.start(
            "flower-supernode", "--insecure", "--superlink", fleet, "--clientappio-api-address", address, "--node-config", f"party={party}",
            FLWR_HOME=str(run.folder / f"node-{party}"))
    run.wait_until(lambda: all(map(is_listening, addresses)))
    run.start("flwr", "run", project, "bench")
    return run.flower_rounds()


# With the number of warm-up rounds. A SuperNode starts a process for every message, so it has nothing to warm up.
SETUPS = {
    "demofl": (demofl, 2), "baseline": (baseline, 2), "start-server": (start_server, 2), "superlink": (superlink, 0),
    "secagg-plus": (superlink, 0)}


def measure(name, parameters, arguments, models):
    """One turn of a setup: its median round, its CPU seconds per round, and its peak resident and anonymous MB."""
    setup, warm_ups = SETUPS[name]
    settings = dict(parameters=parameters, parties=arguments.parties, rounds=warm_ups + arguments.rounds)
    trainer = FUNCTION_TRAINER if set(arguments.only) <= {"demofl", "baseline"} else [*APP, "trainer"]
    with tempfile.TemporaryDirectory(prefix="fl-") as folder, Processes(folder, trainer, secagg=name == "secagg-plus", **settings) as run:
        times, sample = setup(run)
    np.testing.assert_allclose(sample, models.setdefault(run.rounds, sample), atol=2e-5, err_msg="the setups' models differ")
    return np.median(np.diff(times)[warm_ups:]), run.cpu_seconds(times[warm_ups], times[-1]) / arguments.rounds, *run.peak / 1e6


def spread(values):
    low, median, high = np.percentile(values, [25, 50, 75])
    return f"{median:.3g} ({low:.3g} to {high:.3g})" if len(values) > 1 else f"{median:.3g}"


def main():
    parser = argparse.ArgumentParser(prog="scripts/bench flower", description=__doc__)
    parser.add_argument("--parameters", type=int, nargs="+", default=[1_000_000, 25_000_000])
    parser.add_argument("--only", nargs="+", choices=SETUPS, default=[name for name in SETUPS if name != "baseline"])
    parser.add_argument("--parties", type=int, default=3)
    parser.add_argument("--rounds", type=int, default=3, help="timed rounds of a turn")
    parser.add_argument("--turns", type=int, default=1, help="runs of each setup")
    arguments = parser.parse_args()
    if min(arguments.parameters) < 1000 or arguments.parties < 3 or arguments.rounds < 1 or arguments.turns < 1:
        parser.error("use at least 1000 parameters, 3 parties, 1 round and 1 turn")
    if "baseline" in arguments.only and not {"DEMOFL_BASELINE", "DEMOFL_BASELINE_PACKAGE"} <= set(os.environ):
        parser.error("the setup baseline needs DEMOFL_BASELINE and DEMOFL_BASELINE_PACKAGE")
    sys.path.insert(0, str(PACKAGE))
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    for parameters in arguments.parameters:
        models = {}
        taken = {name: [] for name in arguments.only}
        for turn in range(arguments.turns):
            for name in arguments.only[::-1 if turn % 2 else 1]:
                taken[name].append(measure(name, parameters, arguments, models))
                print(f"turn {turn + 1}, {name}: {taken[name][-1][0]:.3g} s", file=sys.stderr)
        print("| Parameters | Setup | Round, s (quartiles) | DemoFl's ratio | CPU-s a round | Peak resident, MB | Peak anonymous, MB |")
        print("|---|---|---|---|---|---|---|")
        for name, turns in taken.items():
            seconds, cpu, resident, anonymous = np.transpose(turns)
            ratio = spread(np.transpose(taken["demofl"])[0] / seconds) if name != "demofl" and "demofl" in taken else ""
            print(f"| {parameters:,} | {name} | {spread(seconds)} | {ratio} | {np.median(cpu):.3g} "
                  f"| {max(resident):,.0f} | {max(anonymous):,.0f} |", flush=True)


if __name__ == "__main__":
    main()
