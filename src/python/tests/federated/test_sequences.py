"""Several runs with the same trainers, in real federations."""

import contextlib

import numpy as np
import pytest
from parties import leaves_nothing, patient_jobs  # noqa: F401
from test_connect import server  # noqa: F401

import demofl

torch = pytest.importorskip("torch")

from demofl.pytorch import PyTorchTrainer, tensors_of  # noqa: E402

SETTINGS = dict(lr=0.5, momentum=0, progress=False)


class Personal(PyTorchTrainer):
    """A frozen base, a shared layer and a local head. One batch is the whole dataset, so the order of examples has no effect."""

    fails_in = None

    def __init__(self, site):
        torch.manual_seed(0)
        model = torch.nn.Sequential(torch.nn.Linear(4, 8).requires_grad_(False), torch.nn.Linear(8, 4), torch.nn.Linear(4, 2))
        rows = torch.randn(16, 4)
        super().__init__(model, list(zip(rows, (rows[:, site] > 0).long())), torch.nn.functional.cross_entropy, local="2")

    def describe(self, job):
        self.job = job
        return super().describe(job)

    def train(self, parameters, plan):
        update = super().train(parameters, plan)
        if plan.index == self.fails_in:
            raise RuntimeError("out of memory")
        return update


def assert_is_after(rounds, model):
    """Compares with federated averaging of new trainers."""
    trainers = [Personal(site) for site in range(3)]
    mean = {name: array for name, array in tensors_of(trainers[0].model).items() if name.startswith("1.")}
    for index in range(1, rounds + 1):
        updates = [trainer.train(mean, demofl.Plan("a", index, 1, 32, 0.5, 0, 0, 0, 0)).parameters for trainer in trainers]
        mean = {name: np.mean([update[name] for update in updates], axis=0) for name in mean}
    np.testing.assert_allclose(model["1.weight"], mean["1.weight"], atol=1e-5)


def test_a_failed_run_leaves_its_last_commit_and_the_next_says_that_it_continues():
    trainers = [Personal(site) for site in range(3)]
    trainers[0].save_start("start.safetensors")
    trainers[0].fails_in = 2
    with pytest.raises(demofl.Error, match="out of memory"):
        demofl.run(trainers, rounds=3, **SETTINGS)
    assert_is_after(1, tensors_of(trainers[0].model))
    assert "momentum" in trainers[0].job.keys and "batch" not in trainers[0].job.keys
    trainers[0].fails_in = None

    with pytest.warns(demofl.RunWarning, match="an earlier run left"):
        assert_is_after(2, demofl.run(trainers, rounds=1, **SETTINGS).model)

    afresh = demofl.run(trainers, start="start.safetensors", rounds=1, **SETTINGS)
    assert_is_after(1, afresh.model)
    assert afresh.warnings == []


def test_nodes_that_stay_continue_local_tensors_only_from_their_result(server):  # noqa: F811
    service = demofl.connect(server, token_file="server/admin.token")
    trainers = [Personal(site) for site in range(3)]
    with contextlib.ExitStack() as nodes:
        for site, trainer in enumerate(trainers):
            nodes.enter_context(demofl.join(server, trainer, name=f"site-{site}", stay=True, train_unasked=True, wait=False))
        first, second = (service.run(start=Personal(0), parties=3, rounds=rounds, **SETTINGS) for rounds in (2, 1))
        third = service.run(start=first.model_path, model="external", parties=3, rounds=1, **SETTINGS)
    assert_is_after(1, second.model)
    assert_is_after(3, third.model)
    job = trainers[0].job
    assert "0.weight" in job.frozen_fingerprint and "momentum" in job.keys and "batch" not in job.keys
