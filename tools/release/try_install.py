"""Installs DemoFl outside the checkout as a user does, and trains there. It runs on Linux, macOS and Windows."""

import argparse
import hashlib
import importlib.util
import os
import re
import shutil
import socket
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from pathlib import Path
from xml.sax.saxutils import quoteattr

from release_checks import Refusal, version_of

CHECKOUT = Path(__file__).resolve().parents[2]
CHECKSUMS = "SHA256SUMS"
PATIENCE_SECONDS = 1800
"""An install from source builds the program."""

AROUND_README = """
import shutil, sys, torch
torch.manual_seed(1)
exec(open("readme.py").read())
assert not shutil.which("dotnet") and demofl.__file__.startswith(sys.prefix) and shutil.which("demofl").startswith(sys.prefix)
fresh = torch.randn(2000, 2)
accuracy = (model(fresh).argmax(dim=1) == (fresh.norm(dim=1) > 1.2)).float().mean()
assert accuracy > 0.9, accuracy
"""

FEDERATION = """
name: trial
servers: {{hub: {{host: {host}, port: {port}}}}}
sites: [north, east, south]
people: {{ada: analyst}}
"""
SITES = ["north", "east", "south"]
ROLES = {"hub": "server", **dict.fromkeys(SITES, "site"), "ada": "person"}

TABLE_JOB = """
schema: schema.json
model: linear
parties: 3
rounds: 2
"""

Command = Sequence[str | Path]


def run(command: Command, folder: Path, environment: Mapping[str, str] | None = None, expected: str = "") -> None:
    words = [str(word) for word in command]
    # A file, because build servers outlive a build and would keep a pipe open.
    with tempfile.TemporaryFile("w+", encoding="utf-8", errors="replace") as log:
        try:
            ended = subprocess.run(
                words, cwd=folder, env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log, timeout=PATIENCE_SECONDS)
        except (subprocess.TimeoutExpired, OSError) as failure:
            raise Refusal(f"`{' '.join(words)}` did not run to its end: {failure}") from failure
        log.seek(0)
        output = log.read()
    if ended.returncode != 0:
        raise Refusal(f"`{' '.join(words)}` ended with the exit code {ended.returncode}:\n{output}")
    if expected not in output:
        raise Refusal(f"`{' '.join(words)}` did not print `{expected}`:\n{output}")


@contextmanager
def trial(title: str) -> Iterator[Path]:
    """An empty folder."""
    with tempfile.TemporaryDirectory(prefix="demofl-", ignore_cleanup_errors=True) as folder:
        yield Path(folder).resolve()
    print(f"ok: {title}", flush=True)


def first_example(page: str, language: str) -> str:
    return re.findall(rf"^```{language}\n(.*?)^```", (CHECKOUT / page).read_text(encoding="utf-8"), re.MULTILINE | re.DOTALL)[0]


def sha256_of(path: Path) -> str:
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


def native_runtime() -> str:
    backend = CHECKOUT / "src" / "python" / "backend" / "demofl_build.py"
    return subprocess.run([sys.executable, backend], stdout=subprocess.PIPE, text=True, check=True).stdout.strip()


def require_python_packages() -> None:
    missing = [name for name in ("pip", "torch", "grpc", "numpy") if importlib.util.find_spec(name) is None]
    if missing:
        raise Refusal(
            f"{sys.executable} lacks {', '.join(missing)}, which the README's example needs. "
            "Run scripts/test-deps --python, or name another interpreter in PYTHON.")


def verify_checksums(release: Path) -> None:
    if not (release / CHECKSUMS).is_file():
        raise Refusal(f"{release} has no {CHECKSUMS}. Give the folder that scripts/release has made.")
    for line in (release / CHECKSUMS).read_text(encoding="utf-8").splitlines():
        digest, name = line.split("  ", 1)
        if not (release / name).is_file() or sha256_of(release / name) != digest:
            raise Refusal(f"{name} is missing or differs from {CHECKSUMS}. Copy the release again.")


def try_program(program: Command, folder: Path, environment: Mapping[str, str] | None = None) -> None:
    run([*program, "--version"], folder, environment, expected=f"{version_of(CHECKOUT)}+")
    run([*program, "run", "--set", "parties=3", "--set", "rounds=1"], folder, environment, expected="1 round committed")


def install_kits(program: Command, folder: Path, host: str, port: int) -> dict[str, str]:
    """Gives each participant a folder with its installed kit. Returns the environment that has the analyst's profile."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith("DEMOFL")}
    environment["XDG_CONFIG_HOME"] = str(folder / "config")
    for name, role in ROLES.items():
        run([*program, "kit", "request", role, name, "--folder", name], folder, environment)
        shutil.copy(folder / name / f"{name}.request", folder)
    (folder / "federation.yaml").write_text(FEDERATION.format(host=host, port=port), encoding="utf-8")
    run([*program, "kit", "issue", "federation.yaml", "--no-publish"], folder, environment)
    for name in ROLES:
        run([*program, "kit", "install", f"kits/{name}.kit", "--folder", name], folder, environment)
    return environment


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return int(listener.getsockname()[1])


@contextmanager
def running(command: Command, folder: Path, environment: Mapping[str, str]) -> Iterator[None]:
    """Kills the process at the end, as a crash would. A refusal gets its output."""
    words = [str(word) for word in command]
    with tempfile.TemporaryFile("w+", encoding="utf-8", errors="replace") as log:
        with subprocess.Popen(words, cwd=folder, env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log) as process:
            try:
                yield
            except Refusal as refusal:
                log.seek(0)
                raise Refusal(f"{refusal}\n`{' '.join(words)}` printed:\n{log.read()}") from refusal
            finally:
                process.kill()


def try_federation(program: Command, folder: Path) -> None:
    """Trains on the sites' tables over TLS, kills the server and the nodes, and trains again from the folders that they leave."""
    environment = install_kits(program, folder, "127.0.0.1", free_port())

    def demofl(*arguments: str, expected: str = "") -> None:
        run([*program, *arguments], folder, environment, expected)

    demofl("data", "example", "trial")
    for site in SITES:
        shutil.copy(folder / "trial" / f"{site}.csv", folder / site / "data.csv")
    demofl("data", "describe", "north/data.csv", "--target", "died", "--out", "schema.json")
    (folder / "job.yaml").write_text(TABLE_JOB, encoding="utf-8")

    for job in ("1", "2"):
        with ExitStack() as processes:
            processes.enter_context(running([*program, "server", "--config", "hub/server.yaml"], folder, environment))
            for site in SITES:
                node = [*program, "node", "--config", f"{site}/node.yaml", "--train-unasked"]
                processes.enter_context(running(node, folder, environment))
            demofl("job", "submit", "job.yaml", "--wait", "--wait-for-server", "2m")
            # A server that had lost its folder would number the second job 1 again.
            demofl("job", "download", job, "--out", f"model{job}")
        demofl("model", "evaluate", f"model{job}/model.safetensors", "--data", "north/data.csv", expected="accuracy")


def unpack(release: Path, platform: str, folder: Path) -> Path:
    name = f"demofl-{version_of(CHECKOUT)}-{platform}"
    archives = list(release.glob(f"programs/{name}.*"))
    if not archives:
        raise Refusal(f"{release} has no program {name}. Check out the release's commit, and build it for this platform.")
    shutil.unpack_archive(archives[0], folder)
    return folder / name


def try_pip(*requirement: str) -> None:
    """Installs into a virtual environment, and runs the README's example without .NET on the PATH."""
    with trial(f"pip install {' '.join(requirement)}") as folder:
        run([sys.executable, "-m", "venv", "--system-site-packages", "--without-pip", "venv"], folder)
        commands = folder / "venv" / ("Scripts" if os.name == "nt" else "bin")
        environment = {name: value for name, value in os.environ.items() if not name.startswith(("DEMOFL", "PYTHONPATH"))}
        run([commands / "python", "-m", "pip", "install", "--no-cache-dir", *requirement], folder, environment)

        environment.update(PATH=str(commands), OMP_NUM_THREADS="1")
        (folder / "readme.py").write_text(first_example("README.md", "python"), encoding="utf-8")
        (folder / "example.py").write_text(AROUND_README, encoding="utf-8")
        run([commands / "demofl", "--version"], folder, environment, expected=f"{version_of(CHECKOUT)}+")
        run([commands / "python", "example.py"], folder, environment)


def try_nuget(packages: Path) -> None:
    """Installs the tool, and runs the first program of the C# guide."""
    with trial("the .NET tool and DemoFl.Sdk") as folder:
        # Packages of this version must not stay in the user's cache, where they would hide those of a later build.
        shared_cache = os.environ.get("NUGET_PACKAGES") or str(Path.home() / ".nuget" / "packages")
        environment = {**os.environ, "NUGET_PACKAGES": str(folder / "cache")}
        if Path(shared_cache).is_dir():
            environment["NUGET_FALLBACK_PACKAGES"] = shared_cache
        source = f'<add key="built" value={quoteattr(str(packages))} />'
        (folder / "nuget.config").write_text(f"<configuration><packageSources>{source}</packageSources></configuration>", encoding="utf-8")
        version = ["--version", version_of(CHECKOUT)]

        run(["dotnet", "tool", "install", "demofl", "--tool-path", "tool", *version], folder, environment)
        try_program([folder / "tool" / "demofl"], folder)

        program = folder / "program"
        run(["dotnet", "new", "console", "--output", program], folder, environment)
        run(["dotnet", "add", "package", "DemoFl.Sdk", *version], program, environment)
        for name in ("README.md", "lib/*/DemoFl.Sdk.xml"):
            if not list(folder.glob(f"cache/demofl.sdk/*/{name}")):
                raise Refusal(f"The package DemoFl.Sdk lacks {name}. See src/Directory.Build.props.")
        (program / "Program.cs").write_text(first_example("docs/guides/csharp.md", "csharp"), encoding="utf-8")
        run(["dotnet", "run"], program, {**environment, "LC_ALL": "de_DE.UTF-8"}, expected="round 3: train_loss 1.404")


def try_chart(release: Path) -> None:
    """Renders the packed chart for a site, with a kit from the released program. It contacts no cluster."""
    with trial("the chart") as folder:
        program = unpack(release, native_runtime(), folder) / "demofl"
        environment = {**install_kits([program], folder, "hub.example", 7070), "KUBECONFIG": str(folder / "none")}

        version = version_of(CHECKOUT)
        files = "--set-file=roster=roster.txt,ca=ca.crt,config=node.yaml,policy=policy.yaml"
        claim = "--set=data.persistentVolumeClaim.claimName=patients"
        chart = release / f"demofl-{version}.tgz"
        run(["helm", "template", "north", chart, files, claim], folder / "north", environment, expected=f"demofl:{version}")


def try_release(release: Path, with_chart: bool = True) -> None:
    verify_checksums(release)
    with trial(f"the program for {native_runtime()}") as folder:
        try_program([unpack(release, native_runtime(), folder) / "demofl"], folder)
    with trial("a federation with kits, TLS, tables and a restart") as folder:
        try_federation([unpack(release, native_runtime(), folder) / "demofl"], folder)
    with trial("the portable program") as folder:
        try_program(["dotnet", unpack(release, "portable", folder) / "demofl.dll"], folder)
    # pip itself picks the wheel, which tries the platform's tag.
    try_pip("--no-index", f"--find-links={release / 'wheels'}", f"demofl=={version_of(CHECKOUT)}")
    try_nuget(release / "packages")
    if with_chart:
        try_chart(release)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    source = parser.add_mutually_exclusive_group(required=True)
    source.add_argument("--release", type=Path, help="a folder of scripts/release: all that it has for this machine, except the chart")
    source.add_argument("--pip", metavar="REQUIREMENT", help="the absolute path of a wheel, or a git URL")
    source.add_argument("--nuget", type=Path, metavar="FOLDER", help="the NuGet packages")
    options = parser.parse_args()
    try:
        if options.nuget:
            try_nuget(options.nuget.resolve())
            return 0
        require_python_packages()
        if options.pip:
            try_pip(options.pip)
        else:
            try_release(options.release.resolve(), with_chart=False)
    except Refusal as refusal:
        print(refusal, file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
