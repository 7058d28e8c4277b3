"""The best model and early stopping follow the figures that the user means, or the run is refused."""

import numpy as np
import pytest
from parties import leaves_nothing, patient_jobs  # noqa: F401
from test_flower import NumPyClient

import demofl

pytestmark = pytest.mark.filterwarnings("error::demofl.RunWarning")

SETTINGS = dict(start={"0": np.zeros(1)}, rounds=4, progress=False, election_window="0ms")


class Overfitting(NumPyClient):
    """Adds 1 in each round, with a perfect training loss. The model of round 2 validates best."""

    def fit(self, parameters, config):
        return [parameters[0] + 1], 20, {"train_loss": 0.0}

    def evaluate(self, parameters, config):
        error = abs(float(parameters[0][0]) - 2)
        return error, 20, {"accuracy": 1 - error / 4}


def clients():
    return [Overfitting() for _ in range(3)]


@pytest.mark.parametrize("keys, final", [
    ({"best_by": "accuracy"}, 4), ({"stop_loss": 0.5}, 2),
    ({"best_by": "loss", "rule": "median", "layout": "plain", "options": {"allow_plain": True}}, 4)])
def test_flower_clients_evaluate_every_model_that_a_decision_rests_on(keys, final):
    result = demofl.run(clients(), **keys, **SETTINGS)

    assert (result.best["0"][0], result.model["0"][0]) == pytest.approx((2, final), abs=1e-4)


def test_early_stopping_beside_a_function_needs_a_named_metric_of_the_parties():
    keys = dict(SETTINGS, patience=1, evaluate=lambda model: {"weight": float(model["0"][0])})
    with pytest.raises(ValueError, match="patience would follow the parties' own figures"):
        demofl.run(clients(), **keys)

    assert demofl.run(clients(), best_by="loss", **keys).best["0"][0] == pytest.approx(2, abs=1e-4)
