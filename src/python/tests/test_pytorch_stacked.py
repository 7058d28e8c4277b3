"""A stack either gives each party the update that it makes alone, or says why it cannot. No program takes part."""

import functools

import numpy as np
import pytest
from torch_reference import F, data, nn, plan, start_of, torch, trainer_of

from demofl._torch.together import CannotStack, Group

SIZES = [9, 5, 1, 8]
SETTINGS = dict(batch_size=4, momentum=0.5, weight_decay=0.01, proximal=0.1, repeatable=True)


class Noisy(nn.Linear):
    def __init__(self):
        super().__init__(3, 2)
        self.generator = np.random.default_rng(0)

    def forward(self, inputs):
        return super().forward(inputs) + 1e-7 * self.generator.normal()


def mlp(*layers):
    return nn.Sequential(nn.Linear(3, 4), *layers, nn.Tanh(), nn.Linear(4, 2))


def trainers_of(model, inputs=lambda party, size: torch.randn(size, 3), **options):
    parts = [data.TensorDataset(inputs(party, size), torch.arange(size) % 2) for party, size in enumerate(SIZES)]
    return [trainer_of(model, part, **options) for part in parts]


def with_plans(trainers):
    return [(trainer, plan(seed=seed, **SETTINGS)) for seed, trainer in enumerate(trainers)]


def with_frozen_layer():
    model = mlp()
    model[0].requires_grad_(False)
    return trainers_of(model)


@pytest.mark.parametrize("make", [
    lambda: trainers_of(mlp(), loss=nn.CrossEntropyLoss(torch.tensor([1.0, 5.0]))),
    lambda: trainers_of(mlp(nn.LayerNorm(4)), loss=functools.partial(F.cross_entropy, reduction="sum")),
    lambda: trainers_of(nn.Sequential(nn.ReLU(inplace=True), mlp())),
    with_frozen_layer,
], ids=["class weights", "summed", "inputs changed in place", "frozen layer"])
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


def with_embedding():
    model = nn.Sequential(nn.Embedding(4, 2), nn.Flatten(), nn.Linear(6, 2))
    return trainers_of(model, inputs=lambda party, size: torch.randint(-int(party == 1), 4, (size, 3)))


def with_counting_loss():
    state = {"calls": 0}

    def loss(output, target):
        state["calls"] += 1
        return F.cross_entropy(output, target) * (1 if state["calls"] < 9 else 2)

    return trainers_of(mlp(), loss=loss)


def with_metric_of_weights():
    model = mlp()
    return trainers_of(model, metrics={"norm": lambda output, target: (model[0].weight.norm(), 1)})


def changed(change):
    model = mlp()
    loss = nn.CrossEntropyLoss()
    change(model, loss)
    return trainers_of(model, loss=loss)


@pytest.mark.parametrize("make, reason", [
    (with_embedding, "Embedding is not among"),
    (lambda: trainers_of(Noisy()), "Noisy is not among"),
    (with_counting_loss, "the loss is not among"),
    (lambda: trainers_of(mlp(), forward=lambda model, batch: (model(batch[0]), batch[1])), "forward="),
    (with_metric_of_weights, "a metric reads"),
    (lambda: changed(lambda model, loss: loss.register_forward_hook(lambda *_: None)), "hooks"),
    (lambda: changed(lambda model, loss: setattr(model[1], "forward", torch.sin)), "hooks"),
], ids=["embedding", "generator", "counter", "forward", "metric", "hook", "replaced method"])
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


@pytest.mark.parametrize("label", [-1, 2])
def test_a_class_outside_the_output_fails_as_it_does_alone(label):
    trainers = trainers_of(mlp())
    trainers[1]._dataset._data.tensors[1][0] = label

    with pytest.raises((IndexError, RuntimeError), match="out of bounds"):
        Group(trainers[0]).train(start_of(trainers[0]), with_plans(trainers))
