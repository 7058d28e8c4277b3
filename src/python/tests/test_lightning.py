"""LightningTrainer beside a plain PyTorch loop."""

import importlib.util

import pytest

import demofl

if importlib.util.find_spec("lightning") is None:  # before PyTorch, which takes seconds to load
    pytest.skip("needs Lightning: run scripts/test-deps --frameworks", allow_module_level=True)

import lightning  # noqa: E402
import pytorch_lightning  # noqa: E402
from test_pytorch_steps import StepLR, plain_steps  # noqa: E402
from torch_reference import F, PAIRS, X, Y, assert_matches, data, nn, normed, plain_loop, plan, start_of, torch, train  # noqa: E402

from demofl.lightning import LightningTrainer  # noqa: E402


class Classifier:
    def __init__(self, net):
        super().__init__()
        self.net = net

    def forward(self, rows):
        return self.net(rows)

    def training_step(self, batch):
        return F.cross_entropy(self(batch[0]), batch[1])

    def validation_step(self, batch):
        scores = self(batch[0])
        self.log_dict({"val_acc": (scores.argmax(1) == batch[1]).float().mean(), "val_top": scores[:, 0].mean()})
        return F.cross_entropy(scores, batch[1])

    def configure_optimizers(self):
        return torch.optim.SGD(self.parameters(), 0.1)


def module(net, package=lightning, **methods):
    return type("Module", (Classifier, package.LightningModule), methods)(net)


@pytest.mark.parametrize("package", [lightning, pytorch_lightning])
def test_steps_with_the_modules_scheduler_equal_a_plain_loop(package, capfd, caplog):
    def configure_optimizers(self):
        optimizer = torch.optim.SGD(self.parameters(), 0.1)
        return [optimizer], [{"scheduler": StepLR(optimizer, 2, 0.5), "interval": "step"}]

    model = module(nn.Linear(3, 2), package, configure_optimizers=configure_optimizers)
    state, loss, examples = plain_steps(model, 7, mu=3)
    trainer = LightningTrainer(model, PAIRS, steps=7, max_grad_norm=0.2)
    start = start_of(trainer)

    for _ in range(2):
        update = trainer.train(start, plan(batch_size=5, proximal=3, learning_rate=9))
        assert_matches(update.parameters, state)
        assert (update.sample_count, update.loss_sum, update.evaluated) == (12, pytest.approx(loss), examples)
    assert capfd.readouterr() == ("", "") and caplog.text == ""


def test_epochs_drop_a_single_example_before_a_batch_norm_and_keep_local_tensors():
    model = module(normed())
    state = plain_loop(model, [(X[:11], Y[:11])])
    trainer = LightningTrainer(model, data.DataLoader(PAIRS, 11), local="net.2")

    update = train(trainer)

    assert_matches({**update.parameters, **trainer.local_tensors()}, state)
    assert (update.sample_count, update.evaluated, "net.2.bias" in update.parameters) == (12, 11, False)


def test_accumulated_batches_of_an_iterable_are_one_step_with_their_own_loss():
    class Rows(data.IterableDataset):
        def __iter__(self):
            return zip(X, Y)

    model = module(nn.Linear(3, 2))
    state, loss = plain_loop(model), F.cross_entropy(model(X), Y).item()
    trainer = LightningTrainer(model, Rows(), accumulate_grad_batches=3)
    start = start_of(trainer)

    assert_matches(trainer.train(start, plan(batch_size=4)).parameters, state)
    update = trainer.train(start, plan(batch_size=4, epochs=1))
    assert (update.sample_count, update.loss_sum) == (12, pytest.approx(12 * loss))


def test_manual_optimisation_with_two_optimisers():
    def training_step(self, batch):
        self.zero_grad()
        self.manual_backward(loss := Classifier.training_step(self, batch))
        self.log("train_loss", loss)
        for optimizer in self.optimizers():
            optimizer.step()

    model = module(nn.Linear(3, 2), training_step=training_step, configure_optimizers=lambda self: [
        torch.optim.SGD([weight], 0.1) for weight in self.parameters()])
    model.automatic_optimization = False
    start = [weight.detach().clone() for weight in model.parameters()]
    state = plain_loop(model, loss=lambda own, x, y: F.cross_entropy(own(x), y) + sum(
        (a - b).square().sum() for a, b in zip(own.parameters(), start)))

    update = train(LightningTrainer(model, PAIRS), proximal=2)

    assert_matches(update.parameters, state)
    assert update.evaluated == 12 and update.loss_sum > 0


def test_validation_is_of_the_model_as_received():
    model = module(normed())
    scores = model.eval()(X).detach()
    trainer = LightningTrainer(model.train(), PAIRS, holdout=PAIRS, metrics=["top"])
    start = start_of(trainer)

    update = trainer.train(start, plan(batch_size=5))

    for figures in (update, trainer.evaluate(start, plan(batch_size=5))):
        assert (figures.loss_sum, figures.correct, *figures.metrics["top"]) == pytest.approx(
            (12 * F.cross_entropy(scores, Y).item(), (scores.argmax(1) == Y).sum().item(), scores[:, 0].sum().item(), 12), abs=1e-5)
    assert update.held_out and (update.parameters["net.1.running_mean"] != 0).all()
    with pytest.raises(ValueError, match="val_dice"):
        LightningTrainer(model, PAIRS, holdout=PAIRS, metrics=["dice"]).evaluate(start, plan())


def test_refusals():
    model = module(nn.Linear(3, 2))
    with pytest.raises(demofl.TrainingCancelled):
        train(LightningTrainer(model, PAIRS), cancelled=lambda: True)
    with pytest.raises(demofl.JobRefused, match="per-example"):
        LightningTrainer(model, PAIRS).describe(demofl.Job("a", "external", {}, per_example=True))
    for given, options, words in [(model.net, {}, "no LightningModule"), (model, {"max_epochs": 1}, "epochs"), (model, {"lr": 1}, "lr=")]:
        with pytest.raises((TypeError, ValueError), match=words):
            LightningTrainer(given, PAIRS, **options)
