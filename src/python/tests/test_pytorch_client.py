"""A PyTorch module in a script's own loop."""

import numpy as np
import pytest
from own_loop import plan, script

import demofl
from demofl import safetensors

SOURCE = """
    import torch
    model = torch.nn.ParameterDict({name: torch.nn.Parameter(torch.zeros(1), name != "base") for name in ("base", "adapter", "head")})
    for round in rounds(model, local="head", evaluate=lambda: {"examples": 1, "loss": model.adapter, "training": model.training}):
        model.head.data += 1
        model.adapter.data += model.head.data
        model.base.data += round.plan.config.get("drift", 0)
        round.report(1, loss=model.head.sum(), training=model.training)
"""


def test_frozen_and_local_tensors_stay_and_a_repeated_round_is_rolled_back(tmp_path):
    model = {"adapter": np.array([10], np.float32)}
    with script(tmp_path, SOURCE) as trainer:
        trainer.save_start(tmp_path / "start")
        with pytest.raises(demofl.JobRefused, match="missing 'adapter'"):
            trainer.describe(demofl.Job("ada", "external", {"base": (1,)}))
        evaluation = trainer.evaluate(model, plan())
        updates = [trainer.train(model, plan(index)) for index in (1, 2, 2)]
        with pytest.raises(ValueError, match="training changed 'base'"):
            trainer.train(model, plan(3, config={"drift": 1}))

    assert list(safetensors.load(tmp_path / "start")) == ["adapter"]
    assert [dict(update.parameters) for update in updates] == [{"adapter": [11]}, {"adapter": [12]}, {"adapter": [12]}]
    assert (evaluation.loss_sum, evaluation.metrics, updates[0].metrics) == (10, {"training": (0, 1)}, {"training": (1, 1)})
