"""The forms in which PyTorch users hold optimisers and modules: classes, compiled modules, and one module for all parties."""

import copy
import functools
import json

import numpy as np
import pytest
from torch_reference import F, PAIRS, X, Y, assert_matches, data, nn, normed, plan, pytorch, start_of, torch, train, trainer_of

import demofl


@pytest.mark.parametrize("given, settings, expected", [
    (torch.optim.Adam, {}, lambda weights: torch.optim.Adam(weights, lr=0.1)),
    (torch.optim.AdamW, {}, lambda weights: torch.optim.AdamW(weights, lr=0.1)),
    (torch.optim.RMSprop, {"momentum": 0.5, "weight_decay": 0.2}, lambda w: torch.optim.RMSprop(w, 0.1, momentum=0.5, weight_decay=0.2)),
    (functools.partial(torch.optim.Adam, lr=0.3, eps=1), {}, lambda weights: torch.optim.Adam(weights, lr=0.3, eps=1))])
def test_optimizer_class_gets_the_plans_settings(given, settings, expected):
    model = nn.Linear(3, 2)
    plain = copy.deepcopy(model)
    optimizer = expected(plain.parameters())
    for _ in range(2):
        optimizer.zero_grad()
        F.cross_entropy(plain(X), Y).backward()
        optimizer.step()
    assert_matches(train(trainer_of(model, optimizer=given), **settings).parameters, plain.state_dict())


def test_optimizer_settings_are_never_ignored():
    model = nn.Linear(3, 2)
    with pytest.raises(ValueError, match="Adam takes no momentum"):
        train(trainer_of(model, optimizer=torch.optim.Adam), momentum=0.9)
    with pytest.raises(ValueError, match="schedule= would have no effect"):
        trainer_of(model, optimizer=functools.partial(torch.optim.Adam, lr=1), schedule=lambda plan: 1)
    for wrong in (torch.optim.Adam(model.parameters()), lambda weights: torch.optim.Adam(weights)):
        with pytest.raises(TypeError, match="optimizer= takes a class"):
            trainer_of(model, optimizer=wrong)


class Compiled(nn.Module):
    """Names its tensors as torch.compile does, which PyTorch 1.13 lacks."""

    def __init__(self, module):
        super().__init__()
        self._orig_mod = module

    def forward(self, inputs):
        return self._orig_mod(inputs)


def test_compiled_and_plain_modules_take_each_others_names():
    wrap = functools.partial(torch.compile, backend="eager") if hasattr(torch, "compile") else Compiled
    plain = trainer_of(normed(), local="2")
    compiled = trainer_of(wrap(normed()), local="2")
    starts = [start_of(plain), start_of(compiled)]
    assert list(starts[1]) == [f"_orig_mod.{name}" for name in starts[0]]

    updates = [trainer.train(start, plan()).parameters for trainer, start in zip((compiled, plain), starts)]

    assert [list(update) for update in updates] == [list(start) for start in starts]
    assert_matches(updates[0], {name[len("_orig_mod."):]: torch.tensor(array) for name, array in updates[1].items()})
    assert list(plain.describe(demofl.Job("a", "external", {name: array.shape for name, array in starts[1].items()}))) == list(starts[1])
    for model, update in ((wrap(normed()), updates[0]), (normed(), updates[1])):
        pytorch.load(model, update, strict=False)
        np.testing.assert_array_equal(next(model.parameters()).detach(), next(iter(update.values())))


def test_result_has_a_state_dict_for_the_uncompiled_module(tmp_path):
    trainer = trainer_of(Compiled(normed()))
    plain = normed()
    train(trainer)
    trainer.save_start(tmp_path / "model.safetensors")
    (tmp_path / "report.json").write_text('{"rounds": []}')
    plain.load_state_dict(demofl.Result(tmp_path).state_dict())
    assert torch.equal(plain.eval()(X), trainer.model.eval()(X))


def test_start_file_lists_the_buffers(tmp_path):
    model = normed()
    model.register_buffer("centres", torch.ones(3))
    trainer_of(model).save_start(tmp_path / "start")
    content = (tmp_path / "start").read_bytes()
    metadata = json.loads(content[8:8 + int.from_bytes(content[:8], "little")])["__metadata__"]
    assert json.loads(metadata["buffers"]) == ["centres", "1.running_mean", "1.running_var"]


def cumulative():
    torch.manual_seed(1)
    return nn.Sequential(nn.BatchNorm1d(3, momentum=None), nn.Linear(3, 2))


@pytest.mark.parametrize("share", [lambda model: model, lambda model: nn.Sequential(*model)], ids=["module", "layers"])
def test_parties_that_share_a_module_train_as_with_one_each(share):
    datasets = [data.TensorDataset(X + party, Y.roll(party)) for party in range(3)]
    one = cumulative()
    sharing = [trainer_of(share(one), own, local="1") for own in datasets]
    separate = [trainer_of(cumulative(), own, local="1") for own in datasets]
    start = start_of(separate[0])
    for index, party in [(1, 0), (1, 1), (2, 1), (2, 2), (2, 0), (2, 1), (3, 0)]:
        ours, theirs = (trainers[party].train(start, plan(round=index, batch_size=4)).parameters for trainers in (sharing, separate))
        np.testing.assert_equal(ours, theirs)
    np.testing.assert_equal(*([trainer.local_tensors() for trainer in trainers] for trainers in (sharing, separate)))
    sharing[1].load_result(start)
    np.testing.assert_array_equal(one[1].bias.detach(), separate[1].local_tensors()["1.bias"])


def heads_after_a_round(trainers):
    start = start_of(trainer_of(normed(), local="2"))
    for trainer in trainers:
        trainer.train({**pytorch.tensors_of(normed()), **start} if not trainer.local_tensors() else start, plan())
    return [trainer.local_tensors() for trainer in trainers]


def parties_of(module, local=("2", "2", "2")):
    return [trainer_of(module(), data.TensorDataset(X + party, Y.roll(party)), local=own) for party, own in enumerate(local)]


@pytest.mark.parametrize("copied, local", [(False, ("2", "2", "2")), (True, ("2", "2", "2")), (False, ("2", (), "2"))])
def test_what_others_write_into_a_shared_module_leaves_a_partys_tensors(copied, local):
    one = normed()
    expected = heads_after_a_round(parties_of(normed, local))
    trainers = copy.deepcopy(parties_of(lambda: one, local)) if copied else parties_of(lambda: one, local)
    heads_after_a_round(trainers)

    for trainer, own in zip(trainers, expected):
        np.testing.assert_equal(trainer.local_tensors(), own)
        pytorch.load(trainer.model, own, strict=False)


def test_a_party_without_a_file_does_not_start_from_anothers_file(tmp_path):
    heads_after_a_round([trainer_of(normed(), local="2", local_path=tmp_path / "a")])
    one = normed()

    resumed, new = (trainer_of(one, local="2", local_path=tmp_path / name) for name in "ab")

    np.testing.assert_equal(new.local_tensors(), trainer_of(normed(), local="2").local_tensors())
    np.testing.assert_equal(resumed.local_tensors(), trainer_of(normed(), local="2", local_path=tmp_path / "a").local_tensors())


@pytest.mark.parametrize("step", [0, 1])
def test_a_restart_names_an_integer_buffer_only_if_training_changes_it(step, warned):
    model = normed()
    model.register_buffer("step", torch.tensor(0))
    model.register_forward_hook(lambda module, *_: setattr(module, "step", module.step + step))
    trainer = trainer_of(model)

    trainer.train(start_of(trainer), plan(round=2, trained_before=True))

    assert ("lost the values that 'step' had" in warned()) == bool(step)


def test_second_job_continues_from_the_local_tensors_whatever_its_index():
    twice, once = (trainer_of(cumulative(), local="1") for _ in range(2))
    start = start_of(once)
    for index in (1, 2):
        twice.train(start, plan())
        twice.load_result(start)
        once.train(start, plan(round=index))
    np.testing.assert_equal(twice.local_tensors(), once.local_tensors())


def test_diverged_round_leaves_the_local_tensors():
    trainer = trainer_of(normed(), local="2")
    before = trainer.local_tensors()
    trainer.train({name: array * np.nan for name, array in start_of(trainer).items()}, plan())
    np.testing.assert_equal(trainer.local_tensors(), before)


def test_resume_restores_local_tensors(tmp_path):
    path = str(tmp_path / "local" / "a.pt")
    first = trainer_of(normed(), local="2")
    second = trainer_of(normed(), local="2")
    first.keep_state(path, False)
    start = start_of(first)
    first.train(start, plan())
    second.keep_state(path, True)

    for trainer in (second, first):
        trainer.train(start, plan(round=2, trained_before=True))

    np.testing.assert_equal(first.local_tensors(), second.local_tensors())


def test_lost_local_tensors_are_refused_and_a_late_party_is_silent(warned):
    trainer = trainer_of(normed(), local="2")
    start = start_of(trainer)
    for index in (2, 3):
        with pytest.raises(ValueError, match="were lost.*local_path="):
            trainer.train(start, plan(round=index, trained_before=True))

    trainer.train(start, plan(round=4))
    trainer.train(start, plan(round=5, trained_before=True))

    assert warned() == ""


@pytest.mark.parametrize("repeatable", [True, False])
def test_loaders_own_generator_is_seeded_only_in_a_repeatable_plan(repeatable):
    generator = torch.Generator()
    trainer = trainer_of(nn.Linear(3, 2), data.DataLoader(PAIRS, 2, shuffle=True, generator=generator))
    before = generator.get_state()
    start = start_of(trainer)
    first, second = (trainer.train(start, plan(repeatable=repeatable)).parameters["bias"] for _ in range(2))
    assert np.array_equal(first, second) == repeatable == torch.equal(generator.get_state(), before)
