"""Packs the Python package and a published program into a platform wheel: make_wheel.py RUNTIME PROGRAM FOLDER.

For `scripts/publish --wheel`. Needs only Python 3.11. The program is one of the wheel's scripts, which pip installs on the PATH.
"""

import base64
import hashlib
import stat
import sys
import tomllib
import zipfile
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parent.parent
SOURCE = ROOT / "src" / "python"
PLATFORMS = {
    "linux-x64": "manylinux_2_28_x86_64",
    "linux-arm64": "manylinux_2_28_aarch64",
    "osx-arm64": "macosx_14_0_arm64",
    "win-x64": "win_amd64",
}


def metadata(project: dict[str, Any]) -> str:
    lines = [
        "Metadata-Version: 2.1", f"Name: {project['name']}", f"Version: {project['version']}", f"Summary: {project['description']}",
        f"License: {project['license']['text']}", f"Requires-Python: {project['requires-python']}",
        "Description-Content-Type: text/markdown", *(f"Requires-Dist: {needed}" for needed in project["dependencies"])]
    for extra, packages in project["optional-dependencies"].items():
        lines += [f"Provides-Extra: {extra}", *(f'Requires-Dist: {needed}; extra == "{extra}"' for needed in packages)]
    return "\n".join([*lines, "", (SOURCE / project["readme"]).read_text(encoding="utf-8")])


def record(name: str, content: bytes) -> str:
    return f"{name},sha256={base64.urlsafe_b64encode(hashlib.sha256(content).digest()).decode().rstrip('=')},{len(content)}\n"


def make(runtime: str, program: Path, folder: Path) -> Path:
    project = tomllib.loads((SOURCE / "pyproject.toml").read_text(encoding="utf-8"))["project"]
    stem, tag = f"{project['name']}-{project['version']}", f"py3-none-{PLATFORMS[runtime]}"
    info, script = f"{stem}.dist-info", f"{stem}.data/scripts/{program.name}"
    sources = sorted([*SOURCE.glob("demofl/**/*.py"), SOURCE / "demofl" / "py.typed"])
    files = {
        **{path.relative_to(SOURCE).as_posix(): path.read_bytes() for path in sources},
        script: program.read_bytes(),
        f"{info}/LICENSE": (ROOT / "LICENSE").read_bytes(),
        f"{info}/METADATA": metadata(project).encode(),
        f"{info}/WHEEL": f"Wheel-Version: 1.0\nGenerator: demofl\nRoot-Is-Purelib: false\nTag: {tag}\n".encode(),
    }
    files[f"{info}/RECORD"] = "".join([*(record(*file) for file in files.items()), f"{info}/RECORD,,\n"]).encode()
    folder.mkdir(parents=True, exist_ok=True)
    for earlier in folder.glob(f"{project['name']}-*-{tag}.whl"):
        earlier.unlink()
    path = folder / f"{stem}-{tag}.whl"
    with zipfile.ZipFile(path, "w") as wheel:
        for name, content in files.items():
            entry = zipfile.ZipInfo(name)
            entry.create_system = 3  # Unix, so that the mode counts
            entry.external_attr = (stat.S_IFREG | (0o755 if name == script else 0o644)) << 16
            wheel.writestr(entry, content, zipfile.ZIP_DEFLATED)
    return path


if __name__ == "__main__":
    print(make(sys.argv[1], Path(sys.argv[2]), Path(sys.argv[3])))
