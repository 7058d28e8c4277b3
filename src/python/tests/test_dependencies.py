"""The licence notices and NuGet's advisories, with the real SDK and synthetic packages."""

import json
import os
import shutil
import subprocess
import threading
import zipfile
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest

pytestmark = [pytest.mark.long, pytest.mark.skipif(shutil.which("dotnet") is None, reason="needs the .NET SDK")]
ROOT = Path(__file__).resolve().parents[3]
MIT = '<license type="expression">MIT</license>'


def manifest(name, version, fields=""):
    identity = f"<id>{name}</id><version>{version}</version><authors>Ada</authors><description>A test.</description>"
    return f'<package xmlns="http://schemas.microsoft.com/packaging/2013/05/nuspec.xsd"><metadata>{identity}{fields}</metadata></package>'


def restore_package(folder, name, version, fields="", files=()):
    package = folder / "packages" / name.lower() / version
    (package / "lib").mkdir(parents=True)
    (package / "lib/library.dll").touch()
    (package / f"{name.lower()}.nuspec").write_text(manifest(name, version, fields))
    for file, content in dict(files).items():
        (package / file).write_text(content)


def run(folder, *command):
    environment = {**os.environ, "NUGET_PACKAGES": str(folder / "packages"), "NUGET_HTTP_CACHE_PATH": str(folder / "http")}
    return subprocess.run(command, cwd=folder, env=environment, capture_output=True, text=True)


def write_notices(folder):
    (folder / "notices.proj").write_text(f"""<Project>
      <Import Project="{ROOT}/tools/release/notices/notices.targets" />
      <ItemGroup><RuntimeCopyLocalItems Include="{folder}/packages/**/*.dll" /></ItemGroup>
    </Project>""")
    return run(folder, "dotnet", "msbuild", "notices.proj", "-t:PublishNotices", "-nodeReuse:false")


def test_notices_have_each_copyright_and_each_text_once(tmp_path):
    restore_package(tmp_path, "Bare", "1.0.0", MIT + "<copyright>Copyright Bob</copyright>")
    restore_package(tmp_path, "Full", "2.0.0", MIT, {"LICENSE.md": "The terms.", "THIRD-PARTY-NOTICES.TXT": "Parts of others."})
    restore_package(tmp_path, "Nethereum.EVM", "6.1.0", '<license type="file">LICENSE.md</license>', {"LICENSE.md": "The terms."})

    ended = write_notices(tmp_path)

    assert ended.returncode == 0, ended.stdout
    _, bare, full, listed = (tmp_path / "THIRD-PARTY-NOTICES.txt").read_text().split("=" * 80 + "\n")
    assert bare.startswith("Bare 1.0.0\nLicence: MIT\nCopyright Bob\n") and "printed under Full 2.0.0" in bare
    assert "The terms." in full and "Parts of others." in full
    assert listed.startswith("Nethereum.EVM 6.1.0\nLicence: MIT\n") and "LICENSE.md: the same as that of Full 2.0.0" in listed


def test_an_unknown_licence_fails_the_notices(tmp_path):
    restore_package(tmp_path, "Nethereum.EVM", "99.0.0")

    ended = write_notices(tmp_path)

    assert ended.returncode == 1 and "The licence of the package Nethereum.EVM/99.0.0 is unknown" in ended.stdout


def test_an_unknown_licence_fails_the_sbom(tmp_path):
    for name in ("scripts/sbom", "scripts/lib/sdk", "tools/release/notices/licenses.txt", "Directory.Build.props"):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(ROOT / name, tmp_path / name)
    (tmp_path / "src/Apps/DemoFl.Cli").mkdir(parents=True)
    locked = {"dependencies": {"net11.0": {"Bare": {"type": "Direct", "resolved": "1.0.0", "contentHash": "AA=="}}}}
    (tmp_path / "src/Apps/DemoFl.Cli/packages.lock.json").write_text(json.dumps(locked, indent=2))
    restore_package(tmp_path, "Bare", "1.0.0")

    ended = run(tmp_path, "scripts/sbom")

    assert ended.returncode == 1 and "The licence of the package Bare/1.0.0 is unknown" in ended.stderr and not ended.stdout


@pytest.fixture
def advisories(tmp_path):
    """The address of an audit source on loopback, which calls every version of the package Bare vulnerable."""
    folder = tmp_path / "advisories"
    folder.mkdir()
    with ThreadingHTTPServer(("127.0.0.1", 0), partial(SimpleHTTPRequestHandler, directory=folder)) as server:
        address = f"http://127.0.0.1:{server.server_port}"
        pages = {
            "index": {"version": "3.0.0", "resources": [{"@id": f"{address}/lists.json", "@type": "VulnerabilityInfo/6.7.0"}]},
            "lists": [{"@name": "base", "@id": f"{address}/base.json", "@updated": "2026-01-01T00:00:00Z"}],
            "base": {"bare": [{"url": f"{address}/advisory", "severity": 2, "versions": "[0.0.0, )"}]}}
        for name, content in pages.items():
            (folder / f"{name}.json").write_text(json.dumps(content))
        threading.Thread(target=server.serve_forever).start()
        yield f"{address}/index.json"
        server.shutdown()


def test_an_advisory_does_not_fail_a_build(tmp_path, advisories):
    (tmp_path / "feed").mkdir()
    with zipfile.ZipFile(tmp_path / "feed/bare.1.0.0.nupkg", "w") as package:
        package.writestr("bare.nuspec", manifest("Bare", "1.0.0"))
    (tmp_path / "nuget.config").write_text(f"""<configuration>
      <packageSources><clear /><add key="feed" value="feed" /></packageSources>
      <auditSources><clear /><add key="advisories" value="{advisories}" allowInsecureConnections="true" /></auditSources>
    </configuration>""")
    shutil.copy(ROOT / "Directory.Build.props", tmp_path)
    (tmp_path / "library.csproj").write_text(
        '<Project Sdk="Microsoft.NET.Sdk"><ItemGroup><PackageReference Include="Bare" Version="1.0.0" /></ItemGroup></Project>')

    restored = run(tmp_path, "dotnet", "restore", "-nodeReuse:false")
    audited = run(tmp_path, "dotnet", "restore", "-nodeReuse:false", "-p:NuGetAudit=true")

    assert restored.returncode == 0, restored.stdout
    assert "error NU1903" in audited.stdout
