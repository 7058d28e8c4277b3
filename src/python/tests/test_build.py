"""The build backend and scripts/demofl, in a copy of the repository, with a stand-in for dotnet.

scripts/release check-install uses the SDK.
"""

import importlib.util
import os
import re
import shutil
import subprocess
import sys
import tarfile
import zipfile
from pathlib import Path

import pytest

pytest.importorskip("tomllib")
pytestmark = pytest.mark.long

ROOT = Path(__file__).resolve().parents[3]
DOTNET = r"""#!/bin/sh
[ "$1" != --version ] || exit "${SDK_STATUS:-0}"
[ "$1" != --list-sdks ] || exec echo 11.0.100
echo "gen0size=$DOTNET_GCgen0size $*" >>"${0%/*}/calls"
case $1 in msbuild | *.dll) exit ;; esac
[ -z "$BUILD_ERROR" ] || { echo "$BUILD_ERROR"; exit 1; }
[ "$1" != build ] || { mkdir -p "$2/bin/Release/net11.0" && exec touch "$2/bin/Release/net11.0/demofl.dll"; }
for argument; do
  case "$previous $argument" in "-o "*) out=$argument ;; *SingleFileRuntime=*) runtime=${argument#*=} ;; esac
  previous=${argument%%=*}
done
case $runtime in win-*) name=demofl.exe ;; *) name=demofl ;; esac
/bin/mkdir -p "$out" && printf '#!/bin/sh\necho built for %s\n' "$runtime" >"$out/$name"
echo "notices for $runtime" >"$out/THIRD-PARTY-NOTICES.txt"
"""


@pytest.fixture
def clone(tmp_path, monkeypatch):
    clone = tmp_path / "clone"
    shutil.copytree(ROOT / "src/python", clone / "src/python", ignore=shutil.ignore_patterns("tests", "examples", "__pycache__"))
    for name in ("src/Apps/DemoFl.Cli", "protos", "scripts/lib"):
        (clone / name).mkdir(parents=True)
    for name in ("pyproject.toml", "LICENSE", "scripts/lib/compiling", "scripts/demofl", "scripts/lib/sdk", "scripts/lib/tuned-build"):
        shutil.copy(ROOT / name, clone / name)
    (clone / "src/Apps/DemoFl.Cli/DemoFl.Cli.csproj").touch()
    (clone / "dotnet").write_text(DOTNET)
    (clone / "dotnet").chmod(0o755)
    monkeypatch.setenv("PATH", f"{clone}{os.pathsep}{os.environ['PATH']}")
    monkeypatch.delenv("DEMOFL_PYTHON_ONLY", raising=False)
    monkeypatch.delenv("DOTNET_GCgen0size", raising=False)
    return clone


@pytest.fixture
def backend(clone):
    return load(clone / "src/python")


def load(source):
    spec = importlib.util.spec_from_file_location("demofl_build", source / "backend/demofl_build.py")
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


def contents(wheel):
    with zipfile.ZipFile(wheel) as archive:
        return {name: archive.read(name) for name in archive.namelist()}


def calls_of_dotnet(clone):
    return (clone / "calls").read_text().splitlines()


def assert_tuned_with_a_compiler_server_of_its_own(build, stop):
    server = re.search(r"-p:SharedCompilationId=\S+", build)[0]
    assert build.startswith("gen0size=10000000 ") and "-nodeReuse:false" in build
    assert "stop-compiler.proj" in stop and server in stop


def pip_install(*arguments):
    pytest.importorskip("pip")
    options = ["--no-index", "--no-deps", "--no-build-isolation", "--no-cache-dir", "--no-compile"]
    subprocess.run([sys.executable, "-m", "pip", "install", *options, *arguments], check=True)


@pytest.mark.parametrize("fragment", ["", "#subdirectory=src/python"])
def test_a_git_url_installs_the_program_where_the_package_finds_it(clone, backend, tmp_path, fragment):
    for command in (["init"], ["add", "."], ["-c", "user.name=test", "-c", "user.email=test@example.org", "commit", "-m", "All"]):
        subprocess.run(["git", "-C", clone, *command], check=True)

    pip_install("--target", tmp_path / "site", f"git+{clone.as_uri()}{fragment}")

    source = "import subprocess; from demofl._command.program import command; subprocess.run(command())"
    run = subprocess.run([sys.executable, "-c", source], env={"PYTHONPATH": str(tmp_path / "site")}, cwd=tmp_path, capture_output=True)
    assert run.stdout.decode() == f"built for {backend._native_runtime()}\n", run.stderr


@pytest.mark.parametrize("system, machine, tag, program", [
    ("linux", "x86_64", "manylinux_2_28_x86_64", "demofl"), ("linux", "aarch64", "manylinux_2_28_aarch64", "demofl"),
    ("darwin", "arm64", "macosx_14_0_arm64", "demofl"), ("win32", "AMD64", "win_amd64", "demofl.exe")])
def test_each_platform_gets_its_tag_and_program(backend, tmp_path, monkeypatch, system, machine, tag, program):
    monkeypatch.setattr(backend, "sys", type("sys", (), dict(platform=system, stderr=sys.stderr)))
    monkeypatch.setattr(backend.platform, "machine", lambda: machine)

    name = backend.build_wheel(tmp_path)

    assert name.endswith(f"-py3-none-{tag}.whl") and backend.SCRIPTS + program in contents(tmp_path / name)
    assert contents(tmp_path / name)[f"{backend.INFO}/THIRD-PARTY-NOTICES.txt"] == f"notices for {backend._native_runtime()}\n".encode()


def test_only_a_source_install_takes_the_shorter_build(clone, backend, tmp_path):
    backend.build_wheel(tmp_path)
    backend._release("linux-x64", tmp_path / "release")

    install, stop_after_install, release, stop_after_release = calls_of_dotnet(clone)
    assert "-p:SourceInstall=true" in install and "SourceInstall" not in release
    assert_tuned_with_a_compiler_server_of_its_own(install, stop_after_install)
    assert_tuned_with_a_compiler_server_of_its_own(release, stop_after_release)


def test_the_backend_reads_the_tuning_as_the_shell_does(clone, backend):
    command = ". scripts/lib/compiling; unset PWD; exec /usr/bin/env"
    exported = subprocess.check_output(["/bin/sh", "-c", command], cwd=clone, env={}, text=True)
    variables = dict(line.split("=", 1) for line in exported.splitlines())
    assert backend._tuning() == {name: value for name, value in variables.items() if name not in ("SHLVL", "_")}


def test_the_script_tunes_its_first_build_but_not_the_program_and_builds_once(clone):
    for _ in range(2):
        subprocess.run([clone / "scripts/demofl", "doctor"], check=True)

    build, stop, *runs = calls_of_dotnet(clone)
    assert_tuned_with_a_compiler_server_of_its_own(build, stop)
    assert runs == 2 * [f"gen0size= {clone}/src/Apps/DemoFl.Cli/bin/Release/net11.0/demofl.dll doctor"]


def test_the_script_shows_a_failed_build_and_stops_its_compiler_server(clone, monkeypatch):
    monkeypatch.setenv("BUILD_ERROR", "error NU1301")

    ended = subprocess.run([clone / "scripts/demofl", "doctor"], capture_output=True, text=True)

    assert ended.returncode == 1 and "error NU1301" in ended.stderr
    assert_tuned_with_a_compiler_server_of_its_own(*calls_of_dotnet(clone))


@pytest.mark.parametrize("change, reason", [
    (lambda patch, backend: patch.setenv("DEMOFL_PYTHON_ONLY", "1"), "DEMOFL_PYTHON_ONLY is set"),
    (lambda patch, backend: patch.setenv("PATH", str(backend.SOURCE)), "SDK is not on the PATH"),
    (lambda patch, backend: patch.setenv("SDK_STATUS", "145"), "SDK is not on the PATH"),
    (lambda patch, backend: patch.setattr(backend.platform, "libc_ver", lambda: ("", "")), "no single file for linux-musl"),
    (lambda patch, backend: shutil.rmtree(backend.COMMAND_PROJECT), "source is missing")])
def test_only_the_python_part_is_packed_if_the_program_is_unwanted_or_unbuildable(backend, tmp_path, monkeypatch, capfd, change, reason):
    change(monkeypatch, backend)

    name = backend.build_wheel(tmp_path)

    assert name.endswith("-py3-none-any.whl") and reason in capfd.readouterr().out
    assert {path.split("/")[0] for path in contents(tmp_path / name)} == {"demofl", backend.INFO}


def test_a_failed_build_shows_its_errors_and_names_the_variable(clone, backend, tmp_path, monkeypatch, capfd):
    monkeypatch.setenv("BUILD_ERROR", "error NU1301")
    with pytest.raises(SystemExit, match="set DEMOFL_PYTHON_ONLY=1"):
        backend.build_wheel(tmp_path)
    assert "error NU1301" in capfd.readouterr().err and not list(tmp_path.glob("*.whl"))
    assert_tuned_with_a_compiler_server_of_its_own(*calls_of_dotnet(clone))


def test_an_editable_install_points_at_the_clone_and_builds_nothing(clone, tmp_path, monkeypatch):
    monkeypatch.setenv("BUILD_ERROR", "dotnet was called")

    pip_install("--target", tmp_path / "site", "--editable", clone / "src/python")

    assert (tmp_path / "site/demofl.pth").read_text() == f"{clone / 'src/python'}\n"


def test_a_source_distribution_builds_the_same_python_part(backend, tmp_path, monkeypatch):
    monkeypatch.setenv("DEMOFL_PYTHON_ONLY", "1")
    with tarfile.open(tmp_path / backend.build_sdist(tmp_path)) as archive:
        archive.extractall(tmp_path)

    name = load(tmp_path / backend.STEM).build_wheel(tmp_path / "again")

    assert contents(tmp_path / "again" / name) == contents(tmp_path / backend.build_wheel(tmp_path))
