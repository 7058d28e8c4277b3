"""Builds the programs, wheels, NuGet and R packages, chart, SBOM and checksums of the last commit, and tests them. Publishes nothing."""

import argparse
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import try_install
from release_checks import (
    Refusal, git, require_clean, require_fitting_tags, require_notices, require_precompiled, require_shipped_api, require_small_wheels,
    version_of)

CHECKOUT = Path(__file__).resolve().parents[2]
KUBERNETES_SCHEMAS = Path("tests/DemoFl.Journeys.Tests/Cli/Deployment/Node/node_modules")
COMPATIBILITY_CHECK = CHECKOUT.parent / "shared" / "compat" / "check"
RUNTIMES = ["linux-x64", "linux-arm64", "osx-arm64", "win-x64"]

# The first keeps the build's folder out of the symbols, and the second refuses a package that differs from the lock files.
BUILD_VARIABLES = {"ContinuousIntegrationBuild": "true", "RestoreLockedMode": "true"}


@contextmanager
def step(title: str) -> Iterator[None]:
    print(f"release: {title} ...", flush=True)
    began = time.monotonic()
    yield
    print(f"release: done in {time.monotonic() - began:.0f} s", flush=True)


def publish(source: Path, built: Path, *options: str) -> None:
    subprocess.run([source / "scripts" / "publish", "--out", built, *options], env={**os.environ, **BUILD_VARIABLES}, check=True)


def program_in(built: Path, runtime: str) -> Path:
    return built / runtime / ("demofl.exe" if runtime.startswith("win-") else "demofl")


def pack_program(source: Path, folder: Path, release: Path, name: str) -> None:
    """An archive keeps the program executable, which a bare download would not."""
    named = shutil.copytree(folder, folder.with_name(name))
    shutil.copy(source / "LICENSE", named)
    archive_format = "zip" if "-win-" in name else "gztar"
    shutil.make_archive(str(release / "programs" / name), archive_format, named.parent, name, owner="root", group="root")


def write_sbom(source: Path, release: Path, version: str) -> None:
    """Adds the .NET runtimes inside the single files to the packages of the lock files."""
    sbom = json.loads(subprocess.run([source / "scripts" / "sbom"], stdout=subprocess.PIPE, check=True).stdout)
    program = next(entry for entry in sbom["dependencies"] if entry["ref"] == sbom["metadata"]["component"]["bom-ref"])
    for name, runtime_version in bundled_runtimes(source):
        reference = f"pkg:nuget/{name}@{runtime_version}"
        sbom["components"].append({
            "type": "framework", "bom-ref": reference, "name": name, "version": runtime_version, "scope": "required", "purl": reference,
            "licenses": [{"expression": "MIT"}]})
        program["dependsOn"].append(reference)
    (release / f"demofl-{version}.cdx.json").write_text(json.dumps(sbom, indent=2) + "\n", encoding="utf-8")


def bundled_runtimes(source: Path) -> list[tuple[str, str]]:
    """The name and version of each runtime package that the single files' builds have restored."""
    runtimes = set()
    for assets in source.glob("src/Apps/DemoFl.Cli/obj/*/project.assets.json"):
        for framework in json.loads(assets.read_text(encoding="utf-8"))["project"]["frameworks"].values():
            for package in framework.get("downloadDependencies", []):
                if package["name"].startswith(("Microsoft.NETCore.App.Runtime.", "Microsoft.AspNetCore.App.Runtime.")):
                    exact_version = package["version"].strip("[]").split(",")[0]
                    runtimes.add((package["name"], exact_version))
    return sorted(runtimes)


def write_checksums(release: Path) -> None:
    """In the format of `sha256sum`."""
    files = sorted(path for path in release.rglob("*") if path.is_file())
    lines = [f"{try_install.sha256_of(path)}  {path.relative_to(release).as_posix()}\n" for path in files]
    (release / try_install.CHECKSUMS).write_text("".join(lines), encoding="utf-8")


def build(source: Path, built: Path, release: Path, version: str, runtimes: list[str]) -> None:
    with step("the portable program"):
        publish(source, built, "--portable")
        pack_program(source, built / "any", release, f"demofl-{version}-portable")
    for runtime in runtimes:
        with step(f"the program and the wheel for {runtime}"):
            publish(source, built, "--wheel", "--runtime", runtime)
            require_small_wheels(built / "wheels")
            require_precompiled(program_in(built, runtime))
            pack_program(source, built / runtime, release, f"demofl-{version}-{runtime}")
    with step("the NuGet packages"):
        publish(source, built, "--packages")
    with step("the R package, the chart, the SBOM and the checksums"):
        shutil.copytree(built / "wheels", release / "wheels")
        shutil.copytree(built / "packages", release / "packages")
        require_notices(release)
        subprocess.run(["R", "CMD", "build", source / "src" / "r"], cwd=release, check=True)
        subprocess.run(["helm", "package", source / "deploy" / "kubernetes", "--destination", release], check=True)
        write_sbom(source, release, version)
        write_checksums(release)


def run_check(command: list[str | Path], source: Path, variables: dict[str, str]) -> None:
    """With the variables of the release's build, so that the check finds the libraries up to date."""
    if subprocess.run(command, cwd=source, env={**os.environ, **BUILD_VARIABLES, **variables}).returncode != 0:
        raise Refusal(f"`{' '.join(map(str, command))}` failed; see its output above.")


def check_r_package(release: Path, program: Path) -> None:
    """R exits with 0 after a warning or a note, so its log has to say that it has found none."""
    package = next(release.glob("demofl_*.tar.gz"))
    with tempfile.TemporaryDirectory(prefix="demofl-r-check-") as folder:
        # Without an empty repository of its own, the check would fetch CRAN's list of packages.
        repository = Path(folder, "src", "contrib")
        repository.mkdir(parents=True)
        (repository / "PACKAGES").touch()
        profile = Path(folder, "profile.R")
        profile.write_text(f'options(repos = c(CRAN = "{Path(folder).as_uri()}"))\n', encoding="utf-8")
        variables = {"DEMOFL": str(program), "R_PROFILE_USER": str(profile)}
        subprocess.run(["R", "CMD", "check", "--no-manual", package], cwd=folder, env={**os.environ, **variables})
        log = Path(folder, "demofl.Rcheck", "00check.log")
        if not log.is_file() or "Status: OK" not in log.read_text(encoding="utf-8").splitlines():
            raise Refusal("`R CMD check` has found an error, a warning or a note; see its output above.")


def run_slow_checks(source: Path, built: Path) -> None:
    """The checks of packaging and compatibility get the released files, and do not publish their own."""
    with step("all tests"):
        # Git ignores what scripts/test-deps has installed, so the clone lacks it.
        if (CHECKOUT / KUBERNETES_SCHEMAS).is_dir() and not (source / KUBERNETES_SCHEMAS).exists():
            shutil.copytree(CHECKOUT / KUBERNETES_SCHEMAS, source / KUBERNETES_SCHEMAS, symlinks=True)
        run_check([source / "scripts" / "test", "--exhaustive"], source, {"DEMOFL_PUBLISHED": str(built)})
    if not COMPATIBILITY_CHECK.is_file():
        print(f"release: compatibility with earlier releases is not checked, because there is no {COMPATIBILITY_CHECK}.", flush=True)
        return
    with step("compatibility with every earlier release"):
        program = program_in(built, try_install.native_runtime())
        earlier_releases = Path(os.environ.get("COMPAT_CACHE", CHECKOUT / "artifacts" / "compat")).resolve()
        run_check([COMPATIBILITY_CHECK, "--all"], source, {"COMPAT_PROGRAM": str(program), "COMPAT_CACHE": str(earlier_releases)})


@contextmanager
def keeping_if_refused(release: Path, out: Path) -> Iterator[None]:
    """Keeps the files of a failed release for inspection, because building them takes long."""
    try:
        yield
    except Refusal as refusal:
        kept = tempfile.mkdtemp(prefix=f"{out.name}-failed-", dir=out.parent)
        shutil.copytree(release, kept, dirs_exist_ok=True)
        raise Refusal(f"{refusal}\nThe built files are in {kept}.") from refusal


def require_tools(runtimes: list[str]) -> None:
    if shutil.which("helm") is None:
        raise Refusal("Helm is not on the PATH. Run scripts/test-deps --kubernetes, or install Helm 4.")
    if shutil.which("R") is None:
        raise Refusal("R is not on the PATH. Run scripts/test-deps --r.")
    try_install.require_python_packages()
    if try_install.native_runtime() not in runtimes:
        raise Refusal(f"The installs are tried on this machine, so --runtime needs {try_install.native_runtime()}, too.")


def make_release(options: argparse.Namespace) -> None:
    require_clean(CHECKOUT)
    require_shipped_api(CHECKOUT)
    version = version_of(CHECKOUT)
    require_fitting_tags(CHECKOUT, version)
    commit = git(CHECKOUT, "rev-parse", "HEAD")
    if options.check:
        print(f"Commit {commit[:8]} can be released as {version}.")
        return

    out = (options.out or CHECKOUT / "artifacts" / f"demofl-{version}").resolve()
    if out.exists():
        raise Refusal(f"{out} exists, and a release replaces nothing. Remove it, or give another --out.")
    runtimes = list(dict.fromkeys(options.runtime or RUNTIMES))
    require_tools(runtimes)
    out.parent.mkdir(parents=True, exist_ok=True)

    # A clone has no ignored file or earlier build, which could get into a package.
    with tempfile.TemporaryDirectory(prefix="demofl-release-") as folder:
        source = Path(folder, "source")
        built = Path(folder, "built")
        release = Path(folder, "release")
        git(CHECKOUT, "clone", "--quiet", "--no-checkout", ".", str(source))
        git(source, "checkout", "--quiet", commit)
        build(source, built, release, version, runtimes)
        with keeping_if_refused(release, out):
            with step("trying the installs"):
                try_install.try_release(release)
            with step("R CMD check, with the R package's tests"):
                check_r_package(release, program_in(built, try_install.native_runtime()))
            run_slow_checks(source, built)
        shutil.move(release, out)

    for path in sorted(out.rglob("*")):
        if path.is_file() and path.suffix != ".nupkg":
            print(f"{path.stat().st_size / 1e6:6.1f} MB  {path.relative_to(out)}")
    print(f"{len(list(out.glob('packages/*.nupkg'))):9}  NuGet packages")
    print(f"DemoFl {version} of commit {commit[:8]} is in {out}. Nothing was published.")


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/release", description=__doc__)
    parser.add_argument("--out", type=Path, help="a new folder for the release (default: artifacts/demofl-VERSION)")
    parser.add_argument("--runtime", action="append", choices=RUNTIMES, help="build only for this platform; can be repeated")
    parser.add_argument("--check", action="store_true", help="only check the commit, and build nothing")
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        make_release(options)
    except Refusal as refusal:
        print(f"No release: {refusal}", file=sys.stderr)
        return 1
    except subprocess.CalledProcessError as failure:
        print(f"No release: {Path(failure.cmd[0]).name} failed; see its output above.", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        print("No release: interrupted.", file=sys.stderr)
        return 130
    return 0


if __name__ == "__main__":
    sys.exit(main())
