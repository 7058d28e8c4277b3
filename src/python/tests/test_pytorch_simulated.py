"""Trainers that are made for each call or work on an executor, and the SCAFFOLD example, beside plain loops. No program runs."""

import copy
import functools
from concurrent.futures import ThreadPoolExecutor

import numpy as np
import pytest
from scaffold_reference import plain_scaffold, scaffold
from torch_reference import F, PAIRS, assert_matches, normed, plan, start_of, torch, trainer_of

import demofl
from demofl._hosting import Host
from demofl.pytorch import PyTorchTrainer

OPTIONS = {"local": "2", "optimizer": torch.optim.Adam}
CALLS = [(0, 1), (1, 2), (0, 2), (0, 2), (2, 3), (1, 3), (0, 3)]
"""Party and round. The first party repeats round 2."""


def make(shared, index):
    return trainer_of(shared, **OPTIONS)


@pytest.mark.parametrize("is_made, is_remote", [(True, False), (False, True), (True, True)])
def test_local_tensors_stay_with_their_party(is_made, is_remote, tmp_path, caplog):
    shared = normed()
    references = [trainer_of(copy.deepcopy(shared), **OPTIONS) for _ in range(3)]
    start = start_of(references[0])
    expected = [references[party].train(start, plan(round=index, seed=party)).parameters for party, index in CALLS]
    caplog.clear()

    with ThreadPoolExecutor(1) as threads, Host(parallel=False, executor=threads if is_remote else None) as host:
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
    assert caplog.text == ""


class Counting(PyTorchTrainer):
    rounds = 0

    def train(self, parameters, plan):
        self.rounds += 1
        return super().train(parameters, plan)


def test_a_subclass_gets_its_own_attributes_back_from_an_executor():
    trainer = Counting(normed(), PAIRS, F.cross_entropy)
    with ThreadPoolExecutor(1) as threads, Host(executor=threads) as host:
        for index in (1, 2):
            host.stand_in(trainer).train(start_of(trainer), plan(round=index))
    assert trainer.rounds == 2


def test_scaffold_equals_the_papers_algorithm(tmp_path):
    samples = [[0, 1, 2], [2, 3, 4, 0], [4, 2, 9]]
    with Host(parallel=False) as host:
        maker = host.maker(scaffold.trainer_of, tmp_path)
        model = start_of(host.trainers[0])
        for index, sample in enumerate(samples, 1):
            plans = [plan(party=str(party), round=index, batch_size=60, learning_rate=scaffold.RATE) for party in sample]
            updates = [maker.party(party).train(model, own).parameters for party, own in zip(sample, plans)]
            mean = {name: np.mean([update[name] - model[name] for update in updates], axis=0) for name in model}
            model = scaffold.Scaffold().step(model, mean, demofl.Round(index, "external", [], len(sample), len(sample), 0, 0, 0))

    for name, expected in plain_scaffold(samples).items():
        assert model[name] == pytest.approx(expected, abs=1e-5)
