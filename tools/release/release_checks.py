"""The conditions of a release. Each check raises a Refusal that gives the cause and the remedy."""

import re
import struct
import subprocess
import tarfile
import zipfile
from pathlib import Path

PYPI_BYTES = 100 * 1000 * 1000
"""PyPI's limit for one file, read as the smaller of the two meanings of 100 MB."""

NOTICES = "THIRD-PARTY-NOTICES.txt"

PRECOMPILED = ["demofl.dll", "DemoFl.Protocol.dll", "BouncyCastle.Cryptography.dll", "System.Private.CoreLib.dll"]
"""A sample of the program's assemblies: the command, a library, a package that a source install leaves to the JIT, and the framework."""

_VERSION_PATTERNS = [
    ("src/python/pyproject.toml", r'^version = "(.*)"'),
    ("src/r/DESCRIPTION", r"^Version: (.*)"),
    ("deploy/kubernetes/Chart.yaml", r"^version: (.*)"),
    ("deploy/kubernetes/Chart.yaml", r"^appVersion: (.*)"),
]


class Refusal(Exception):
    """The source or a built file is not fit for a release."""


def git(checkout: Path, *arguments: str) -> str:
    answer = subprocess.run(["git", "-C", str(checkout), *arguments], capture_output=True, text=True)
    if answer.returncode != 0:
        raise Refusal(f"A release is built from a git clone, and git failed: {answer.stderr.strip()}")
    return answer.stdout.rstrip()


def require_clean(checkout: Path) -> None:
    changes = git(checkout, "status", "--porcelain")
    if changes:
        raise Refusal(f"A release contains only commits. Commit or remove these changes:\n{changes}")


def require_shipped_api(checkout: Path) -> None:
    projects = []
    for path in sorted(checkout.glob("src/*/*/PublicAPI.Unshipped.txt")):
        members = [line for line in path.read_text(encoding="utf-8-sig").splitlines() if line.strip() and not line.startswith("#")]
        if members:
            projects.append(f"{path.parent.name} ({len(members)})")
    if projects:
        raise Refusal(
            f"These projects have unshipped public members: {', '.join(projects)}. Released members stay for good, so review "
            "their PublicAPI.Unshipped.txt. Then run scripts/release public-api --ship, and commit.")


def version_of(checkout: Path) -> str:
    """The one version of the programs, the Python and R packages and the chart."""
    version = _named_version(checkout / "Directory.Build.props", r"<Version>(.*)</Version>")
    for name, pattern in _VERSION_PATTERNS:
        named = _named_version(checkout / name, pattern)
        if named != version:
            raise Refusal(
                f"{name} has the version {named}, and Directory.Build.props {version}. Make them equal, "
                "and change versions with scripts/release set-version.")
    return version


def require_fitting_tags(checkout: Path, version: str) -> None:
    tag = f"v{version}"
    own_tags = git(checkout, "tag", "--list", "v[0-9]*", "--points-at", "HEAD").split()
    if tag in own_tags:
        return
    if own_tags:
        raise Refusal(
            f"This commit has the tag {own_tags[0]}, and the version {version}. Delete the tag, and run scripts/release set-version.")
    if git(checkout, "tag", "--list", tag):
        raise Refusal(f"The tag {tag} names another commit. Check that one out, or set a new version with scripts/release set-version.")


def require_small_wheels(wheels: Path) -> None:
    for wheel in sorted(wheels.glob("*.whl")):
        size = wheel.stat().st_size
        if size > PYPI_BYTES:
            raise Refusal(
                f"{wheel.name} has {size:,} bytes, and PyPI takes at most {PYPI_BYTES:,}. Drop a dependency, or add rarely used "
                "assemblies to PublishReadyToRunExclude in DemoFl.Cli.csproj.")


def require_precompiled(program: Path) -> None:
    """The single file's assemblies have ReadyToRun code."""
    content = program.read_bytes()
    for name in PRECOMPILED:
        if b"RTR\0" not in _bundled_assembly(content, name):
            raise Refusal(
                f"{name} in {program} is not compiled ahead of time. Unset PublishReadyToRun and SourceInstall in the environment, "
                "and see DemoFl.Cli.csproj.")


def require_notices(release: Path) -> None:
    """Every file that contains the program has the licence notices."""
    for archive in sorted([*release.glob("programs/*"), *release.glob("wheels/*"), *release.glob("packages/demofl.[0-9]*.nupkg")]):
        if not any(name.endswith(f"/{NOTICES}") for name in _members(archive)):
            raise Refusal(f"{archive.name} lacks {NOTICES}. See tools/release/notices.")


def _members(archive: Path) -> list[str]:
    if archive.name.endswith(".tar.gz"):
        with tarfile.open(archive) as tar:
            return tar.getnames()
    with zipfile.ZipFile(archive) as zipped:
        return zipped.namelist()


def _bundled_assembly(program: bytes, name: str) -> bytes:
    """Empty if there is none. An entry of the manifest is offset, size, compressed size, type 1, and the name after its length."""
    sizes = struct.Struct("<qqq")
    type_at = program.rfind(bytes([1, len(name)]) + name.encode())
    if type_at < sizes.size:
        return b""
    offset, size, _ = sizes.unpack_from(program, type_at - sizes.size)
    return program[offset:offset + size]


def _named_version(path: Path, pattern: str) -> str:
    found = re.search(pattern, path.read_text(encoding="utf-8"), re.MULTILINE)
    if found is None:
        raise Refusal(f"{path} names no version. Restore that line.")
    return found[1]
