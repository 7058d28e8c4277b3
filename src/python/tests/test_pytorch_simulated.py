"""Trainers that are made for each call or work on an executor, beside plain loops. No program runs."""

import contextlib
import copy
import functools
import os
import threading
import warnings
from concurrent.futures import ThreadPoolExecutor

import pytest
from torch_reference import F, PAIRS, assert_matches, normed, plan, start_of, torch, trainer_of

import demofl
from demofl._local.host import LocalHost
from demofl._warnings import JobWarnings, sent_to
from demofl.pytorch import PyTorchTrainer

OPTIONS = {"local": "2", "optimizer": torch.optim.Adam}
CALLS = [(0, 1), (1, 2), (0, 2), (0, 2), (2, 3), (1, 3), (0, 3)]
"""Party and round. The first party repeats round 2."""


def make(shared, index):
    return trainer_of(shared, **OPTIONS)


@pytest.mark.parametrize("is_made, is_remote", [(True, False), (False, True), (True, True)])
def test_local_tensors_stay_with_their_party(is_made, is_remote, tmp_path, recwarn):
    shared = normed()
    references = [trainer_of(copy.deepcopy(shared), **OPTIONS) for _ in range(3)]
    start = start_of(references[0])
    expected = [references[party].train(start, plan(round=index, seed=party)).parameters for party, index in CALLS]
    recwarn.clear()
    warnings.simplefilter("always")

    with ThreadPoolExecutor(1) as threads, LocalHost(parallel=False, executor=threads if is_remote else None) as host:
        if is_made:
            maker = host.maker(functools.partial(make, shared), tmp_path)
            parties = [maker.party(index) for index in range(3)]
        else:
            parties = [host.stand_in(host.adopt(make(shared, index))) for index in range(3)]
            for index, trainer in enumerate(host.trainers):
                trainer.keep_state(str(tmp_path / f"{index}.pt"), False)
        for (party, index), arrays in zip(CALLS, expected):
            update = parties[party].train(start, plan(party=str(party), round=index, seed=party))
            assert_matches(update.parameters, {name: torch.tensor(array) for name, array in arrays.items()})

    if is_made:
        maker.finish("0")
        resumed = host.trainers[0]
    else:
        resumed = make(normed(), 0)
        resumed.keep_state(str(tmp_path / "0.pt"), True)
    assert_matches(resumed.local_tensors(), references[0].model.state_dict())
    assert [caught for caught in recwarn if caught.category is demofl.RunWarning] == []


class Counting(PyTorchTrainer):
    rounds = 0

    def train(self, parameters, plan):
        self.rounds += 1
        return super().train(parameters, plan)


def test_a_subclass_gets_its_own_attributes_back_from_an_executor():
    trainer = Counting(normed(), PAIRS, F.cross_entropy)
    with ThreadPoolExecutor(1) as threads, LocalHost(executor=threads) as host:
        for index in (1, 2):
            host.stand_in(trainer).train(start_of(trainer), plan(round=index))
    assert trainer.rounds == 2


@pytest.mark.parametrize("kind", [PyTorchTrainer, Counting])
def test_local_tensors_are_saved_by_the_caller_and_not_on_a_worker(kind, tmp_path, monkeypatch):
    writers = []
    replace = os.replace
    monkeypatch.setattr(os, "replace", lambda *paths: writers.append(threading.current_thread()) or replace(*paths))
    trainers = [kind(normed(), PAIRS, F.cross_entropy, local="2", local_path=path) for path in (None, str(tmp_path / "own.pt"))]
    trainers[0].keep_state(str(tmp_path / "run.pt"), True)

    with ThreadPoolExecutor(1) as threads, LocalHost(executor=threads) as host:
        for trainer, name in zip(trainers, ("run.pt", "own.pt")):
            host.stand_in(trainer).train(start_of(trainer), plan())
            assert_matches(trainer.local_tensors(), torch.load(tmp_path / name)["tensors"])
    assert writers == [threading.current_thread()] * 2


def test_made_trainers_that_share_a_module_take_turns_in_threads(tmp_path):
    shared = normed()
    is_training = threading.Event()
    is_made = threading.Event()
    start = start_of(make(normed(), 0))
    reference = make(normed(), 0)
    reference.train(start, plan())
    expected = [reference.train(start, plan(round=2)), make(normed(), 1).train(start, plan(round=2))]

    def loss(output, target):
        is_training.set()
        assert is_made.wait(60)
        return F.cross_entropy(output, target)

    def overlapping(index):
        trainer = trainer_of(shared, loss=loss, **OPTIONS)
        if index == 1:  # while the module has party 0's local tensors
            is_made.set()
        return trainer

    with ThreadPoolExecutor(1) as threads, LocalHost(parallel=True) as host:
        maker = host.maker(overlapping, tmp_path)
        is_made.set()
        maker.party(0).train(start, plan(party="0"))
        is_made.clear()
        is_training.clear()
        first = threads.submit(maker.party(0).train, start, plan(party="0", round=2))
        assert is_training.wait(60)
        second = maker.party(1).train(start, plan(party="1", round=2))

    for update, wanted in zip((first.result(), second), expected):
        assert_matches(update.parameters, {name: torch.tensor(array) for name, array in wanted.parameters.items()})


def test_evaluation_in_the_shared_module_does_not_freeze_a_later_trainers_batch_norm(tmp_path):
    shared = normed()
    reference = normed()
    for model in (shared, reference):
        model[1].requires_grad_(False)
    start = start_of(trainer_of(reference))
    trainer_of(reference).train(start, plan())

    with LocalHost(parallel=False) as host:
        maker = host.maker(lambda index: trainer_of(shared), tmp_path)
        with host.turn():
            shared.eval()
        assert_matches(maker.party(1).train(start, plan()).parameters, reference.state_dict())


@pytest.mark.filterwarnings("ignore::demofl.RunWarning")
@pytest.mark.parametrize("is_made, repeatable, count", [(True, False, 1), (False, False, 0), (True, True, 0)])
def test_a_loaders_generator_that_restarts_warns(is_made, repeatable, count, tmp_path):
    def new(index):
        return trainer_of(torch.nn.Linear(3, 2), torch.utils.data.DataLoader(PAIRS, 4, shuffle=True, generator=torch.Generator()))

    issued = JobWarnings()
    with LocalHost(parallel=False) as host, sent_to(issued.add):
        party = host.maker(new, tmp_path).party(0) if is_made else new(0)
        for index in (1, 2):
            party.train(start_of(new(0)), plan(round=index, seed=index, repeatable=repeatable))
    assert ["own generator restarts" in found.text for found in issued.diagnostics] == [True] * count


@pytest.mark.parametrize("changing", ["training", "validation", "nothing"])
def test_new_validation_examples_are_refused_and_new_training_examples_warn(changing, tmp_path, warned):
    def new(index):
        generator = torch.Generator().manual_seed(index) if changing == "nothing" else None
        training, validation = torch.utils.data.random_split(PAIRS, [6, 6], generator or torch.default_generator)
        return trainer_of(torch.nn.Linear(3, 2), training, holdout=PAIRS if changing == "training" else validation)

    with LocalHost(parallel=False) as host:
        party = host.maker(new, tmp_path).party(0)
        with pytest.raises(ValueError, match="other validation examples") if changing == "validation" else contextlib.nullcontext():
            party.train(start_of(new(0)), plan())
    assert ("other training examples" in warned()) == (changing == "training")
