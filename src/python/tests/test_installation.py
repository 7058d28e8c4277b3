"""The check of the packages that a job's code declares."""

import json
import sys
import types

import pytest

from demofl import _installation
from demofl._installation import satisfies


@pytest.mark.parametrize("bounds, expected", [
    ("", True), ("==2.10", True), ("==2", False), (">=2.9, <3", True), (">2.10", False), ("!=2.10.0.0", False), ("~=2.9", True),
    ("~=2.9.0", False), ("~=2.11", False), ("<=2.10", True)])
def test_bounds_compare_release_numbers(bounds, expected):
    assert satisfies("2.10.0+cpu", bounds) == expected


def test_only_site_functions_start_on_windows(monkeypatch, capsys):
    monkeypatch.setattr(_installation, "sys", types.SimpleNamespace(**{**vars(sys), "platform": "win32"}))

    _installation.main(["--functions", "numpy", "absent-package"])

    assert json.loads(capsys.readouterr().out)["missing"] == [1]
    with pytest.raises(SystemExit, match="Unix sockets"):
        _installation.main(["numpy"])


def test_a_node_that_states_no_protocol_version_is_told_to_upgrade():
    _installation.require_stated_version({"DEMOFL_PROTOCOL": "2"})
    with pytest.raises(SystemExit, match="the node states none. Upgrade the node"):
        _installation.require_stated_version({})


def test_versions_are_found_by_the_name_of_a_package_or_of_its_module(tmp_path):
    for name, module in (("renal", "renal.py"), ("kidney_tools", "kidney/__init__.py")):
        (tmp_path / f"{name}-1.4.dist-info").mkdir()
        (tmp_path / f"{name}-1.4.dist-info/METADATA").write_text(f"Name: {name}\nVersion: 1.4\n")
        (tmp_path / f"{name}-1.4.dist-info/RECORD").write_text(f"{module},,\n")
    (tmp_path / "kidney").mkdir()

    versions = _installation._versions(["os", "renal", "absent", "kidney"], [str(tmp_path)])

    assert list(versions.items())[1:] == [("renal", "1.4"), ("kidney_tools", "1.4")] and sys.version.startswith(versions["Python"])
