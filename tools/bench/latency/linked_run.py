"""One job of a server and its sites, each site behind its own link."""

import asyncio
import contextlib
import json
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import time

import numpy as np

import linked_roles

PACKAGE = pathlib.Path(__file__).resolve().parents[3] / "src" / "python"
ROLES = [sys.executable, linked_roles.__file__]
TRIAL_SITES = ["north", "east", "south"]
PATIENCE_SECONDS = 60
BURST_GAP_SECONDS = 0.015
PING_BYTES = 45


class LinkedRun:
    """The setup is "secure", "plain", "baseline" or "flower". A site whose link is None connects directly.

    The program and the folder of its Python package default to the setup's.
    """

    def __init__(self, setup, links, after_round=lambda run: None, program=None, package=None):
        self.setup = setup
        self.links = links
        self.commits = []
        self.events = []
        self._after_round = after_round
        self._started = []
        self._folder = tempfile.TemporaryDirectory(prefix="link-", ignore_cleanup_errors=True)
        self._log = pathlib.Path(self._folder.name, "log")
        if program is None:
            program = os.environ["DEMOFL_BASELINE"] if setup == "baseline" else os.environ.get("DEMOFL", "demofl")
        if package is None:
            package = os.environ.get("DEMOFL_BASELINE_PACKAGE", PACKAGE) if setup == "baseline" else PACKAGE
        self._program = ["dotnet", program] if program.endswith(".dll") else [program]
        self._environment = {
            **os.environ, "DEMOFL": program, "PYTHONPATH": str(package), "OMP_NUM_THREADS": "1", "TMPDIR": self._folder.name,
            "FLWR_TELEMETRY_ENABLED": "0", "FLWR_DISABLE_UPDATE_CHECK": "1", "FLWR_HOME": self._folder.name}

    def train(self, parameters, rounds, *settings):
        """The job has one round more, so that its end affects no measured round."""
        from demofl import safetensors
        if self.setup == "flower":
            role = "flower_site"
            server = [*ROLES, "flower_server", len(self.links), parameters, rounds + 1]
        else:
            role = "demofl_site"
            safetensors.save(f"{self._folder.name}/start.safetensors", {"w": linked_roles.start_model(parameters)})
            server = self._server("model=external", "start=start.safetensors", "evaluate=false", f"rounds={rounds + 1}", *settings)
        asyncio.run(self._run(server, lambda site, port: [*ROLES, role, port, site, parameters], rounds))
        return self

    def analyse_trial(self, task, *settings):
        """Runs a task on the README's synthetic trial, and returns the seconds from its first round's opening to its last commit."""
        for command in "data example trial", "data describe trial/north.csv --target died --out schema.json":
            self._call(command)
        pathlib.Path(self._folder.name, "policy.yaml").write_text("level: audited\n")

        def node(site, port):
            name = TRIAL_SITES[site]
            return [*self._program, "node", f"--server=http://127.0.0.1:{port}", f"--name={name}", f"--keys=keys-{name}",
                    f"--data=trial/{name}.csv", f"--allow={task}", "--policy=policy.yaml"]

        asyncio.run(self._run(self._server(f"task={task}", "schema=schema.json", *settings), node, rounds=None))
        return self.commits[-1] - self.seen("keysReady")[0]["received"]

    def leads(self, site):
        identity = json.loads(self._call(f"keys show keys-{site}/site-{site}.key --json"))["id"]
        return identity.startswith(tuple(self.seen("leadersSeated")[-1]["leaders"]))

    def seen(self, kind):
        return [event for event in self.events if event["event"] == kind]

    def seconds(self):
        """The time of each round after the first."""
        return np.diff(self.commits)

    def busiest_uploads(self):
        """For each round after the first, the bytes of the site that sent most."""
        rounds = zip(self.commits, self.commits[1:])
        return np.array([max(sum(length for _, length in link.up.between(*times)) for link in self.links) for times in rounds])

    def timeline(self):
        """The bursts of bytes that arrived over the first site's link in the last round, without pings and window updates."""
        begin, end = self.commits[-2:]
        bursts = []
        for name, direction in ("up", self.links[0].up), ("down", self.links[0].down):
            times, lengths = np.transpose(direction.between(begin, end))
            gaps = np.flatnonzero(np.diff(times) - lengths[1:] / direction.rate > BURST_GAP_SECONDS) + 1
            for burst, sizes in zip(np.split(times - begin, gaps), np.split(lengths, gaps)):
                if sizes.max() > PING_BYTES:
                    bursts.append(f"{burst[0]:7.3f} to {burst[-1]:.3f} s {name:>4} {sizes.sum():12,.0f} bytes")
        title = f"{self.setup}, {len(self.links)} sites, rounds of {self.seconds().round(2).tolist()} s; the last:"
        return "\n".join([title, *sorted(bursts), f"{end - begin:7.3f} s commit"])

    def _call(self, command):
        return subprocess.check_output([*self._program, *command.split()], cwd=self._folder.name, stderr=subprocess.PIPE)

    def _server(self, *settings):
        job = [*settings, f"parties={len(self.links)}", *(["layout=plain"] if self.setup == "plain" else [])]
        return [*self._program, "server", "--port=0", "--folder=run", "--json", *(f"--set={key}" for key in job)]

    async def _start(self, command, stdout=None):
        with self._log.open("a") as log:
            self._started.append(await asyncio.create_subprocess_exec(
                *map(str, command), cwd=self._folder.name, env=self._environment, stdin=subprocess.DEVNULL, stdout=stdout or log,
                stderr=log, start_new_session=True, limit=1 << 24))
        return self._started[-1]

    async def _run(self, server, site_command, rounds):
        try:
            await self._follow(await self._start(server, subprocess.PIPE), site_command, rounds)
        except (EOFError, asyncio.TimeoutError):
            raise RuntimeError(f"{self.setup} did not finish: {self.events[-2:]}\n{self._log.read_text()[-2000:]}") from None
        finally:
            for process in self._started:
                with contextlib.suppress(ProcessLookupError):
                    os.killpg(process.pid, signal.SIGKILL)
                await process.wait()
            for link in filter(None, self.links):
                link.close()
            self._folder.cleanup()
        if os.environ.get("DEMOFL_TIMELINE"):
            print(self.timeline(), file=sys.stderr)

    async def _follow(self, server, site_command, rounds):
        while len(self.commits) != rounds and not any(event["succeeded"] for event in self.seen("finished")):
            line = await asyncio.wait_for(server.stdout.readuntil(), PATIENCE_SECONDS)
            event = {**json.loads(line), "received": time.monotonic()}
            self.events.append(event)
            if event["event"] == "listening":
                port = int(event["address"].rstrip("/").rpartition(":")[2])
                for site, link in enumerate(self.links):
                    await self._start(site_command(site, await link.open(port) if link else port))
            elif event["event"] == "round":
                self.commits.append(event["received"])
                self._after_round(self)
