"""A server and a node for each site, as separate processes with default settings. Each owner reads the job's request and approves it."""

from __future__ import annotations

import contextlib
import json
import os
import subprocess
import sys
import time
from pathlib import Path
from typing import Any, List

from catalogue import Method

_PATIENCE = f"{os.environ.get('DEMOFL_PATIENCE', 120)}s"


class Service(contextlib.ExitStack):
    def __init__(self, method: Method, folder: Path, driver: List[str]) -> None:
        super().__init__()
        program = os.path.abspath(os.environ["DEMOFL"])
        self.server_folder = folder / "server"
        self._program = ["dotnet", program] if program.endswith(".dll") else [program]
        self._method = method
        self._folder = folder
        self._driver = driver
        self._address = ""
        # The analyst's profile must not reach the user's own.
        self._environment = {**os.environ, "XDG_CONFIG_HOME": str(folder / "config")}

    def start(self) -> None:
        server = self._start("server", [*self._program, "server", "--service", "--port=0", f"--folder={self.server_folder}", "--json"])
        with open(self._folder / "server.log") as log:
            line = ""
            while not ('"listening"' in line and line.endswith("\n")):
                if server.poll() is not None:
                    raise subprocess.CalledProcessError(server.returncode, server.args)
                line = ("" if line.endswith("\n") else line) + log.readline()
                time.sleep(0.02)
        self._address = json.loads(line)["address"]
        for site in self._method.sites:
            self._start(site, self._node(site))
        self._ask("profile", "set", "analyst", f"--server={self._address}", f"--token-file={self._token_file}")

    def drive(self) -> float:
        """The driver's seconds, which include the owners' approvals."""
        arguments = [self._address, str(self._token_file)] if self._method.is_csharp else ["analyst"]
        began = time.monotonic()
        driver = self._run([*self._driver, *arguments])
        # The code that comes with a job has a request of its own, before the job's.
        for number in ["1"] if self._method.is_csharp else ["1", "2"]:
            for site in self._method.sites:
                request = self._ask("approve", number, "--show", f"--wait={_PATIENCE}", f"--keys=keys/{site}")
                (self._folder / f"{site}-request-{number}.txt").write_text(request)
                self._ask("approve", number, f"--keys=keys/{site}")
        if driver.wait() != 0:
            raise subprocess.CalledProcessError(driver.returncode, driver.args)
        return time.monotonic() - began

    @property
    def _token_file(self) -> Path:
        return self.server_folder / "admin.token"

    def _node(self, site: str) -> List[str]:
        if self._method.is_csharp:
            return [*self._driver, "site", site, f"data/{site}.csv", self._address]
        data = f"data/{site}.csv" if (self._folder / "schema.json").exists() else f"code:data/{site}"
        interpreter = "--code-rscript=Rscript" if self._method.site_code.endswith(".R") else f"--code-python={sys.executable}"
        identity = [f"--name={site}", f"--keys=keys/{site}"]
        return [*self._program, "node", f"--server={self._address}", *identity, "--stay", f"--data={data}", interpreter]

    def _start(self, name: str, command: List[str]) -> subprocess.Popen:
        with open(self._folder / f"{name}.log", "w") as log:
            return self._run(command, stdout=log, stderr=log)

    def _run(self, command: List[str], **streams: Any) -> subprocess.Popen:
        process = self.enter_context(subprocess.Popen(command, cwd=self._folder, env=self._environment, **streams))
        self.callback(process.terminate)
        return process

    def _ask(self, *arguments: str) -> str:
        return subprocess.check_output([*self._program, *arguments], cwd=self._folder, env=self._environment, text=True)
