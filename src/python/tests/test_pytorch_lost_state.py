"""A state that a new trainer cannot get back is refused, and one that no round needs is no loss."""

import threading

import pytest
from torch_reference import nn, plan, torch

import demofl
from demofl._calls import CallKind
from demofl._serving.resumed_party import ResumedParty
from demofl._user_code.state_file import StateFile


class Lazy:
    """Makes its optimiser in a round: once, or in each."""

    def __init__(self, keeps):
        self.keeps = keeps
        self.net = nn.Linear(1, 1)
        self.optimizer = None

    def party_state(self):
        return None

    def step(self):
        if self.optimizer is None or not self.keeps:
            self.optimizer = torch.optim.Adam(self.net.parameters())


def resume_after_two_rounds(keeps, stem):
    trainer = Lazy(keeps)
    stored = ResumedParty(stem, resume=False)
    for index in (1, 2):
        trainer.step()
        stored.save(trainer, ["optimizer"], plan(round=index))
    ResumedParty(stem, resume=True).load(Lazy(keeps), plan(round=3), has_worked=False)


def test_a_kept_optimiser_that_the_new_trainer_lacks_is_refused(tmp_path):
    with pytest.raises(ValueError, match="has no 'optimizer' yet.*__init__"):
        resume_after_two_rounds(True, tmp_path / "ada")


def test_an_optimiser_that_each_round_makes_is_no_loss(tmp_path, warned):
    resume_after_two_rounds(False, tmp_path / "ada")

    assert warned() == ""


def test_a_state_that_cannot_be_pickled_is_refused_only_once_it_is_lost(tmp_path, warned):
    class Locked:
        def party_state(self):
            return threading.Lock()

    file = StateFile(tmp_path / "state")
    file.save(Locked(), "first")

    assert warned() == ""
    with pytest.raises(demofl.JobRefused, match="was lost when its process ended"):
        file.load(Locked(), "first", CallKind.TRAIN)
