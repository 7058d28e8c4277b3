"""Experiments on a Ray cluster of two worker nodes, with the real program. FrameworkTests runs them in a network that has only loopback."""

import importlib.util
import os
import signal
import sys
import time

import pytest

if importlib.util.find_spec("ray") is None:  # before PyTorch, which takes seconds to load
    pytest.skip("needs Ray: run scripts/test-deps --frameworks", allow_module_level=True)
if "DEMOFL_ONLY_LOOPBACK" not in os.environ:
    pytest.skip("Ray listens on every interface: run it through FrameworkTests", allow_module_level=True)

from ray_cluster import cluster  # noqa: E402
from scaffold_reference import scaffold  # noqa: E402

import demofl  # noqa: E402
from demofl.ray import RayExecutor  # noqa: E402

pytestmark = pytest.mark.filterwarnings("error:No machine of the Ray cluster")

SETTINGS = dict(rounds=3, lr=scaffold.RATE, batch=20, seed=1, progress=False, heartbeat="30s")
PARTIES = 4


@pytest.fixture(scope="module")
def ray():
    with pytest.raises(RuntimeError, match="first call ray.init"):
        RayExecutor()
    with cluster(nodes=2, gpus=1, path=sys.path) as connected:
        yield connected


def maker(on_call=lambda party, plan: None):
    """All parties get the same module, and each has local tensors in it."""
    model = scaffold.Model()

    def make(party):
        def rate(plan):
            on_call(party, plan)
            return plan.learning_rate

        return demofl.pytorch.PyTorchTrainer(
            model, scaffold.PARTS[party], scaffold.cross_entropy, steps=scaffold.STEPS, local="c_i", sample_count=1, schedule=rate,
            optimizer=lambda weights, plan: scaffold.CorrectedSGD(model, weights, plan))

    return make


def run(make, folder, executor=None):
    return demofl.run(PARTIES, trainer=make, executor=executor, strategy=scaffold.Scaffold(), folder=folder, **SETTINGS).model


class Counted:
    """Notes each process that unpickles it."""

    def __init__(self, path):
        self.path = path

    def __setstate__(self, state):
        vars(self).update(state)
        with open(self.path, "a") as file:
            file.write(f"{os.getpid()}\n")


def test_the_model_equals_a_run_without_an_executor_although_a_worker_is_killed(ray, tmp_path, monkeypatch):
    killed = tmp_path / "killed"
    counted = Counted(tmp_path / "opened")
    stored = []
    put = ray.put
    monkeypatch.setattr(ray, "put", lambda value: stored.append(len(value)) or put(value))

    def kill_once(party, plan):
        if counted and (party, plan.index) == (2, 2) and not killed.exists():
            killed.touch()
            os.kill(os.getpid(), signal.SIGKILL)

    expected = run(maker(), tmp_path / "alone")
    with RayExecutor() as executor:
        model = run(maker(kill_once), tmp_path / "ray", executor)

    assert killed.exists() and max(abs(values).max() for values in expected.values()) > 0.1
    for name, values in expected.items():
        assert model[name] == pytest.approx(values, abs=1e-5)
    assert len(stored) == 1 + SETTINGS["rounds"]
    workers = counted.path.read_text().split()
    assert len(workers) == len(set(workers)) and str(os.getpid()) not in workers


def test_a_trainers_exception_ends_the_run_without_a_repeat(ray, tmp_path):
    calls = tmp_path / "calls"

    def fail(party, plan):
        if party == 1:
            with open(calls, "a") as file:
                file.write("call\n")
            raise KeyError("no such scan")

    with RayExecutor() as executor, pytest.raises(demofl.Error, match="node-002 failed.*no such scan") as failure:
        run(maker(fail), tmp_path / "run", executor)

    assert type(failure.value.__cause__) is KeyError and "in fail" in str(failure.value.__cause__.__cause__)
    assert calls.read_text() == "call\n"


def test_a_call_reserves_its_share_of_a_gpu_and_frees_it_by_ending_its_worker(ray):
    def reserved():
        return ray.get_runtime_context().get_assigned_resources(), os.getpid()

    with RayExecutor(num_cpus=0.5, num_gpus=0.25) as executor:
        answers = [executor.submit(reserved).result() for _ in range(3)]

    assert all(resources == {"CPU": 0.5, "GPU": 0.25} for resources, _ in answers)
    assert len({process for _, process in answers}) == len(answers)


@pytest.mark.parametrize("resources", [{"num_cpus": 2}, {"num_gpus": 2}])
def test_resources_that_no_machine_has_get_a_warning(ray, resources):
    with pytest.warns(demofl.RunWarning, match="waits until one joins") as warned:
        RayExecutor(**resources)

    assert [warning.message.code for warning in warned] == ["executor-lacks-resources"]


def test_a_cancelled_call_frees_its_worker(ray, tmp_path):
    def block(pipe):
        with open(pipe, "w"):
            pass
        time.sleep(3600)

    pipes = [tmp_path / "first", tmp_path / "second"]
    with RayExecutor() as executor:
        endless = []
        for pipe in pipes:
            os.mkfifo(pipe)
            endless.append(executor.submit(block, pipe))
            pipe.read_text()  # returns once the call has begun
        waiting = executor.submit(int, "7", base=10)
        assert all(future.cancel() for future in endless)
        assert waiting.result(timeout=120) == 7
    with pytest.raises(RuntimeError, match="shut down"):
        executor.submit(int)
