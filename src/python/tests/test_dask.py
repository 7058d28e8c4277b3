"""The SCAFFOLD example on Dask's local cluster, with the real program."""

import importlib.util
import os
import sys

import pytest

if importlib.util.find_spec("distributed") is None:  # before PyTorch, which takes seconds to load
    pytest.skip("needs Dask: run scripts/test-deps --frameworks", allow_module_level=True)

import distributed  # noqa: E402
from scaffold_reference import plain_scaffold, scaffold  # noqa: E402

import demofl  # noqa: E402


@pytest.fixture(scope="module")
def executor():
    with distributed.Client(n_workers=2, threads_per_worker=1, host="127.0.0.1", dashboard_address=None, env={
            "PYTHONPATH": os.pathsep.join(sys.path)}) as client:
        yield client.get_executor(pure=False)


@pytest.mark.parametrize("is_made", [True, False])
def test_control_variates_return_from_the_workers_and_survive_a_resume(executor, is_made, tmp_path):
    calls = tmp_path / "calls"

    def make(party):
        def rate(plan):
            with open(calls, "a") as file:
                file.write(f"{plan.index} {party} {os.getpid()}\n")
            return plan.learning_rate

        model = scaffold.Model()
        return demofl.pytorch.PyTorchTrainer(
            model, scaffold.PARTS[party], scaffold.cross_entropy, steps=scaffold.STEPS, local="c_i", sample_count=1, schedule=rate,
            optimizer=lambda weights, plan: scaffold.CorrectedSGD(model, weights, plan))

    for rounds in (2, 4):
        parties = {"parties": 10, "trainer": make} if is_made else {"parties": [make(party) for party in range(10)]}
        result = demofl.run(
            **parties, executor=executor, strategy=scaffold.Scaffold(), evaluate=scaffold.evaluate, rounds=rounds, resume=rounds == 4,
            folder=tmp_path / "run", fraction=0.5, lr=scaffold.RATE, batch=60, seed=1, progress=False, heartbeat="9s")

    rows = [[*map(int, line.split())] for line in calls.read_text().splitlines()]
    for name, expected in plain_scaffold([{party for index, party, _ in rows if index == wanted} for wanted in range(1, 5)]).items():
        assert result.model[name] == pytest.approx(expected, abs=1e-4)
    assert os.getpid() not in {process for *_, process in rows} and len(result.history.loss.dropna()) == 4
