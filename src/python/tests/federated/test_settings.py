"""A trainer's settings hold wherever a job begins."""

from pathlib import Path

import numpy as np
import pytest

import demofl
from demofl import safetensors
from demofl._command.program import Process, ask
from parties import Stepper, leaves_nothing, patient_jobs  # noqa: F401
from test_connect import server  # noqa: F401

PARTY = """
import numpy as np
from sklearn.neural_network import MLPRegressor
from demofl.scikit import SklearnTrainer

def trainer():
    return SklearnTrainer(MLPRegressor(hidden_layer_sizes=2, solver="sgd", learning_rate_init=1e-5, batch_size=7), np.eye(2), [0, 1])
"""


@pytest.fixture
def service(server):  # noqa: F811
    return demofl.connect(server, token_file="server/admin.token")


def test_an_estimators_settings_are_the_defaults_of_every_job(service):
    pytest.importorskip("sklearn")
    party = {}
    exec(PARTY, party)
    Path("party.py").write_text(PARTY)
    Path("job.yaml").write_text("batch: 9\nrounds: 1\n")
    ask("run", "job.yaml", "--trainer=party.py:trainer", "--folder=run", "--set=heartbeat=9s")
    first = demofl.Result("run").report["job"]
    resumed = demofl.run([party["trainer"]() for _ in range(3)], "job.yaml", folder="run", resume=True, rounds=2)
    jobs = [
        service.submit(start=party["trainer"](), batch=9), service.submit("job.yaml", start=party["trainer"]()),
        *(service.submit(start=file, batch=9) for file in ("run/start.safetensors", resumed.model_path))]

    for job in [first, resumed.report["job"], *(job.info()["settings"] for job in jobs)]:
        assert [float(job[key]) for key in ("lr", "batch", "momentum")] == [1e-5, 9, 0.9]
    assert resumed.warnings == []


def test_an_export_omits_the_solvers_sums_unless_it_is_told_to_keep_them():
    linear = pytest.importorskip("sklearn.linear_model")
    from demofl.scikit import SklearnTrainer
    SklearnTrainer(linear.Ridge(), np.eye(2), [0, 1]).save_start("start")
    safetensors.save("fit.safetensors", {**dict(reversed(safetensors.load("start").items())), "coef": [2, 3]})
    for options, has_sums in [(["--solver=keep"], True), (["--solver=omit"], False), ([], False)]:
        with Process(["model", "export", "fit.safetensors", "--out=out.safetensors", *options]) as process:
            list(process.events())
        assert ("solver.moments" in safetensors.load("out.safetensors")) == has_sums
    np.testing.assert_equal(safetensors.load("out.safetensors"), {"coef": [2, 3], "intercept": [0]})


class Measuring(Stepper):
    def _metric_names(self):
        return ["recall"]


def test_metrics_that_a_submitted_job_overlooks_warn(service, recwarn):
    for metrics in (None, []):
        service.submit(start=Measuring(0), metrics=metrics)
        assert sum("metrics=['recall']" in str(caught.message) for caught in recwarn) == 1


def test_a_run_that_began_without_its_classifiers_rate_resumes(monkeypatch):
    linear = pytest.importorskip("sklearn.linear_model")
    from demofl.scikit import SklearnTrainer
    estimator = linear.SGDClassifier(learning_rate="constant", eta0=0.003)
    trainers = [SklearnTrainer(estimator, np.eye(2), [0, 1], [0, 1]) for _ in range(3)]
    with monkeypatch.context() as release_4, pytest.warns(demofl.RunWarning):
        release_4.setattr(SklearnTrainer, "job_defaults", lambda _: {"batch": 1})
        demofl.run(trainers, rounds=1, folder="run")

    with pytest.warns(demofl.RunWarning, match="eta0=0.003, but trains with 0.05"):
        assert demofl.run(trainers, rounds=2, folder="run", resume=True).report["job"]["lr"] == "0.05"


def test_frozen_weights_are_compared_in_a_run_that_starts_from_arrays():
    torch = pytest.importorskip("torch")
    from demofl.pytorch import PyTorchTrainer
    data = torch.utils.data.TensorDataset(torch.ones(4, 8), torch.ones(4, 1))
    models = [torch.nn.Sequential(torch.nn.Linear(8, 8).requires_grad_(False), torch.nn.Linear(8, 1, bias=False)) for _ in range(3)]

    with pytest.raises(demofl.Error, match="frozen weights '0.weight' differ"):
        demofl.run([PyTorchTrainer(model, data, torch.nn.MSELoss()) for model in models], start={"1.weight": np.ones((1, 8))}, rounds=1)
