"""LightningTrainer beside a plain PyTorch loop."""

import importlib.util
import pickle

import pytest

import demofl
from demofl._warnings import JobWarnings, sent_to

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
def test_steps_with_the_modules_scheduler_equal_a_plain_loop(package, capfd, caplog, warned):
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
    assert capfd.readouterr() == ("", "") and caplog.text == warned() == ""


def test_a_module_that_only_evaluates_gives_the_scores_of_all_batches():
    def validation_step(self, batch):
        logits = self(batch[0])
        return {"loss": F.cross_entropy(logits, batch[1]), "scores": demofl.Scores(batch[1], logits=logits)}

    model = module(nn.Linear(3, 2), validation_step=validation_step)
    before = model.net.weight.clone()
    trainer = LightningTrainer(model, None, holdout=PAIRS)
    shapes = trainer.describe(demofl.Job("a", "external", {}, only_evaluates=True))
    ones = {name: torch.ones(shape).numpy() for name, shape in shapes.items()}

    scores = trainer.evaluate(ones, plan(batch_size=5, only_evaluates=True, wants_scores=True)).scores

    assert scores._values[:, 1] == pytest.approx(X.sum(1).numpy() + 1, abs=1e-6) and scores._labels.tolist() == Y.tolist()
    assert torch.equal(model.net.weight, before)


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
    state = plain_loop(model)
    loss = F.cross_entropy(model(X), Y).item()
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


@pytest.mark.parametrize("options", [{"devices": 2}, {"devices": [0, 1]}, {"num_nodes": 2}])
def test_several_devices_are_refused_at_once(options):
    with pytest.raises(ValueError, match="select 2 devices"):
        LightningTrainer(module(nn.Linear(3, 2)), PAIRS, **options)


def test_several_devices_that_lightning_finds_are_refused_before_it_starts_processes(monkeypatch):
    monkeypatch.setattr(lightning.pytorch.accelerators.CPUAccelerator, "auto_device_count", staticmethod(lambda: 2))
    monkeypatch.setattr(lightning.Trainer, "fit", lambda *_: pytest.fail("fit was called"))

    with pytest.raises(ValueError, match="select 2 devices"):
        train(LightningTrainer(module(nn.Linear(3, 2)), PAIRS, devices="auto"))


@pytest.mark.parametrize("tasks, file", [("4", "other.ckpt"), ("1", "hpc_ckpt_1.ckpt")])
def test_neither_slurm_nor_a_stray_checkpoint_changes_a_round(tasks, file, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    train(LightningTrainer(module(nn.Linear(3, 2), on_train_end=lambda self: self.trainer.save_checkpoint(file)), PAIRS))
    monkeypatch.setenv("SLURM_NTASKS", tasks)
    monkeypatch.setenv("SLURM_JOB_NAME", "party")
    model = module(nn.Linear(3, 2))
    state = plain_loop(model)
    loss = F.cross_entropy(model(X), Y).item()

    update = train(LightningTrainer(model, PAIRS, holdout=PAIRS))

    assert_matches(update.parameters, state)
    assert update.loss_sum == pytest.approx(12 * loss)


def float16(scale):
    """Lightning chooses 16-mixed only on a GPU, but its plugin also works on a CPU."""
    return lightning.pytorch.plugins.MixedPrecision("16-mixed", "cpu", torch.amp.GradScaler("cpu", init_scale=scale))


@pytest.mark.parametrize("fused", [False, True])
def test_fedprox_with_a_gradient_scaler_equals_a_plain_loop(fused):
    def training_step(self, batch):
        with torch.autocast("cpu", enabled=False):
            return Classifier.training_step(self, batch)

    model = module(
        nn.Linear(3, 2), training_step=training_step,
        configure_optimizers=lambda self: torch.optim.SGD(self.parameters(), 0.1, fused=fused))
    start = [weight.detach().clone() for weight in model.parameters()]
    state = plain_loop(model, loss=lambda own, x, y: F.cross_entropy(own(x), y) + sum(
        (a - b).square().sum() for a, b in zip(own.parameters(), start)))

    assert_matches(train(LightningTrainer(model, PAIRS, plugins=float16(1024)), proximal=2).parameters, state)


@pytest.mark.parametrize("is_remade", [False, True])
def test_the_loss_scale_continues_within_a_job(is_remade):
    scales = []
    model = module(nn.Linear(3, 2), on_train_start=lambda self: scales.append(self.trainer.scaler.get_scale()))
    trainer = LightningTrainer(model, PAIRS, plugins=float16(2 ** 40))  # each of a round's two steps overflows, and halves the scale
    start = start_of(trainer)

    for run, indices in [("first", (1, 2, 2, 4)), ("second", (5,))]:
        job = demofl.Job("a", "external", {}, run=run)
        trainer.describe(job)
        for index in indices:
            trainer.train(start, plan(round=index))
            if is_remade:
                state = pickle.dumps(trainer.party_state())
                trainer = LightningTrainer(model, PAIRS, plugins=float16(2 ** 40))
                trainer.describe(job)
                trainer.load_party_state(pickle.loads(state))

    assert scales == [2 ** 40, 2 ** 38, 2 ** 38, 2 ** 36, 2 ** 40]


def test_the_loss_scale_outlasts_another_job():
    trainer = LightningTrainer(module(nn.Linear(3, 2)), PAIRS, plugins=float16(2 ** 40))
    first, second = (demofl.Job("a", "external", {}, run=run) for run in ("first", "second"))
    trainer.describe(first)
    trainer.train(start_of(trainer), plan(round=1))
    state = trainer.party_state()
    trainer.describe(second)

    trainer.load_party_state(state)
    trainer.describe(first)

    assert trainer.party_state().loss_scale[1]["scale"] == 2 ** 38


def warnings_of(configure_optimizers, keys=(), options={}, rows=PAIRS, **values):
    trainer = LightningTrainer(module(nn.Linear(3, 2), configure_optimizers=configure_optimizers), rows, **options)
    start = start_of(trainer)
    issued = JobWarnings()
    with sent_to(issued.add):
        issued.begin(demofl.Job("a", "external", {}, keys=keys))
        for index in (1, 2, 3):
            trainer.train(start, plan(round=index, **values))
    return [found.text.partition(",")[0] for found in issued.diagnostics]


def test_job_keys_warn_unless_the_optimiser_follows_them():
    def following(self):
        return torch.optim.SGD(self.parameters(), self.trainer.plan.learning_rate / 2)

    keys = ("lr", "momentum", "weight-decay", "epochs", "batch")
    fixed = Classifier.configure_optimizers

    assert warnings_of(fixed, keys, learning_rate=0.3, weight_decay=0.1) == ["The job sets lr", "The job sets weight-decay"]
    assert warnings_of(following, keys, learning_rate=0.3, momentum=0.9) == ["The job sets momentum"]
    assert warnings_of(fixed, keys) == warnings_of(fixed, None, learning_rate=0.3) == []


def test_a_scheduler_that_restarts_warns_unless_that_is_meant():
    def restarting(self, rate=0.1):
        optimizer = torch.optim.SGD(self.parameters(), rate)
        return [optimizer], [StepLR(optimizer, 5)]

    assert warnings_of(restarting) == ["The LightningModule's learning rate scheduler restarts in each round"]
    assert warnings_of(restarting, options={"restart_schedulers": True}) == []
    assert warnings_of(lambda self: restarting(self, 0.1 if self.trainer.plan.index < 3 else 0.01)) == []


def test_batches_that_differ_from_the_jobs_warn_and_those_that_never_change_are_refused():
    fixed = Classifier.configure_optimizers
    options = {"steps": 2}

    assert warnings_of(fixed, ("epochs", "batch"), options, data.DataLoader(PAIRS, 4, shuffle=True)) == [
        "The job sets epochs", "The job sets batch"]
    with pytest.raises(ValueError, match="same first batches"):
        warnings_of(fixed, (), options, data.DataLoader(PAIRS, 4))
    assert warnings_of(fixed, (), options, data.DataLoader(PAIRS, 4, shuffle=True)) == []
    assert warnings_of(fixed, (), options, data.DataLoader(PAIRS, 6)) == []


@pytest.mark.parametrize("report", [
    lambda self, loss: loss, lambda self, loss: self.log("val_loss", loss), lambda self, loss: self.log_dict({"val_loss": loss.item()})])
def test_a_validation_loss_with_class_weights_does_not_depend_on_the_batch_size(report):
    loss = nn.CrossEntropyLoss(torch.tensor([1.0, 9.0]))
    model = module(nn.Linear(3, 2), validation_step=lambda self, batch: report(self, loss(self(batch[0]), batch[1])))
    trainer = LightningTrainer(model, PAIRS, holdout=PAIRS)

    for size in (1, 5):
        assert trainer.evaluate(start_of(trainer), plan(batch_size=size)).loss_sum == pytest.approx(12 * loss(model(X), Y).item())
    model.on_validation_epoch_end = lambda: model.log("val_loss", 7.0)
    assert trainer.evaluate(start_of(trainer), plan(batch_size=5)).loss_sum == 12 * 7


def test_a_plateau_of_a_validation_metric_is_refused_and_one_of_training_is_not():
    def trainer_of(monitor):
        def configure_optimizers(self):
            optimizer = Classifier.configure_optimizers(self)
            return {"optimizer": optimizer, "lr_scheduler": torch.optim.lr_scheduler.ReduceLROnPlateau(optimizer), "monitor": monitor}

        model = module(nn.Linear(3, 2), configure_optimizers=configure_optimizers, on_train_epoch_end=lambda self: self.log("own", 1.0))
        return LightningTrainer(model, PAIRS, holdout=PAIRS)

    assert train(trainer_of("own")).sample_count == 12
    with pytest.raises(ValueError, match="ReduceLROnPlateau monitors 'val_acc'.*patience"):
        train(trainer_of("val_acc"))


@pytest.mark.parametrize("has_loader, holdout, warns", [(True, None, True), (True, PAIRS, False), (False, None, False)])
def test_an_unused_validation_loader_warns(has_loader, holdout, warns):
    methods = {"val_dataloader": lambda self: data.DataLoader(PAIRS)} if has_loader else {}
    notices = []

    with sent_to(notices.append):
        start_of(LightningTrainer(module(nn.Linear(3, 2), **methods), PAIRS, holdout=holdout))

    assert any("val_dataloader" in notice.diagnostic.text for notice in notices) == warns
