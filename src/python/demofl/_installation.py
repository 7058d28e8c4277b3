"""Prints this interpreter's folders for a sandbox, its versions, and the requirements in the arguments that it does not meet."""

from __future__ import annotations

import importlib.machinery
import importlib.metadata
import importlib.util
import json
import operator
import os
import re
import site
import sys
from typing import Any, Dict, List, Mapping, Optional

from ._protocol import VERSION

_COMPARISONS = {"==": operator.eq, "!=": operator.ne, "<": operator.lt, "<=": operator.le, ">": operator.gt, ">=": operator.ge}


def satisfies(version: str, bounds: str) -> bool:
    """Compares only the release numbers, so that 2.6.0+cpu counts as 2.6."""
    own = _release(version)
    for sign, bound in re.findall(r"([<>=!~]+) *([\d.]+)", bounds):
        wanted = _release(bound)
        left = own + [0] * len(wanted)
        right = wanted + [0] * len(own)
        if sign == "~=" and left[:len(wanted) - 1] != wanted[:-1]:
            return False
        if not _COMPARISONS.get(sign, operator.ge)(left, right):
            return False
    return True


def _release(version: str) -> List[int]:
    return [int(number) for number in re.split(r"[^\d.]", version)[0].split(".") if number]


def _is_met(requirement: str, folders: List[str]) -> bool:
    name = re.split(r"[ <>=!~]", requirement)[0]
    found = next(iter(importlib.metadata.distributions(name=name, path=folders)), None)
    # A node asks for pandas on its own behalf, and must not refuse one that a .pth file provides. The search imports nothing.
    if requirement == "pandas" and found is None:
        return importlib.util.find_spec(name) is not None
    return requirement == "demofl" or (found is not None and satisfies(found.version, requirement[len(name):]))


def _versions(names: List[str], folders: List[str]) -> Dict[str, str]:
    """Of the interpreter, and of the installed packages that have one of these names or provide a module of that name."""
    versions = {"Python": ".".join(map(str, sys.version_info[:3]))}
    for name in names:
        found = next(iter(importlib.metadata.distributions(name=name, path=folders)), None) or _provider_of(name, folders)
        if found is not None and name != "demofl":
            metadata = found.metadata
            versions[metadata["Name"]] = metadata["Version"]
    return versions


def _provider_of(module: str, folders: List[str]) -> Optional[importlib.metadata.Distribution]:
    """The package of a module with another name, such as sklearn. The search is slow, so it is made only for an installed module."""
    if importlib.machinery.PathFinder.find_spec(module, folders) is None:
        return None
    for package in importlib.metadata.distributions(path=folders):
        is_listed = module in (package.read_text("top_level.txt") or "").split()
        if is_listed or re.search(rf"^{re.escape(module)}(/__init__)?\.py,", package.read_text("RECORD") or "", re.MULTILINE):
            return package
    return None


def describe(requirements: List[str]) -> Dict[str, Any]:
    """Leaves out the rest of ``sys.path``, which may have the owner's working folders."""
    package = os.path.dirname(os.path.abspath(__file__))
    own = [site.getusersitepackages()] if site.ENABLE_USER_SITE else []
    sites = [*own, *site.getsitepackages()]
    search = own if os.path.dirname(package) in sites else [os.path.dirname(package), *own]
    # A virtual environment may share its folder with the owner's other files.
    parts = [os.path.join(sys.prefix, part) for part in ("bin", "lib", "lib64", "pyvenv.cfg")]
    needed = [*parts, sys.base_prefix, sys.executable, package, *sites]
    return {
        "protocol": str(VERSION),
        "executable": sys.executable,
        "folders": sorted({form for path in needed if os.path.exists(path) for form in (path, os.path.realpath(path))} - {"/"}),
        "searchPath": search,
        "missing": [index for index, requirement in enumerate(requirements) if not _is_met(requirement, sites)],
        "versions": _versions(os.environ.get("DEMOFL_USED_PACKAGES", "").split(), sites),
    }


def main(arguments: List[str]) -> None:
    """Training code is reached through a Unix socket. Site functions, for which the first argument is --functions, need none."""
    if arguments[:1] == ["--functions"]:
        arguments = arguments[1:]
    elif sys.platform == "win32":
        sys.exit("Python lacks Unix sockets on Windows; use WSL")
    print(json.dumps(describe(arguments)))


def require_stated_version(environment: Mapping[str, str]) -> None:
    """A node that states its protocol version compares it with this package's."""
    if "DEMOFL_PROTOCOL" not in environment:
        sys.exit(f"The protocol versions differ: this package speaks version {VERSION}, and the node states none. Upgrade the node")


if __name__ == "__main__":
    require_stated_version(os.environ)
    main(sys.argv[1:])
