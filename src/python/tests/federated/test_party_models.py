"""Each party's own model after a run, and the tensors in which the parties must not differ."""

import warnings

import numpy as np
import pytest
from torch_reference import PAIRS, X, data, nn, pytorch, torch, trainer_of

import demofl
from parties import leaves_nothing  # noqa: F401

JOB = dict(rounds=4, lr=0.5, seed=1, progress=False)


@pytest.mark.parametrize("is_made", [True, False])
def test_the_result_has_each_partys_own_head(is_made):
    model = nn.Sequential(nn.Linear(3, 8), nn.ReLU(), nn.Linear(8, 3))

    def make(index):
        return trainer_of(model, data.TensorDataset(X, torch.full((12,), index)), local="2")

    result = demofl.simulate(3, trainer=make, **JOB) if is_made else demofl.simulate([make(index) for index in range(3)], **JOB)

    with pytest.raises(ValueError, match="no part in the run.*party_model"):
        make(2).load_result(result.model)
    for index in range(3):
        pytorch.load(model, demofl.Result(result.folder).party_model(f"node-00{index + 1}"))
        assert model(X).argmax(1).tolist() == [index] * 12
    with pytest.raises(KeyError, match="no local tensors of 'node-004'"):
        result.party_model("node-004")


def with_frozen_bias(party):
    model = nn.Linear(3, 2)
    nn.init.constant_(model.bias, party).requires_grad_(False)
    return trainer_of(model, PAIRS)


def with_permutation(party):
    model = nn.Linear(3, 2)
    model.register_buffer("order", torch.tensor([2, 0, 1]).roll(party))
    return trainer_of(model, PAIRS)


@pytest.mark.parametrize("is_made", [True, False])
@pytest.mark.parametrize("make", [with_frozen_bias, with_permutation])
def test_a_local_run_compares_the_tensors_that_no_fingerprint_covers(make, is_made):
    def simulate(function):
        return demofl.simulate(3, trainer=function, **JOB) if is_made else demofl.simulate(map(function, range(3)), **JOB)

    assert simulate(lambda party: make(0)).warnings == []
    with pytest.raises(demofl.Error, match="differ from those of another party"):
        simulate(make)


def test_a_logistic_regression_reaches_the_pooled_fit_from_given_arrays_and_stays_there():
    linear = pytest.importorskip("sklearn.linear_model")
    from demofl.scikit import SklearnTrainer
    random = np.random.default_rng(0)
    rows = random.normal(size=(90, 2))
    labels = (rows[:, 0] + random.normal(size=90) > 0).astype(int)
    job = dict(start={"coef": np.ones((1, 2)), "intercept": np.zeros(1)}, folder="run", progress=False)

    for rounds in (20, 25):
        trainers = [SklearnTrainer(linear.LogisticRegression(), rows[site::3], labels[site::3], [0, 1]) for site in range(3)]
        with warnings.catch_warnings():
            warnings.simplefilter("error", demofl.RunWarning)
            demofl.simulate(trainers, rounds=rounds, resume=rounds > 20, **job)

    np.testing.assert_allclose(trainers[0].estimator.coef_, linear.LogisticRegression(tol=1e-10).fit(rows, labels).coef_, rtol=1e-4)


def test_a_simulation_that_drops_parties_does_not_take_a_late_one_for_restarted():
    result = demofl.simulate([trainer_of(nn.Linear(3, 2), PAIRS, local="bias") for _ in range(8)], dropout=0.4, **JOB)

    assert len(result.sampled[1]) < 8 and "local-state-missing" not in [found.code for found in result.diagnostics]


def test_a_restarted_node_remembers_that_its_party_has_trained(tmp_path):
    def run(**more):
        return demofl.run([trainer_of(nn.Linear(3, 2), PAIRS, local="bias") for _ in range(3)], folder="run", progress=False, **more)

    run(rounds=1, heartbeat="9s")
    for path in (tmp_path / "run" / "local").iterdir():
        path.unlink()

    with pytest.raises(demofl.Error, match="local tensors of its earlier rounds were lost"):
        run(rounds=2, heartbeat="9s", resume=True)
