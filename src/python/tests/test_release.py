"""The refusals of scripts/release, in a small repository with the real scripts. The build itself takes too long for the suite."""

import json
import os
import shutil
import struct
import subprocess
import sys
from pathlib import Path

import pytest

pytest.importorskip("tomllib", reason="a release needs Python 3.11")

pytestmark = pytest.mark.long

ROOT = Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "tools" / "release"))
import release  # noqa: E402
import release_checks  # noqa: E402
import try_install  # noqa: E402

VERSION = release_checks.version_of(ROOT)
COPIED = [
    "scripts/release", "scripts/lib/sdk", "scripts/lib/usage", "tools/release/*.sh", "tools/release/*.py", "Directory.Build.props",
    "src/python/pyproject.toml", "deploy/kubernetes/Chart.yaml", "deploy/kubernetes/overlays/*/kustomization.yaml",
    "deploy/container/Containerfile", "docs/operate/deployment.md", "src/Apps/DemoFl.Cli/packages.lock.json",
    "tests/DemoFl.Apps.Tests/packages.lock.json", "tools/chaos/DemoFl.Chaos/packages.lock.json", "src/r/DESCRIPTION",
    "examples/methods/quantiles/Quantiles.csproj"]


class Checkout:
    def __init__(self, folder):
        self.folder = folder
        for pattern in COPIED:
            for path in ROOT.glob(pattern):
                copy = folder / path.relative_to(ROOT)
                copy.parent.mkdir(parents=True, exist_ok=True)
                shutil.copy(path, copy)
        (folder / "src/Apps/DemoFl.Cli/PublicAPI.Shipped.txt").write_text("#nullable enable\nB\n")
        (folder / "src/Apps/DemoFl.Cli/PublicAPI.Unshipped.txt").write_text("#nullable enable\n")
        self.git("init")
        self.commit()

    def git(self, *arguments):
        return release_checks.git(self.folder, "-c", "user.name=test", "-c", "user.email=test@localhost", *arguments)

    def commit(self):
        self.git("add", "--all")
        self.git("commit", "--allow-empty", "--no-gpg-sign", "--message=Test")

    def run(self, script, *arguments):
        environment = {**os.environ, "PYTHON": sys.executable}
        return subprocess.run([self.folder / "scripts" / script, *arguments], env=environment, capture_output=True, text=True)

    def refusal(self, *arguments):
        ended = self.run("release", *arguments)
        assert ended.returncode == 1, ended.stdout + ended.stderr
        return ended.stderr


@pytest.fixture
def checkout(tmp_path):
    return Checkout(tmp_path / "checkout")


def test_an_uncommitted_file_is_refused(checkout):
    (checkout.folder / "forgotten.cs").touch()
    assert "?? forgotten.cs" in checkout.refusal("--check")


def test_unshipped_api_is_refused_until_it_is_shipped(checkout):
    (checkout.folder / "src/Apps/DemoFl.Cli/PublicAPI.Unshipped.txt").write_text("#nullable enable\nA\nC\n")
    checkout.commit()
    assert "DemoFl.Cli (2)" in checkout.refusal("--check")

    checkout.run("release", "public-api", "--ship")
    checkout.commit()
    assert (checkout.folder / "src/Apps/DemoFl.Cli/PublicAPI.Shipped.txt").read_text() == "#nullable enable\nA\nB\nC\n"
    assert f"can be released as {VERSION}" in checkout.run("release", "--check").stdout


@pytest.mark.parametrize("name, prefix", [
    ("src/python/pyproject.toml", 'version = "'), ("deploy/kubernetes/Chart.yaml", "version: "),
    ("deploy/kubernetes/Chart.yaml", "appVersion: "), ("src/r/DESCRIPTION", "Version: ")])
def test_a_second_version_is_refused(checkout, name, prefix):
    path = checkout.folder / name
    path.write_text(path.read_text().replace(prefix + VERSION, prefix + "9.9.9"))
    checkout.commit()
    assert f"{name} has the version 9.9.9" in checkout.refusal("--check")


def test_a_tagged_version_is_released_only_from_its_commit(checkout):
    checkout.git("tag", f"v{VERSION}")
    assert checkout.run("release", "--check").returncode == 0
    checkout.commit()
    assert "names another commit" in checkout.refusal("--check")


def test_a_tag_that_is_not_the_version_is_refused(checkout):
    checkout.git("tag", "v9.9.9")
    assert "has the tag v9.9.9" in checkout.refusal("--check")


def test_an_existing_folder_is_not_replaced(checkout, tmp_path):
    assert "replaces nothing" in checkout.refusal("--out", tmp_path)


def test_set_version_changes_every_mention_and_no_other_package(checkout):
    locked = checkout.folder / "tests/DemoFl.Apps.Tests/packages.lock.json"
    locked.write_text(locked.read_text() + f'\n"Other": "[{VERSION}, )"\n')
    checkout.run("release", "set-version", "9.9.9")
    checkout.commit()
    assert checkout.git("grep", "-h", "--fixed-strings", VERSION) == f'"Other": "[{VERSION}, )"'
    assert "can be released as 9.9.9" in checkout.run("release", "--check").stdout


def test_a_wheel_above_100_megabytes_is_refused(tmp_path):
    wheel = tmp_path / "large.whl"
    wheel.touch()
    os.truncate(wheel, 100_000_000)
    release_checks.require_small_wheels(tmp_path)
    os.truncate(wheel, 100_000_001)
    with pytest.raises(release_checks.Refusal, match="large.whl has 100,000,001 bytes"):
        release_checks.require_small_wheels(tmp_path)


def test_checksums_suit_sha256sum_and_find_a_changed_file(tmp_path):
    (tmp_path / "wheels").mkdir()
    (tmp_path / "wheels" / "a.whl").write_text("wheel")
    release.write_checksums(tmp_path)
    assert subprocess.check_output(["sha256sum", "--check", "SHA256SUMS"], cwd=tmp_path, text=True) == "wheels/a.whl: OK\n"
    try_install.verify_checksums(tmp_path)

    (tmp_path / "wheels" / "a.whl").write_text("other")
    with pytest.raises(release_checks.Refusal, match="wheels/a.whl"):
        try_install.verify_checksums(tmp_path)


def test_only_runtimes_count_as_bundled(tmp_path):
    names = ["Microsoft.NETCore.App.Runtime.win-x64", "Microsoft.NETCore.App.Crossgen2.linux-x64"]
    downloads = [{"name": name, "version": "[10.0.1, 10.0.1]"} for name in names]
    assets = tmp_path / "src/Apps/DemoFl.Cli/obj/win-x64/project.assets.json"
    assets.parent.mkdir(parents=True)
    assets.write_text(json.dumps({"project": {"frameworks": {"net11.0": {"downloadDependencies": downloads}}}}))
    assert release.bundled_runtimes(tmp_path) == [(names[0], "10.0.1")]


def test_install_that_hangs_keeps_the_built_files(tmp_path, monkeypatch):
    built = tmp_path / "built"
    built.mkdir()
    (built / "a.whl").write_text("wheel")
    hangs = [sys.executable, "-c", "import threading; threading.Event().wait()"]
    monkeypatch.setattr(try_install, "PATIENCE_SECONDS", 0.1)

    with pytest.raises(release_checks.Refusal, match="timed out"), release.keeping_if_refused(built, tmp_path / "out"):
        try_install.run(hangs, built)
    assert len(list(tmp_path.glob("out-failed-*/a.whl"))) == 1


def single_file(path, assemblies):
    """The assemblies, and then their entries in the manifest of a .NET bundle."""
    content = b"host"
    manifest = b""
    for name, assembly in assemblies.items():
        manifest += struct.pack("<qqqBB", len(content), len(assembly), 0, 1, len(name)) + name.encode()
        content += assembly
    path.write_bytes(content + manifest)
    return path


@pytest.mark.parametrize("name", release_checks.PRECOMPILED)
def test_a_program_that_is_not_compiled_ahead_of_time_is_refused(tmp_path, name):
    assemblies = dict.fromkeys(release_checks.PRECOMPILED, b"MZ RTR\0")
    release_checks.require_precompiled(single_file(tmp_path / "demofl", assemblies))

    assemblies[name] = b"MZ only IL"
    with pytest.raises(release_checks.Refusal, match=f"{name} in .* is not compiled ahead of time"):
        release_checks.require_precompiled(single_file(tmp_path / "demofl", assemblies))


@pytest.mark.parametrize("name, archive_format", [
    ("programs/demofl-1.0.0-linux-x64.tar.gz", "gztar"), ("wheels/demofl-1.0.0.whl", "zip"), ("packages/demofl.1.0.0.nupkg", "zip")])
def test_a_file_without_the_licence_notices_is_refused(tmp_path, name, archive_format):
    archive = tmp_path / "release" / name
    archive.parent.mkdir(parents=True)
    (tmp_path / "packed").mkdir()

    def pack():
        os.replace(shutil.make_archive(tmp_path / "archive", archive_format, tmp_path, "packed"), archive)

    pack()
    with pytest.raises(release_checks.Refusal, match=f"{archive.name} lacks"):
        release_checks.require_notices(tmp_path / "release")
    (tmp_path / "packed" / release_checks.NOTICES).touch()
    pack()
    release_checks.require_notices(tmp_path / "release")


def script(path, line):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"#!/bin/sh\n{line}\n")
    path.chmod(0o755)
    return path


def test_the_slow_checks_get_the_released_files_and_a_missing_one_is_named(tmp_path, monkeypatch, capfd):
    built = tmp_path / "built"
    # A release sets it for this very test.
    monkeypatch.delenv("DEMOFL_PUBLISHED", raising=False)
    script(tmp_path / "scripts/test", 'echo "test $* $DEMOFL_PUBLISHED"')
    monkeypatch.setattr(release, "COMPATIBILITY_CHECK", tmp_path / "check")

    release.run_slow_checks(tmp_path, built)
    printed = capfd.readouterr().out
    assert f"test --exhaustive {built}\n" in printed and "compatibility with earlier releases is not checked" in printed

    script(tmp_path / "check", 'echo "check $* $COMPAT_PROGRAM"')
    release.run_slow_checks(tmp_path, built)
    assert f"check --all {built / try_install.native_runtime() / 'demofl'}\n" in capfd.readouterr().out


@pytest.mark.parametrize("failing", ["scripts/test", "check"])
def test_a_failed_slow_check_refuses_the_release(tmp_path, monkeypatch, failing):
    script(tmp_path / "scripts/test", "exit 0")
    monkeypatch.setattr(release, "COMPATIBILITY_CHECK", script(tmp_path / "check", "exit 0"))
    script(tmp_path / failing, "exit 1")

    with pytest.raises(release_checks.Refusal, match=f"{failing} --.* failed"):
        release.run_slow_checks(tmp_path, tmp_path / "built")
