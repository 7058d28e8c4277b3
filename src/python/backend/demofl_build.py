"""The build backend of the package (PEP 517, and PEP 660 for editable installs). `scripts/publish --wheel` runs it as a script.

A wheel includes the program, as a script that pip installs on the PATH, if the C# source and the .NET SDK are present.
"""

from __future__ import annotations

import base64
import hashlib
import io
import os
import platform
import re
import shutil
import stat
import subprocess
import sys
import tarfile
import tempfile
import uuid
import zipfile
from pathlib import Path
from typing import Optional

if sys.version_info >= (3, 11):
    import tomllib
else:
    import tomli as tomllib

SOURCE = Path(__file__).resolve().parent.parent
ROOT = SOURCE.parent.parent
COMMAND_PROJECT = ROOT / "src" / "Apps" / "DemoFl.Cli"
PROJECT = tomllib.loads((SOURCE / "pyproject.toml").read_text(encoding="utf-8"))["project"]
STEM = f"{PROJECT['name']}-{PROJECT['version']}"
INFO = f"{STEM}.dist-info"
SCRIPTS = f"{STEM}.data/scripts/"
NOTICES = "THIRD-PARTY-NOTICES.txt"
PYTHON_ONLY = "DEMOFL_PYTHON_ONLY"
PLATFORM_TAGS = {
    "linux-x64": "manylinux_2_28_x86_64",
    "linux-arm64": "manylinux_2_28_aarch64",
    "osx-arm64": "macosx_14_0_arm64",
    "win-x64": "win_amd64",
}


def build_wheel(wheel_directory: str, config_settings: object = None, metadata_directory: object = None) -> str:
    if reason := _reason_to_omit_program():
        print(f"Packing only the Python part of demofl, because {reason}.")
        return _pack(Path(wheel_directory), "any", _package_files()).name
    print("Building the program demofl, which takes a few minutes.", flush=True)
    # DemoFl.Cli.csproj says what a source install leaves out. A warning of a newer SDK must not stop it.
    options = ["-p:SourceInstall=true", "-p:Features=run-nullable-analysis=never", "-p:TreatWarningsAsErrors=false"]
    with tempfile.TemporaryDirectory(prefix="demofl-") as folder:
        try:
            # A line for each project: `pip -v` shows them, and they turn pip's spinner otherwise.
            program = _publish(_native_runtime(), Path(folder), *options, "-v:minimal")
        except subprocess.CalledProcessError:
            sys.exit(f"Building the program demofl failed; see the errors above. To install only the Python part, set {PYTHON_ONLY}=1.")
        return _pack_with_program(Path(wheel_directory), _native_runtime(), program).name


def build_editable(wheel_directory: str, config_settings: object = None, metadata_directory: object = None) -> str:
    """Builds no program: the package uses the clone's, which follows the source."""
    return _pack(Path(wheel_directory), "any", {"demofl.pth": os.fsencode(SOURCE) + b"\n"}).name


def prepare_metadata_for_build_wheel(metadata_directory: str, config_settings: object = None) -> str:
    """Lets pip resolve the dependencies before the long build."""
    folder = Path(metadata_directory, INFO)
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "METADATA").write_bytes(_metadata())
    return INFO


def build_sdist(sdist_directory: str, config_settings: object = None) -> str:
    """Packs the source of the Python part."""
    build_files = {name: (SOURCE / name).read_bytes() for name in ("pyproject.toml", PROJECT["readme"], "backend/demofl_build.py")}
    path = Path(sdist_directory, f"{STEM}.tar.gz")
    with tarfile.open(path, "w:gz") as archive:
        for name, content in {**_package_files(), **build_files, **_license(""), "PKG-INFO": _metadata()}.items():
            entry = tarfile.TarInfo(f"{STEM}/{name}")
            entry.size = len(content)
            archive.addfile(entry, io.BytesIO(content))
    return path.name


def _native_runtime() -> str:
    """This machine's .NET runtime identifier."""
    system = {"win32": "win", "cygwin": "win", "msys": "win", "darwin": "osx"}.get(sys.platform, sys.platform)
    if system == "linux" and platform.libc_ver()[0] != "glibc":
        system = "linux-musl"
    machine = platform.machine().lower()
    return f"{system}-" + {"x86_64": "x64", "amd64": "x64", "aarch64": "arm64"}.get(machine, machine)


def _reason_to_omit_program() -> Optional[str]:
    if os.environ.get(PYTHON_ONLY, "") not in ("", "0"):
        return f"{PYTHON_ONLY} is set"
    if not COMMAND_PROJECT.is_dir():
        return "the program's source is missing"
    if _native_runtime() not in PLATFORM_TAGS:
        return f"there is no single file for {_native_runtime()}"
    # `dotnet --version` fails unless an installed SDK satisfies global.json.
    dotnet = shutil.which("dotnet")
    if dotnet is None or subprocess.run([dotnet, "--version"], cwd=ROOT, capture_output=True).returncode != 0:
        return "the .NET 11 SDK is not on the PATH"
    return None


def _tuning() -> dict[str, str]:
    """The variables that scripts/lib/compiling exports."""
    exports = re.findall(r"^export (.*)", (ROOT / "scripts" / "lib" / "compiling").read_text(encoding="utf-8"), re.MULTILINE)
    return dict(assignment.split("=", 1) for line in exports for assignment in line.split())


def _tuned_build(*arguments: str) -> None:
    """As scripts/lib/tuned-build. No process outlives it, to keep the tuning, pip's folder or the output's pipe."""
    dotnet = shutil.which("dotnet") or "dotnet"
    options = [f"-p:SharedCompilationId=demofl-{uuid.uuid4().hex}", "-nodeReuse:false"]
    environment = {"DOTNET_NOLOGO": "1", "DOTNET_CLI_TELEMETRY_OPTOUT": "1", **os.environ, **_tuning()}

    def run(*words: str, check: bool) -> None:
        subprocess.run([dotnet, *words, *options], cwd=ROOT, env=environment, stdin=subprocess.DEVNULL, stdout=sys.stderr, check=check)

    try:
        run(*arguments, check=True)
    finally:
        run("msbuild", str(ROOT / "scripts" / "lib" / "stop-compiler.proj"), "-v:quiet", check=False)


def _publish(runtime: str, folder: Path, *options: str) -> Path:
    """Builds the single file into an absolute folder, and returns its path."""
    _tuned_build(
        "publish", str(COMMAND_PROJECT), "-c", "Release", "-o", str(folder), f"-p:SingleFileRuntime={runtime}", "-p:RunAnalyzers=false",
        "-clp:NoSummary", *options)
    return folder / ("demofl.exe" if runtime == "win-x64" else "demofl")


def _package_files() -> dict[str, bytes]:
    paths = sorted([*SOURCE.glob("demofl/**/*.py"), SOURCE / "demofl" / "py.typed"])
    return {path.relative_to(SOURCE).as_posix(): path.read_bytes() for path in paths}


def _license(prefix: str) -> dict[str, bytes]:
    """The licence is at the top of the repository or of a source distribution. A copy of this folder alone has none."""
    path = (ROOT if COMMAND_PROJECT.is_dir() else SOURCE) / "LICENSE"
    return {f"{prefix}LICENSE": path.read_bytes()} if path.is_file() else {}


def _metadata() -> bytes:
    lines = [
        "Metadata-Version: 2.1", f"Name: {PROJECT['name']}", f"Version: {PROJECT['version']}", f"Summary: {PROJECT['description']}",
        f"License: {PROJECT['license']['text']}", f"Requires-Python: {PROJECT['requires-python']}",
        "Description-Content-Type: text/markdown", *(f"Requires-Dist: {needed}" for needed in PROJECT["dependencies"])]
    for extra, packages in PROJECT["optional-dependencies"].items():
        lines += [f"Provides-Extra: {extra}", *(f'Requires-Dist: {needed}; extra == "{extra}"' for needed in packages)]
    return "\n".join([*lines, "", (SOURCE / PROJECT["readme"]).read_text(encoding="utf-8")]).encode()


def _record(name: str, content: bytes) -> str:
    return f"{name},sha256={base64.urlsafe_b64encode(hashlib.sha256(content).digest()).decode().rstrip('=')},{len(content)}\n"


def _pack_with_program(folder: Path, runtime: str, program: Path) -> Path:
    built = {SCRIPTS + program.name: program.read_bytes(), f"{INFO}/{NOTICES}": program.with_name(NOTICES).read_bytes()}
    return _pack(folder, PLATFORM_TAGS[runtime], {**_package_files(), **built})


def _pack(folder: Path, platform_tag: str, contents: dict[str, bytes]) -> Path:
    tag = f"py3-none-{platform_tag}"
    is_pure = "true" if platform_tag == "any" else "false"
    files = {
        **contents,
        **_license(f"{INFO}/"),
        f"{INFO}/METADATA": _metadata(),
        f"{INFO}/WHEEL": f"Wheel-Version: 1.0\nGenerator: demofl\nRoot-Is-Purelib: {is_pure}\nTag: {tag}\n".encode(),
    }
    files[f"{INFO}/RECORD"] = "".join([*(_record(*file) for file in files.items()), f"{INFO}/RECORD,,\n"]).encode()
    folder.mkdir(parents=True, exist_ok=True)
    path = folder / f"{STEM}-{tag}.whl"
    with zipfile.ZipFile(path, "w") as wheel:
        for name, content in files.items():
            entry = zipfile.ZipInfo(name)
            entry.create_system = 3  # Unix, so that the mode counts
            entry.external_attr = (stat.S_IFREG | (0o755 if name.startswith(SCRIPTS) else 0o644)) << 16
            wheel.writestr(entry, content, zipfile.ZIP_DEFLATED)
    return path


def _release(runtime: str, out: Path) -> Path:
    """Builds OUT/RUNTIME/demofl, and replaces that runtime's wheel in OUT/wheels."""
    shutil.rmtree(out / runtime, ignore_errors=True)
    try:
        program = _publish(runtime, out / runtime, "-v:quiet")
    except subprocess.CalledProcessError:
        sys.exit(1)
    for earlier in out.glob(f"wheels/{PROJECT['name']}-*-{PLATFORM_TAGS[runtime]}.whl"):
        earlier.unlink()
    return _pack_with_program(out / "wheels", runtime, program)


if __name__ == "__main__":
    # With RUNTIME and OUT, builds a wheel and prints its path. Without arguments, prints this machine's runtime.
    print(_release(sys.argv[1], Path(sys.argv[2]).resolve()) if sys.argv[1:] else _native_runtime())
