"""The scenarios of `scripts/differential function-service` that have one server, and bound no time."""

import shutil
import sys

import pytest
from function_canary import canary
from function_chaos import chaos
from function_queue import queue
from row_canary import row_canary

pytestmark = [
    pytest.mark.long,
    pytest.mark.skipif(sys.platform != "linux" or not shutil.which("bwrap"), reason="needs Linux and bubblewrap"),
]


@pytest.mark.parametrize("scenario", [canary, row_canary, chaos, queue], ids=lambda scenario: scenario.__name__)
def test_site_functions_on_a_service(scenario, real_program, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    scenario()
