"""Three or four jobs on one service with nodes that stay. Each must equal that job alone, under demofl.run with fresh trainers."""

import contextlib
import functools
import itertools
import random
import warnings

import numpy as np
import pandas as pd
from harness.service import Service
from owners import LR, MODULES, NETWORKS, PARTIES, TRAINERS, Setup, keys_of, start_of, trainer_of

import demofl

SEQUENCES = 40
JOBS = {
    "usual": TRAINERS,
    "other-settings": TRAINERS,
    "stopped": [*NETWORKS, "sgd", "perceptron"],
    "shared-base": MODULES,  # its start file replaces the owners' frozen layer
    "other-base": MODULES,  # a slip: its start file belongs to a frozen layer that the owners do not have
}
"""The trainers that each kind of job applies to."""

_STARTS = {"other-settings": {"start": 1}, "shared-base": {"base": 1, "shares_base": True}, "other-base": {"base": 1}}
_SECONDS = 180


def draws(seed):
    choice = random.Random(seed)
    sequences = []
    for trainer in itertools.islice(itertools.cycle(["pytorch", *TRAINERS]), SEQUENCES):
        earlier = choice.choices([job for job, trainers in JOBS.items() if trainer in trainers], k=choice.choice([2, 3]))
        local = trainer in (*MODULES, "flower", "custom") and choice.random() < 0.75
        sequences.append({"trainer": trainer, "local": local, "jobs": [*earlier, choice.choice(["usual", "other-settings"])], "seed": seed})
    return sequences


def quick():
    return [
        {"trainer": "pytorch", "local": True, "jobs": ["shared-base", "usual", "other-base", "usual"], "seed": 0},
        {"trainer": "perceptron", "local": False, "jobs": ["usual", "stopped", "usual"], "seed": 0}]


def check(draw):
    setup = Setup(draw["trainer"], draw["seed"], local=draw["local"])
    with warnings.catch_warnings(record=True) as caught, _federation(setup) as service:
        warnings.simplefilter("always")
        for number, kind in enumerate(draw["jobs"], 1):
            job = service.submit(parties=len(PARTIES), **_settings(setup, kind))
            if kind == "stopped":
                _stop_after_a_round(job)
            elif kind == "other-base":
                _require_refusal(job)
            else:
                _require_equal(job.wait(progress=False, timeout=_SECONDS), _alone(setup, kind), f"job {number}")
    issued = [str(warning.message) for warning in caught if warning.category is demofl.RunWarning]
    assert not issued, f"correct jobs warn: {issued}"
    return "refused" if "other-base" in draw["jobs"] else "equal"


@contextlib.contextmanager
def _federation(setup):
    with Service() as service:
        service.start_server()
        for party in PARTIES:
            node = demofl.join(service.address, trainer_of(setup, party), name=f"site-{party}", stay=True, train_unasked=True, wait=False)
            service.enter_context(node)
        yield service.analyst


def _settings(setup, kind):
    keys = keys_of(setup, 2 * LR if kind == "other-settings" else LR)
    if kind == "other-settings":
        keys.update({"server_optimizer": "momentum"} if setup.trainer in NETWORKS else {"weight_decay": 0.1})
    if kind == "other-settings" and setup.trainer == "logistic":  # it has no setting that a job could replace
        keys = {**keys_of(setup), "rounds": 9}
    if kind == "stopped":
        keys["rounds"] = 100_000
    return {**keys, "heartbeat": "9s", "start": start_of(setup._replace(**_STARTS.get(kind, {})))}


@functools.lru_cache(maxsize=None)
def _alone(setup, kind):
    """The model and the history."""
    result = demofl.run([trainer_of(setup, party) for party in PARTIES], progress=False, **_settings(setup, kind))
    return result.model, result.history


def _stop_after_a_round(job):
    with contextlib.closing(job.events(_SECONDS)) as events:
        next(event for event in events if event["event"] == "round")
    job.stop()


def _require_refusal(job):
    try:
        job.wait(progress=False, timeout=_SECONDS)
    except demofl.Error as error:
        assert "refuse" in str(error), f"the job ends for another reason: {error}"
    else:
        raise AssertionError("a job for another frozen base succeeds")


def _require_equal(result, alone, what):
    model, history = alone
    assert list(result.model) == list(model), f"{what} has other tensors than alone"
    for name in model.keys() - {"solver.totals"}:  # a convex estimator counts the examples in random slots of that tensor
        np.testing.assert_allclose(result.model[name], model[name], rtol=2e-5, atol=2e-5, err_msg=f"{name} of {what}")
    pd.testing.assert_frame_equal(result.history, history, check_like=True, rtol=2e-5, atol=2e-5, obj=f"the history of {what}")
