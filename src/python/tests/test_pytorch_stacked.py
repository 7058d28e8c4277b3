"""A stack either gives each party the update that it makes alone, or says why it cannot. No program takes part."""

import random

import numpy as np
import pytest
from torch_reference import F, data, nn, plan, start_of, torch, trainer_of

from demofl._torch.together import CannotStack, Group

SIZES = [9, 5, 1, 8]
SETTINGS = dict(batch_size=4, momentum=0.5, weight_decay=0.01, proximal=0.1, repeatable=True)


class Apply(nn.Module):
    def __init__(self, function):
        super().__init__()
        self.function = function

    def forward(self, inputs):
        return self.function(inputs)


class Prepared(nn.Linear):
    """Calls a function on itself before each pass."""

    def __init__(self, prepare):
        super().__init__(3, 2)
        self.prepare = prepare

    def forward(self, inputs):
        self.prepare(self)
        return super().forward(inputs)


def mlp(*layers):
    return nn.Sequential(nn.Linear(3, 4), *layers, nn.Tanh(), nn.Linear(4, 2))


def trainers_of(model, inputs=lambda party, size: torch.randn(size, 3), **options):
    parts = [data.TensorDataset(inputs(party, size), torch.arange(size) % 2) for party, size in enumerate(SIZES)]
    return [trainer_of(model, part, **options) for part in parts]


def with_plans(trainers):
    return [(trainer, plan(seed=seed, **SETTINGS)) for seed, trainer in enumerate(trainers)]


def penalised(weights_of):
    model = mlp()
    weights = weights_of(model)
    return trainers_of(model, loss=lambda output, target: F.cross_entropy(output, target) + 1e-4 * sum(w.square().sum() for w in weights()))


def with_frozen_layer():
    model = mlp()
    model[0].requires_grad_(False)
    return trainers_of(model)


@pytest.mark.parametrize("make", [
    lambda: trainers_of(mlp(), loss=nn.CrossEntropyLoss(torch.tensor([1.0, 5.0]))),
    lambda: penalised(lambda model: model.parameters),
    lambda: trainers_of(nn.Sequential(Apply(lambda inputs: inputs.div_(2)), mlp())),
    with_frozen_layer,
], ids=["class weights", "own penalty", "inputs changed in place", "frozen layer"])
def test_each_party_gets_the_update_that_it_makes_alone_and_keeps_its_data(make):
    trainers = make()
    start = start_of(trainers[0])
    inputs = trainers[0]._dataset._data.tensors[0]
    before = inputs.clone()

    answers = Group(trainers[0]).train(start, with_plans(trainers))

    assert torch.equal(inputs, before)
    for (trainer, own), (vector, update) in zip(with_plans(trainers), answers):
        alone = trainer.train(start, own)
        expected = np.concatenate([array.ravel() for array in alone.parameters.values()])
        np.testing.assert_allclose(np.frombuffer(vector, np.float32), expected, atol=1e-6)
        assert (update.loss_sum, update.correct) == (pytest.approx(alone.loss_sum, abs=1e-5), alone.correct)


def with_padding():
    """The first party's texts are not padded."""
    model = nn.Sequential(nn.Embedding(4, 2, padding_idx=0), nn.Flatten(), nn.Linear(6, 2))
    return trainers_of(model, inputs=lambda party, size: torch.randint(int(party == 0), 4, (size, 3)))


def with_metric_of_weights():
    model = mlp()
    return trainers_of(model, metrics={"norm": lambda output, target: (model[0].weight.norm(), 1)})


def kept_weights(model):
    return list(model.parameters()).copy


def clip_gradient(hidden):
    if hidden.requires_grad:
        hidden.register_hook(lambda gradient: gradient.clamp(-1, 1))
    return hidden


def constrain(layer):
    layer.weight.data = layer.weight.data.clamp(-1, 1)


@pytest.mark.parametrize("make, reason", [
    (with_padding, "padding_idx"),
    (lambda: penalised(kept_weights), "reads weights"),
    (with_metric_of_weights, "reads weights"),
    (lambda: trainers_of(mlp(Apply(lambda hidden: hidden * (random.random() > 0.01)))), "random numbers"),
    (lambda: trainers_of(mlp(Apply(lambda hidden: hidden + 1e-6 * np.random.randn()))), "random numbers"),
    (lambda: trainers_of(mlp(Apply(clip_gradient))), "hooks"),
    (lambda: trainers_of(Prepared(lambda layer: setattr(layer, "calls", getattr(layer, "calls", 0) + 1))), "own attributes"),
    (lambda: trainers_of(Prepared(constrain)), r"\.data"),
], ids=["padding", "kept weights", "metric", "random", "numpy", "hook", "counter", "constraint"])
def test_a_difference_that_one_batch_hides_is_refused(make, reason):
    trainers = make()

    with pytest.raises(CannotStack, match=reason):
        Group(trainers[0]).train(start_of(trainers[0]), with_plans(trainers))
    assert all(weight.isfinite().all() for weight in trainers[0].model.parameters())


def test_a_layer_that_is_frozen_after_the_first_round_is_not_trained():
    trainers = trainers_of(mlp())
    start = start_of(trainers[0])
    group = Group(trainers[0])
    group.train(start, with_plans(trainers))

    trainers[0].model[0].requires_grad_(False)

    with pytest.raises(CannotStack, match="trained parameters"):
        group.train(start, with_plans(trainers))
