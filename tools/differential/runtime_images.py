"""Images of this machine's Python and the package demofl, for which no registry is needed."""

from __future__ import annotations

import hashlib
import os
import re
import shutil
import subprocess
import sys
import sysconfig
from pathlib import Path
from typing import Sequence

import demofl

PROGRAMS = ["sh", "cat", "mkfifo", "readlink", "sleep", "true"]
_LIST_FILES = """
import sys, pandas, demofl._job_code, demofl._site_functions.runner
print(*(getattr(module, "__file__", None) or "" for module in list(sys.modules.values())), sep="\\n")
print(open("/proc/self/maps").read())
"""

# The defaults need systemd, cgroup v2 and higher limits than a CI machine may have.
_CONTAINERS_CONF = """
[containers]
default_ulimits = ["nofile=1024:1024", "nproc=4096:4096"]
[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "none"
tmp_dir = "{folder}/tmp"
"""
_STORAGE_CONF = """
[storage]
driver = "overlay"
graphroot = "{folder}/graph"
runroot = "{folder}/run"
"""


def write_root(root: Path, programs: Sequence[str] = (), modules: Sequence[str] = ()) -> None:
    """The standard library, the packages that the runners import, any further ones, and the shared libraries of all of them."""
    for name in ["usr/bin", "usr/lib", "usr/lib64", "etc", "tmp", "proc", "sys", "dev", "var/tmp", "run"]:
        (root / name).mkdir(parents=True)
    for name in ["bin", "lib", "lib64"]:
        (root / name).symlink_to(f"usr/{name}")
    for name in ["passwd", "group"]:
        (root / "etc" / name).touch()
    paths = {name: os.path.realpath(shutil.which(name) or name) for name in [*PROGRAMS, *programs]}
    for name, path in {**paths, "python3": os.path.realpath(sys.executable)}.items():
        shutil.copy(path, root / "usr/bin" / name)
    library = sysconfig.get_path("stdlib")
    shutil.copytree(library, f"{root}{library}", ignore=shutil.ignore_patterns("test", "config-*", "sitecustomize.py"))
    used = _output(sys.executable, "-c", "".join(f"import {module}\n" for module in modules) + _LIST_FILES)
    for package in set(re.findall(r"^/\S*-packages/[^/\s]+", used, re.M)):
        _copy(Path(package), root)
        for metadata in Path(package).parent.glob(f"{Path(package).name}-*-info"):
            _copy(metadata, root)
    shutil.copytree(Path(demofl.__file__).parent, f"{root}{library}/demofl")
    _copy(Path("/usr/share/zoneinfo"), root)  # Debian's pandas reads it.
    linked = _output("ldd", sys.executable, *paths.values(), *set(re.findall(r"/\S+\.so\S*$", used, re.M)))
    for path in set(re.findall(r"(?:=> |^\t)(/\S+)", linked, re.M)):
        folder = "usr/lib64" if path.startswith("/lib64/") else "usr/lib"
        shutil.copy(path, root / folder)


def podman_variables(folder: Path) -> dict[str, str]:
    """Gives Podman a store of its own."""
    folder.mkdir()
    (folder / "containers.conf").write_text(_CONTAINERS_CONF.format(folder=folder))
    (folder / "storage.conf").write_text(_STORAGE_CONF.format(folder=folder))
    return {"CONTAINERS_CONF": str(folder / "containers.conf"), "CONTAINERS_STORAGE_CONF": str(folder / "storage.conf")}


def podman_image(root: Path) -> str:
    archive = root.with_suffix(".tar")
    _output("tar", "--create", f"--file={archive}", f"--directory={root}", ".")
    _output("podman", "import", "--quiet", str(archive), "localhost/study")
    archive.unlink()
    return "localhost/study@" + _output("podman", "image", "inspect", "--format={{.Digest}}", "localhost/study").strip()


def apptainer_image(root: Path) -> str:
    image = root.with_suffix(".sif")
    _output("apptainer", "--quiet", "build", "--mksquashfs-args=-noI -noD -noF", str(image), str(root))
    return f"{image}@sha256:{hashlib.sha256(image.read_bytes()).hexdigest()}"


def _copy(source: Path, root: Path) -> None:
    target = Path(f"{root}{source}")
    target.parent.mkdir(parents=True, exist_ok=True)
    if source.is_dir():
        shutil.copytree(source, target, ignore=shutil.ignore_patterns("tests"), ignore_dangling_symlinks=True, dirs_exist_ok=True)
    else:
        shutil.copy(source, target)


def _output(*words: str) -> str:
    return subprocess.run(words, stdout=subprocess.PIPE, text=True, check=True).stdout
