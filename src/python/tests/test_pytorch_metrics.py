"""Loss, accuracy, named metrics and schedules of the PyTorch trainer."""

import copy
from functools import partial

import pytest
from torch_reference import F, PAIRS, X, Y, assert_matches, data, nn, normed, plain_loop, plan, pytorch, start_of, torch, train, trainer_of


def scorer(*signs):
    model = nn.Linear(3, len(signs), bias=False)
    model.weight.data = torch.tensor([[sign] * 3 for sign in signs])
    return model


@pytest.mark.parametrize("loss, options, rate", [
    (nn.CrossEntropyLoss(reduction="sum"), {}, 1.2), (partial(F.cross_entropy, reduction="sum"), {}, 1.2),
    (lambda o, y: F.cross_entropy(o, y, reduction="sum"), {"reduction": "sum"}, 1.2), (nn.CrossEntropyLoss(reduction="none"), {}, 0.1)])
def test_every_reduction_reports_the_sum_over_examples(loss, options, rate):
    update = train(trainer_of(scorer(1., 0.), loss=loss, holdout=data.DataLoader(PAIRS, 5), **options))
    assert update.loss_sum == pytest.approx(F.cross_entropy(scorer(1., 0.)(X), Y, reduction="sum").item(), rel=1e-5)
    assert_matches(update.parameters, plain_loop(scorer(1., 0.), rate=rate))


@pytest.mark.parametrize("model, target, loss, expected", [
    (scorer(.1), Y.float()[:, None], nn.BCEWithLogitsLoss(), (True, 12)),
    (nn.Sequential(scorer(.1), nn.Sigmoid(), nn.Flatten(0)), Y.float(), F.binary_cross_entropy, (True, 12)),
    (scorer(1., -1.), Y, F.cross_entropy, (True, 0)), (scorer(1.), Y, lambda o, y: F.mse_loss(o[:, 0], y.float()), (False, 0)),
    (scorer(-1., 1.), torch.cat([torch.tensor([-100]), Y[1:]]), F.cross_entropy, (False, 0))])
def test_accuracy_is_right_or_not_measured(model, target, loss, expected):
    dataset = data.TensorDataset(X, target)
    update = train(trainer_of(model, dataset, loss, holdout=dataset), batch_size=5)
    assert (update.has_accuracy, update.correct) == expected


def test_an_owners_count_of_zero_is_not_an_accuracy():
    assert not train(trainer_of(normed(), correct=lambda output, target: 0)).has_accuracy
    assert train(trainer_of(normed(), correct=lambda output, target: 3)).correct == 3


@pytest.mark.parametrize("channels", [1, 2])
def test_segmentation_reports_pooled_dice_and_no_accuracy(channels, serve):
    images = torch.randn(7, 1, 4, 4)
    truth = torch.rand(7, 4, 4) > 0.5
    model = nn.Conv2d(1, channels, 1, bias=False)
    predicted = model(images)[:, 0] > 0 if channels == 1 else model(images).argmax(dim=1) == 1
    dataset = data.TensorDataset(images, truth.float()[:, None] if channels == 1 else truth.long())
    loss = F.binary_cross_entropy_with_logits if channels == 1 else F.cross_entropy
    trainer = trainer_of(model, dataset, loss, holdout=dataset, metrics={"dice": pytorch.dice})
    caller = serve(trainer)
    start = start_of(trainer)
    _, summary = caller.train(start, batch_size=3)
    assert [(m.name, m.sum, m.count) for m in summary.metrics] == [("dice", 2 * (predicted & truth).sum(), predicted.sum() + truth.sum())]
    assert summary.held_out and not summary.has_accuracy
    assert [reply.summary for reply in caller.call(caller.requests(start, stage="evaluation", batch_size=3))] == [summary]


def segmented(kind):
    """A network's output, its masks, and scikit-learn's F1 of the foreground."""
    f1 = pytest.importorskip("sklearn.metrics").f1_score
    truth = torch.randint(3, (6, 8, 8))
    logits = 2 * F.one_hot(truth).movedim(3, 1) + torch.randn(6, 3, 8, 8) - 1
    if kind == "sigmoid":
        return logits[:, :1].sigmoid(), (truth == 0)[:, None].float(), f1(truth.ravel() == 0, logits[:, 0].ravel() > 0)
    return logits, F.one_hot(truth).movedim(3, 1).float(), f1(truth.ravel(), logits.argmax(1).ravel(), labels=[1, 2], average="micro")


def own_loss(output, masks):
    return (output - masks).square().mean()


@pytest.mark.parametrize("kind, loss, options", [
    ("sigmoid", nn.BCELoss(), {}), ("one-hot", F.cross_entropy, {}), ("sigmoid", own_loss, {"logits": torch.logit}),
    ("sigmoid", own_loss, {"metrics": {"dice": partial(pytorch.dice, probabilities=True)}}),
    ("one-hot", own_loss, {"metrics": {"dice": partial(pytorch.dice, one_hot=True)}})])
def test_dice_reads_its_input_as_declared(kind, loss, options, warned):
    output, masks, expected = segmented(kind)
    options = {"metrics": {"dice": pytorch.dice}, "forward": lambda model, batch: batch, **options}
    trainer = trainer_of(normed(), None, loss, holdout=data.TensorDataset(output, masks), **options)

    total, count = trainer.evaluate(pytorch.tensors_of(trainer.model), plan(batch_size=4)).metrics["dice"]

    assert total / count == pytest.approx(expected) and not warned()


@pytest.mark.parametrize("kind", ["sigmoid", "one-hot"])
@pytest.mark.parametrize("metric", [pytorch.dice, lambda output, masks: pytorch.dice(output, masks)], ids=["plain", "wrapped"])
def test_a_trainer_withholds_a_doubtful_dice_until_a_batch_rules_out_the_doubt(kind, metric, warned):
    output, masks, _ = segmented(kind)
    options = {"metrics": {"dice": metric, "images": lambda output, masks: (len(masks), 1)}, "forward": lambda model, batch: batch}
    trainer = trainer_of(normed(), None, own_loss, holdout=data.TensorDataset(output, masks), **options)

    def measured():
        return trainer.evaluate(pytorch.tensors_of(trainer.model), plan(batch_size=4)).metrics

    assert measured() == {"dice": (0, 0), "images": (6, 2)} and "withholds" in warned()
    output[-1] = -1
    masks[-1] = 0
    assert measured()["dice"] == pytorch.dice(output, masks, probabilities=False, one_hot=False)


@pytest.mark.parametrize("kind, argument", [("sigmoid", "probabilities"), ("one-hot", "one_hot")])
def test_dice_asks_where_nothing_declares_its_input(kind, argument, warned):
    output, masks, _ = segmented(kind)
    pytorch.dice(output, masks, **{argument: False})
    pytorch.dice(0.1 + 0.1 * torch.rand_like(masks), (torch.rand_like(masks) > 0.5).float())  # an untrained network's logits
    assert not warned()

    pytorch.dice(output, masks)

    assert f"{argument}=True" in warned()


@pytest.mark.parametrize("loss, target", [(nn.MSELoss(), Y.float()[:, None]), (own_loss, X[:, :1]), (own_loss, Y.float()[:, None])])
def test_curves_of_a_regression_are_refused_as_such(loss, target):
    trainer = trainer_of(scorer(1.), None, loss, holdout=data.TensorDataset(X, target))
    weights = pytorch.tensors_of(trainer.model)
    with pytest.raises(ValueError, match="regression") as refusal:
        trainer.evaluate(weights, plan(wants_scores=True))

    assert "leave curves out" in str(refusal.value) and "unlabelled" not in str(refusal.value)
    assert trainer.evaluate(weights, plan()).loss_sum == pytest.approx(F.mse_loss(trainer.model(X), target, reduction="sum").item())


def test_without_a_holdout_metrics_cover_the_last_epoch():
    trainer = trainer_of(normed(), metrics={"positive": lambda output, y: (y.sum(), len(y))})
    update = train(trainer, batch_size=5)
    assert update.metrics == {"positive": (Y.sum(), 12)} and not update.held_out and not trainer.evaluates


def test_a_schedule_sets_the_learning_rate():
    trainer = trainer_of(normed(), schedule=lambda plan: plan.config["peak"] * plan.index / plan.rounds)
    assert_matches(train(trainer, round=9, index=2, rounds=4, config={"peak": 0.5}).parameters, plain_loop(normed(), rate=0.25))


def test_lbfgs_gets_its_closure():
    model = scorer(1., 0.)
    reference = copy.deepcopy(model)
    optimizer = torch.optim.LBFGS(reference.parameters(), max_iter=3)

    def closure():
        optimizer.zero_grad()
        loss = F.cross_entropy(reference(X), Y)
        loss.backward()
        return loss

    optimizer.step(closure)
    trainer = trainer_of(model, data.DataLoader(PAIRS, 12), optimizer=lambda weights, plan: torch.optim.LBFGS(weights, max_iter=3))
    assert_matches(train(trainer, epochs=1).parameters, reference.state_dict())


@pytest.mark.parametrize("options, words", [
    ({"metrics": {"f1": lambda o, y: 0.5}}, "'f1' must be two numbers"), ({"metrics": [pytorch.dice]}, "dict of functions"),
    ({"correct": lambda o, y: 99}, "must count examples"), ({"schedule": lambda plan: -1}, "learning rate -1"),
    ({"reduction": "none"}, "invalid"), ({"loss": None}, "loss=None needs"), ({"sample_count": 0}, "1 or more"),
    ({"forward": lambda model, batch: model(batch[0])}, "must return"),
    ({"dataset": data.DataLoader(PAIRS), "collate_fn": list}, "does not apply")])
def test_bad_options_are_refused(options, words):
    with pytest.raises((TypeError, ValueError), match=words):
        train(trainer_of(normed(), **options))
