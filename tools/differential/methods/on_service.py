"""A method on a service with a node for each site. Each owner reads the job's request and approves it."""

from __future__ import annotations

import os
import subprocess
import sys
import time
from pathlib import Path
from typing import List

from catalogue import Method
from harness.service import Service


def open_service(folder: Path) -> Service:
    return Service(folder, environment=_environment_in(folder))


def start_members(service: Service, method: Method, driver: List[str]) -> None:
    service.start_server()
    for site in method.sites:
        if method.is_csharp:
            service.start(site, [*driver, "site", site, f"data/{site}.csv", service.address])
            continue
        data = f"data/{site}.csv" if (service.folder / "schema.json").exists() else f"code:data/{site}"
        interpreter = "--code-rscript=Rscript" if method.site_code.endswith(".R") else f"--code-python={sys.executable}"
        service.start_node(site, f"--data={data}", interpreter, keys=f"keys/{site}")
    service.run("profile", "set", "analyst", f"--server={service.address}", f"--token-file={service.token_file}")


def drive(service: Service, method: Method, driver: List[str]) -> float:
    """The driver's seconds, which include the owners' approvals."""
    arguments = [service.address, str(service.token_file)] if method.is_csharp else ["analyst"]
    began = time.monotonic()
    # Unlike the service's members, the driver prints to the terminal.
    process = service.enter_context(subprocess.Popen([*driver, *arguments], cwd=service.folder, env=_environment_in(service.folder)))
    service.callback(process.terminate)
    for site in method.sites:
        request = service.approve(f"keys/{site}")
        (service.folder / f"{site}-request-1.txt").write_text(request)
    if process.wait() != 0:
        raise subprocess.CalledProcessError(process.returncode, process.args)
    return time.monotonic() - began


def _environment_in(folder: Path) -> dict[str, str]:
    """The analyst's profile must not reach the user's own."""
    return {**os.environ, "XDG_CONFIG_HOME": str(folder / "config")}
