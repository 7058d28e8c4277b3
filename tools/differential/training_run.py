"""Runs a draw through demofl.run, interrupts it as drawn, and records what each trainer gets and gives."""

import functools
import logging
import random
import re
from concurrent.futures import ThreadPoolExecutor
from typing import Any, NamedTuple
from unittest import mock

import numpy as np
import torch
from training_models import BATCH, EPOCHS, LR
from training_parties import Momentum, OwnLoop, batches_of, module_of, trainer_of

import demofl

ROUNDS = 3
MU = 0.5
EPSILON = 1000
DELTA = 1e-5
CAP = 24
CLIP = 0.05
GRADIENT_CLIP = {"record": 2.0, "owner": 0.1}

logging.getLogger("demofl").addFilter(lambda record: "Interruption" not in record.getMessage())


class Call(NamedTuple):
    party: int
    round: int
    index: int
    received: np.ndarray
    batches: Any
    answer: np.ndarray


class Interruption(Exception):
    pass


def flat(arrays):
    return np.concatenate([np.ravel(array) for array in arrays.values()]).astype(np.float64)


def fingerprint(vector):
    return vector @ np.cos(np.arange(len(vector)))


def party_count(draw):
    return 6 if "krum" in draw["rule"] or "group" in draw["rule"] else 4


def compression_clip(draw):
    """Six times the L2 norm of any update, so that no rotated value is clipped."""
    return 96 if "norm" in draw["model"] else 24


def job_of(draw):
    job = {"rounds": ROUNDS, "lr": LR, "seed": draw["seed"], "layout": draw["layout"]}
    job.update({} if draw["server"] == "strategy" else {"server_optimizer": draw["server"]})
    if draw["privacy"] != "none":
        job.update(epsilon=EPSILON, delta=DELTA, unit=draw["privacy"], gradient_clip=GRADIENT_CLIP[draw["privacy"]])
    job.update({"sample_rate": 1} if draw["privacy"] == "record" else {"batch": BATCH, "epochs": EPOCHS})
    job.update({"momentum": 0.5, "weight_decay": 0.01} if draw["optimizer"] == "momentum" else {})
    job.update(rule=draw["rule"], proximal=MU * draw["proximal"], fraction=0.75 if draw["sample"] else 1)
    job.update({"evaluate_every": 1} if draw["evaluate"] else {})
    encoding, _, bits = draw["encoding"].partition("-")
    job.update({encoding: bits} if bits else {})
    if encoding in ("clipped", "compress"):
        clip = CLIP if encoding == "clipped" else compression_clip(draw)
        job.update(max_samples=CAP, clip=clip, **({} if "group" in draw["rule"] else {"clip_min": clip, "clip_max": clip}))
    if "group" in draw["rule"]:
        job["k_min"] = 2
    job = {key: value for key, value in job.items() if key not in _ignored_keys(draw)}
    return {**job, "heartbeat": "30s", "key_deadline": "10m", "close_deadline": "10m"}  # a busy machine must not lose leaders


def _ignored_keys(draw):
    """The keys that a trainer has its own values for. Setting one would be a slip."""
    if draw["trainer"] in ("script", "flower", "function"):
        return ["lr", "batch", "epochs", "momentum", "weight_decay"]
    return ["epochs"] if draw["steps"] else []


class Run:
    def __init__(self, draw):
        self.draw = draw
        self.calls = []
        self.trainers = []
        self._interrupted_round = None
        self._poisoned = None
        self._has_resumed = False

    def result(self):
        generators = _generators()
        try:
            result = self._run()
            assert self.draw["interruption"] in ("none", "abort", "drop"), "the run succeeded without the party that failed"
        except demofl.Error as error:
            is_named = all(re.search(words, str(error)) for words in (r"node-00\d", r"round \d", "finite", f"'{self._poisoned}'"))
            if not (isinstance(error.__cause__, Interruption) or is_named):
                raise
            self._has_resumed = True
            result = self._run()
        assert (self._interrupted_round is None) == (self.draw["interruption"] == "none")
        assert self.draw["privacy"] != "none" or _generators() == generators, "the run changed the caller's generators"
        return result

    def _run(self):
        draw = self.draw
        shared = module_of(self.draw)
        make = functools.partial(trainer_of, draw, shared if draw["shared"] else None)
        self.trainers = [] if "made" in draw["hosting"] else [make(party) for party in range(party_count(draw))]
        kind = type(self.trainers[0] if self.trainers else trainer_of(draw, None, 0))
        method = "clipped_gradients" if draw["privacy"] == "record" and hasattr(kind, "clipped_gradients") else "train"
        # An executor's workers get copies, so the trainers' class is watched.
        with ThreadPoolExecutor(1) as executor, mock.patch.object(kind, method, self._watched(getattr(kind, method), method)):
            return demofl.run(
                self.trainers or party_count(draw), job_of(draw), trainer=None if self.trainers else make,
                executor=executor if "executor" in draw["hosting"] else None, strategy=Momentum() if draw["server"] == "strategy" else None,
                evaluate=(lambda model: {"fingerprint": fingerprint(flat(model))}) if draw["test"] else None,
                start=OwnLoop(draw, 0, shared).arrays() if draw["trainer"] == "function" else None,
                folder="run", resume=self._has_resumed, progress=False, accept_failures=draw["interruption"] in ("abort", "drop"),
                options={"keep_checkpoints": "all", "allow_plain": draw["layout"] == "plain", "min_k": 2})

    def _watched(self, inner, method):
        @functools.wraps(inner)
        def call(trainer, parameters, plan):
            party = int(plan.party.removeprefix("node-")) - 1
            model = trainer.net
            if self._fails(party, plan):
                return self._failure(parameters, method)
            # Logging does not work under vmap, so with dropout the examples go one by one.
            received = flat(parameters)
            model.log = [] if method == "train" or self.draw["model"] == "dropout" else None
            answer = inner(trainer, parameters, plan)
            arrays = answer.parameters if method == "train" else answer.gradients
            batches = batches_of(self.draw, party, trainer)
            self.calls.append(Call(party, plan.round, plan.index, received, batches, flat({name: arrays[name] for name in parameters})))
            model.log = None
            return answer

        return call

    def _fails(self, party, plan):
        """In the second round, one party trains and all others fail; or only the first fails, and is dropped."""
        if self.draw["interruption"] == "none" or self._has_resumed or plan.index != 2:
            return False
        if self.draw["interruption"] == "drop":
            self._interrupted_round = plan.round
            return party == 0
        fails = self._interrupted_round == plan.round
        self._interrupted_round = self._interrupted_round or plan.round
        return fails

    def _failure(self, parameters, method):
        if self.draw["interruption"] != "not-finite":
            raise Interruption
        self._poisoned = list(parameters)[-1]
        parameters[self._poisoned][...] = np.nan
        return demofl.Update(parameters, 1, 0, 0, 0) if method == "train" else demofl.GradientSum(parameters, 1)


def _generators():
    return random.getstate(), np.random.get_state()[1].tolist(), np.random.get_state()[2], torch.get_rng_state().tolist()
