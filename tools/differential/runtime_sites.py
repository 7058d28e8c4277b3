"""Hospitals on a real service, each of which means something else by the runtime "study"."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Any

import numpy as np
import runtime_images
from function_hospitals import Hospitals, rows_of
from harness.waiting import Violation
from runtime_cluster import start_cluster

TOOLS = ["bwrap", "podman", "runc", "apptainer", "munged", "slurmctld", "slurmd", "srun"]
IDLE_SECONDS = 10
APPTAINER = Path(__file__).resolve().parents[2] / "artifacts" / "apptainer" / "bin"
PATH = f"{os.environ['PATH']}:/usr/sbin:{APPTAINER}"
ATTEMPTS = '''
@demofl.summed(by_site=True)
def reached(table, files, port):
    import os, socket
    with socket.socket() as client:
        return {"files": float(sum(map(os.path.exists, files.split(":")))), "listener": float(client.connect_ex(("127.0.0.1", port)) == 0)}

@demofl.summed(by_site=True)
def surroundings(table, mounted):
    import glob, os
    def read(path):
        try:
            return pathlib.Path(path).read_bytes()
        except OSError:
            return b""
    return {
        "proxy": float(any(b"proxy-password" in read(path) for path in glob.glob("/proc/*/environ"))),
        "mount_readable": float(read(f"{mounted}/weights") == b"1"),
        "mount_writable": float(os.access(mounted, os.W_OK)),
        "shared_memory": float(pathlib.Path("/dev/shm/batch").write_text("1")),
    }
'''


def obstacle() -> str | None:
    if sys.platform != "linux":
        return "needs Linux"
    missing = [tool for tool in TOOLS if not shutil.which(tool, path=PATH)]
    if missing or os.geteuid() != 0:
        return f"needs root and scripts/test-deps --runtimes (missing: {', '.join(missing) or 'root'})"
    return None


def output(*words: str) -> str:
    return subprocess.run(words, stdout=subprocess.PIPE, text=True, check=True).stdout


class RuntimeSites(Hospitals):
    """Each site has the name of its runtime's kind. This changes the process's environment, and restores it."""

    def __init__(self) -> None:
        super().__init__(["bubblewrap", "podman", "apptainer", "slurm"])
        self.callback(os.environ.update, PATH=os.environ["PATH"])
        self._set({"PATH": PATH, "SLURM_CONF": str(self.folder / "slurm/slurm.conf")})
        self._set(runtime_images.podman_variables(self.folder / "engine"))
        self.callback(subprocess.run, ["umount", "--quiet", self.folder / "engine/graph/overlay"], check=False)
        self.callback(output, "podman", "rm", "--all", "--force")
        with open("code/sites.py", "a") as code:
            code.write(ATTEMPTS)
        root = self.folder / "image"
        runtime_images.write_root(root)
        self.runtimes: dict[str, dict[str, Any]] = {
            "bubblewrap": {"python": sys.executable},
            "podman": {"python": "python3", "engine": "podman", "image": runtime_images.podman_image(root)},
            "apptainer": {"python": "python3", "engine": "apptainer", "image": runtime_images.apptainer_image(root)},
        }
        shutil.rmtree(root)
        self._set({"ftp_proxy": "http://node:proxy-password@127.0.0.1:1", "APPTAINER_HOME": str(self.folder)})
        self.mounted = self.gates / "second disk"
        self.mounted.mkdir()
        output("mount", "--types=tmpfs", "tmpfs", str(self.mounted))
        self.callback(output, "umount", "--lazy", str(self.mounted))
        (self.mounted / "weights").write_text("1")
        start_cluster(self)
        (self.folder / "shared").mkdir(exist_ok=True)
        slurm = {"folder": str(self.folder / "shared"), "partition": "study", "time": "1h", "cpus": 1, "idle": f"{IDLE_SECONDS}s"}
        self.runtimes["slurm"] = {**self.runtimes["bubblewrap"], "slurm": slurm}

    def start_all(self) -> None:
        self.start_server()
        for site, name in enumerate(self.names):
            np.savetxt(f"{name}.csv", rows_of(site), delimiter=",", header="site,age,dose,died", comments="", fmt="%.17g")
            common = {"folders": [str(self.gates)], "memory": "700M", "processes": 200, "scratch": "100M"}
            offered = {"study": self.runtimes[name]}
            runtimes = {key: {**runtime, **common} for key, runtime in offered.items()}
            Path(f"{name}.yaml").write_text(json.dumps({"name": name, "keys": name, "data": f"{name}.csv", "runtimes": runtimes}))
            self.start_node(name, f"--config={name}.yaml")

    def open_approved(self, runtime: str = "study", **keys: Any) -> Any:
        return super().open_approved(runtime=runtime, **keys)

    def revoke_job(self) -> None:
        """The first refusals end the job, and with it the requests that the other owners have yet to revoke."""
        for position, name in enumerate(self.names):
            try:
                self.run("approve", str(self._approved[name]["number"]), "--revoke", f"--keys={name}")
            except Violation as refusal:
                if position == 0 or "has changed or ended" not in str(refusal):
                    raise

    def containers(self) -> list[str]:
        return output("podman", "ps", "--all", "--quiet").split()

    def allocations(self) -> list[str]:
        return output("squeue", "--noheader", "--format=%i").split()

    def end_allocation_by_time(self) -> str:
        """Returns the number of the running allocation, which Slurm ends at its next check of time limits."""
        running = output("squeue", "--noheader", "--states=RUNNING", "--format=%i").strip()
        output("scontrol", "update", f"JobId={running}", "EndTime=now+2")
        return running

    def leftovers(self) -> list[str]:
        """The containers, the allocations and their folders, and the processes that have the mounts of these sites' code."""
        found = [*self.containers(), *self.allocations(), *map(str, self.folder.glob("shared/*/*"))]
        for process in Path("/proc").glob("[0-9]*"):
            try:
                if f" {self.gates} " in (process / "mountinfo").read_text():
                    found.append((process / "cmdline").read_text())
            except OSError:
                continue  # It has just ended.
        return found

    def _set(self, variables: dict[str, str]) -> None:
        for name in variables.keys() - os.environ.keys():
            self.callback(os.environ.pop, name)
        os.environ.update(variables)
