"""A site reports no score that a direct call of ``dice`` may have computed from misread input."""

from concurrent.futures import ThreadPoolExecutor

import numpy as np
import pytest
from own_loop import plan, script
from torch_reference import pytorch, torch

import demofl
from demofl._local.simulated import Shipped
from demofl._serving.seeding import GENERATORS

MODEL = {"w": np.ones(2, np.float32)}
MASKS = torch.tensor([1., 0., 0., 1.])
LOGITS = torch.tensor([2., -2., 1., 3.])  # two true positives and a false one
PROBABILITIES = LOGITS.sigmoid()


class Segmenter:
    """Scores its batches with one call of ``dice``, and reports the first batch's score also as its accuracy."""

    def __init__(self, *batches, other_head=None):
        self.batches = batches
        self.other_head = other_head

    def describe(self, job):
        return None

    def train(self, parameters, plan):
        figures = self.evaluate(parameters, plan)
        return demofl.Update(parameters, 4, figures.loss_sum, figures.correct, 4, figures.metrics)

    def evaluate(self, parameters, plan):
        if self.other_head is not None:
            pytorch.dice(self.other_head, MASKS)
        overlap, size = [pytorch.dice(output, MASKS) for output in self.batches][0]
        return demofl.Evaluation(2.0, 4 * overlap / size, 4, {"dice": (overlap, size)})


@pytest.mark.filterwarnings("ignore::demofl.RunWarning")
@pytest.mark.parametrize("trainer, expected", [
    (Segmenter(LOGITS), (4, 5)), (Segmenter(PROBABILITIES), (0, 0)), (Segmenter(PROBABILITIES, other_head=LOGITS), (0, 0)),
    (Segmenter(PROBABILITIES, LOGITS), (4, 6))], ids=["logits", "probabilities", "beside another head", "ruled out later"])
def test_a_served_trainer_withholds_its_scores_while_a_doubt_remains(trainer, expected, serve):
    node = serve(trainer)

    _, trained = node.train(MODEL)
    [evaluated] = [reply.summary for reply in node.call(node.requests(MODEL, stage="evaluation"))]

    for summary in (trained, evaluated):
        assert [(metric.sum, metric.count) for metric in summary.metrics] == [expected]
        assert summary.has_accuracy == (expected != (0, 0)) and summary.loss_sum == 2


def test_a_trainer_on_an_executor_withholds_them_too(warned):
    with ThreadPoolExecutor(1) as executor:
        evaluation = Shipped(Segmenter(PROBABILITIES), executor, GENERATORS).evaluate(MODEL, plan())

    assert evaluation == demofl.Evaluation(2.0, 0, 4, {"dice": (0, 0)}) and "withholds" in warned()


def test_an_own_loop_withholds_them_only_in_the_rounds_that_are_in_doubt(tmp_path, warned):
    source = """
        import torch
        from demofl.pytorch import dice

        def figures():
            logits = torch.tensor([2., -2., 1., 3.])
            overlap, size = dice(logits.sigmoid() if model["w"][0] else logits, torch.tensor([1., 0., 0., 1.]))
            return {"examples": 5, "loss": 1, "dice": overlap / size}

        for round in rounds(model, evaluate=figures):
            round.report(**figures())
    """
    without_sigmoid = {"w": np.zeros(2, np.float32)}
    with script(tmp_path, source) as trainer:
        calls = [trainer.train, trainer.evaluate]
        in_doubt = [call(MODEL, plan(1)).metrics["dice"] for call in calls]
        clear = [call(without_sigmoid, plan(2)).metrics["dice"] for call in calls]

    assert in_doubt == [(0, 0), (0, 0)] and "withholds" in warned()
    assert clear == [(4, 5), (4, 5)]
