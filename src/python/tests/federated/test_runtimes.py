"""A service whose sites run a job's code in different kinds of runtime, with the real engines and Slurm. The tests share the service."""

from __future__ import annotations

import os
from typing import Any, Callable, Iterator

import function_runtimes as scenarios
import pytest
from runtime_sites import RuntimeSites, obstacle

pytestmark = [
    pytest.mark.long,
    pytest.mark.skipif(obstacle() is not None, reason=obstacle() or ""),
]
SCENARIOS = [
    scenarios.doctor, scenarios.results, scenarios.training, scenarios.leftovers, scenarios.queue, scenarios.killed_in_queue,
    scenarios.time_limit, scenarios.groups, scenarios.faults,
]


@pytest.fixture(scope="module")
def sites(command_host: Any, tmp_path_factory: pytest.TempPathFactory) -> Iterator[RuntimeSites]:
    with pytest.MonkeyPatch.context() as patch:
        patch.chdir(tmp_path_factory.mktemp("sites"))
        patch.setenv("DEMOFL", command_host.program if command_host else os.environ.get("DEMOFL", ""))
        with RuntimeSites() as service:
            service.start_all()
            yield service


@pytest.mark.parametrize("scenario", SCENARIOS, ids=lambda scenario: scenario.__name__)
def test_runtimes_on_a_service(scenario: Callable[[RuntimeSites], None], sites: RuntimeSites) -> None:
    scenario(sites)
