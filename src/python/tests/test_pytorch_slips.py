"""Ordinary slips with PyTorchTrainer, each beside the correct use that must stay silent."""

import copy
import functools
import warnings

import pytest
from torch_reference import F, PAIRS, X, Y, assert_matches, data, nn, plan, pytorch, torch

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


@pytest.mark.parametrize("keys, options, reference", [
    ((), {"optimizer": torch.optim.AdamW}, torch.optim.AdamW),
    ((), {"optimizer": torch.optim.Adadelta}, torch.optim.Adadelta),
    ((), {"optimizer": functools.partial(Adam, eps=0.1)}, functools.partial(Adam, eps=0.1)),
    ((), {"optimizer": Adam, "schedule": lambda given: given.learning_rate / 2}, functools.partial(Adam, lr=0.0005)),
    ((), {"optimizer": lambda weights, given: torch.optim.RMSprop(weights, given.learning_rate)}, torch.optim.RMSprop),
    ((), {"optimizer": lambda weights, given: Adam(weights, given.learning_rate), "schedule": lambda given: given.learning_rate / 2},
     functools.partial(Adam, lr=0.0005)),
    ((), {"optimizer": lambda weights, given: Adam(weights, 0.2)}, functools.partial(Adam, lr=0.2)),
    ((), {"optimizer": torch.optim.SGD}, functools.partial(torch.optim.SGD, lr=0.05)),
    (("lr",), {"optimizer": Adam}, functools.partial(Adam, lr=0.05))])
def test_an_optimiser_has_its_own_rate_unless_the_job_sets_one(keys, options, reference):
    model = nn.Linear(3, 2)
    plain = copy.deepcopy(model)
    optimizer = reference(plain.parameters())
    F.cross_entropy(plain(X), Y).backward()
    optimizer.step()
    trainer = pytorch.PyTorchTrainer(model, PAIRS, F.cross_entropy, **options)
    trainer.describe(demofl.Job("a", "external", {}, keys=keys))

    update = trainer.train(pytorch.tensors_of(model), plan(epochs=1, learning_rate=0.05))

    assert_matches(update.parameters, plain.state_dict())


def test_groups_of_which_only_some_have_the_default_rate_are_refused():
    model = nn.Linear(3, 2)

    def optimizer(weights, given):
        return Adam([{"params": [model.weight], "lr": given.learning_rate / 10}, {"params": [model.bias]}], given.learning_rate)

    trainer = pytorch.PyTorchTrainer(model, PAIRS, F.cross_entropy, optimizer=optimizer)
    trainer.describe(demofl.Job("a", "external", {}, keys=()))

    with pytest.raises(ValueError, match="set lr in the job"):
        trainer.train(pytorch.tensors_of(model), plan())


def test_a_batch_without_targets_counts_in_no_figure():
    targets = Y.clone()
    targets[5] = -100
    model = nn.Linear(3, 2)
    trainer = pytorch.PyTorchTrainer(model, data.TensorDataset(X, targets), F.cross_entropy)

    update = trainer.train(pytorch.tensors_of(model), plan(batch_size=1, learning_rate=0.0))

    assert update.evaluated == 11
    assert update.loss_sum / 11 == pytest.approx(F.cross_entropy(model(X), targets).item())


def test_a_loss_that_is_not_a_number_for_another_cause_is_kept():
    rows = X.clone()
    rows[11] = torch.nan
    model = nn.Linear(3, 2)
    trainer = pytorch.PyTorchTrainer(model, data.DataLoader(data.TensorDataset(rows, Y), 1), F.cross_entropy)

    assert trainer.train(pytorch.tensors_of(model), plan(epochs=1, batch_size=1)).loss_sum == pytest.approx(torch.nan, nan_ok=True)


@pytest.mark.parametrize("values, is_named", [
    (torch.ones(1, 1, 8, 8, dtype=torch.bool).tril(), False), (torch.full((8, 8), -torch.inf).triu(1), False),
    (torch.ones(8, 8, dtype=torch.uint8).tril().triu(-2), False), (torch.arange(8).expand(1, -1), False),
    (torch.tensor([2, 0, 3, 1]), True), (torch.arange(64).reshape(8, 8) < 20, True),
], ids=["causal", "additive", "window", "positions", "permutation", "other mask"])
def test_a_buffer_that_follows_from_its_shape_is_no_unchecked_weight(values, is_named, warned):
    model = nn.Linear(3, 2)
    model.register_buffer("mask", values)

    pytorch.PyTorchTrainer(model, PAIRS, F.cross_entropy).describe(demofl.Job("a", "external", {}))

    assert ("neither averaged nor compared" in warned()) == is_named
