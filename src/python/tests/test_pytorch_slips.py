"""Ordinary slips with PyTorchTrainer, each beside the correct use that must stay silent."""

import functools
import warnings

import pytest
from torch_reference import F, PAIRS, X, Y, data, nn, plan, pytorch, torch

import demofl
from demofl._warnings import JobWarnings, sent_to

Adam = torch.optim.Adam
schedulers = torch.optim.lr_scheduler
WEIGHTS = torch.tensor([1.0, 20.0])


class Stream(data.IterableDataset):
    def __init__(self, shuffles):
        self.shuffles = shuffles

    def __iter__(self):
        return (PAIRS[row] for row in (torch.randperm(12) if self.shuffles else range(12)))


class Augmented(data.TensorDataset):
    def __getitem__(self, row):
        return X[row] + torch.randn(3), Y[row]


def warnings_of(keys, dataset=PAIRS, decay=0.1, **options):
    """Three rounds, each with a new trainer, as under trainer=."""
    issued = JobWarnings()
    model = nn.Linear(3, 2)
    issued.begin(demofl.Job("a", "external", {}, keys=keys))
    with sent_to(issued.add), warnings.catch_warnings(record=True):
        for number in (1, 2, 3):
            trainer = pytorch.PyTorchTrainer(model, dataset, F.cross_entropy, **options)
            trainer.train(pytorch.tensors_of(model), plan(round=number, batch_size=3, learning_rate=0.05, weight_decay=decay))
    return [found.text for found in issued.diagnostics]


@pytest.mark.parametrize("keys, options, words", [
    ((), {"optimizer": torch.optim.AdamW}, "AdamW trains with the job's default lr"),
    ((), {"optimizer": lambda weights, given: Adam(weights, given.learning_rate)}, "usual rate is 0.001"),
    (("lr",), {"optimizer": functools.partial(Adam, lr=1e-3)}, "sets lr"),
    (("lr",), {"optimizer": lambda weights, given: Adam(weights)}, "sets lr"),
    (("lr",), {"schedule": lambda given: 0.1 / given.index}, "sets lr"),
    (("lr", "weight-decay"), {"optimizer": lambda weights, given: Adam(weights, given.learning_rate)}, "sets weight-decay"),
    (("lr", "weight-decay"), {"optimizer": torch.optim.AdamW, "decay": 0}, "AdamW keeps its own 0.01"),
    (("epochs",), {"steps": 2}, "sets epochs"),
    (("batch",), {"dataset": data.DataLoader(PAIRS, 4)}, "sets batch"),
    ((), {"dataset": data.DataLoader(PAIRS, 3, sampler=range(12)), "steps": 2}, "same first batches"),
    ((), {"dataset": Stream(shuffles=False), "steps": 2}, "same first batches"),
    ((), {"scheduler": functools.partial(schedulers.ExponentialLR, gamma=0.5)}, "restarts in each round")])
def test_slip_warns_once(keys, options, words):
    (text,) = warnings_of(keys, **options)

    assert words in text


@pytest.mark.parametrize("dataset", [PAIRS, Augmented(X, Y)])
def test_steps_that_never_reach_the_end_of_an_unshuffled_loader_are_refused(dataset):
    with pytest.raises(ValueError, match="same first batches.*unless the dataset samples at random.*shuffle=True"):
        warnings_of((), data.DataLoader(dataset, 3), steps=2)


@pytest.mark.parametrize("keys, options", [
    ((), {"optimizer": torch.optim.SGD}),
    (("lr", "epochs", "batch", "weight-decay"), {"optimizer": Adam}),
    (("lr", "weight-decay"), {"optimizer": Adam, "decay": 0}),
    (None, {"optimizer": Adam, "steps": 2}),
    ((), {"optimizer": functools.partial(Adam, lr=1e-3)}),
    ((), {"optimizer": Adam, "schedule": lambda given: 0.05}),
    (("lr",), {"schedule": lambda given: given.learning_rate / given.index}),
    (("batch",), {"dataset": data.DataLoader(PAIRS, 3)}),
    ((), {"dataset": data.DataLoader(PAIRS, 3), "steps": 4}),
    ((), {"dataset": data.DataLoader(PAIRS, 3, shuffle=True), "steps": 3}),
    ((), {"dataset": Stream(shuffles=True), "steps": 3}),
    ((), {"dataset": Stream(shuffles=False), "steps": 5}),
    ((), {"scheduler": lambda optimizer, given: schedulers.ExponentialLR(optimizer, 0.5)})])
def test_correct_use_does_not_warn(keys, options):
    assert warnings_of(keys, **options) == []


@pytest.mark.parametrize("scheduler", [
    schedulers.ReduceLROnPlateau, functools.partial(schedulers.ReduceLROnPlateau, patience=2),
    lambda optimizer: schedulers.ReduceLROnPlateau(optimizer)])
def test_scheduler_that_needs_a_metric_is_refused(scheduler):
    with pytest.raises(ValueError, match="ReduceLROnPlateau.*schedule=.*patience"):
        warnings_of((), scheduler=scheduler)


@pytest.mark.parametrize("batch", [1, 5, 12])
@pytest.mark.parametrize("loss", [
    nn.CrossEntropyLoss(WEIGHTS), nn.CrossEntropyLoss(WEIGHTS, label_smoothing=0.1), nn.CrossEntropyLoss(ignore_index=0),
    functools.partial(F.cross_entropy, weight=WEIGHTS), lambda output, target: 2 * F.nll_loss(output.log_softmax(1), target, WEIGHTS)])
def test_weighted_validation_loss_is_that_of_one_batch(loss, batch):
    model = nn.Linear(3, 2)

    figures = pytorch.PyTorchTrainer(model, PAIRS, loss, holdout=PAIRS).evaluate(pytorch.tensors_of(model), plan(batch_size=batch))

    assert figures.loss_sum / figures.evaluated == pytest.approx(loss(model(X), Y).item(), rel=1e-5)


def test_weighted_loss_inside_the_module_is_that_of_one_batch():
    class Own(nn.Linear):
        def forward(self, inputs, labels):
            return {"loss": F.cross_entropy(super().forward(inputs), labels, WEIGHTS)}

    model = Own(3, 2)
    examples = [{"inputs": inputs, "labels": label} for inputs, label in PAIRS]

    figures = pytorch.PyTorchTrainer(model, examples, None, holdout=examples).evaluate(pytorch.tensors_of(model), plan(batch_size=2))

    assert figures.loss_sum / figures.evaluated == pytest.approx(model(X, Y)["loss"].item(), rel=1e-5)
