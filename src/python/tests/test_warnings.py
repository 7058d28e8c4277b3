"""A job's warnings: once in each job and for any kind of trainer."""

import dataclasses
import multiprocessing
import pickle
import types
import warnings
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor
from threading import RLock

import grpc
import numpy as np
import pytest

import demofl
from demofl import _messages as wire
from demofl._local.simulated import Shipped, warn_if_forking
from demofl._serving.ignored_keys import TrackedPlan
from demofl._warnings import sent_to
from demofl.arrays import FunctionTrainer

MODEL = {"w": np.ones(3), "norm.running_mean": np.zeros(2)}


def stepping(name, step=lambda plan: plan.learning_rate):
    def train(parameters, plan):
        parameters[name][-1] += step(plan)
        return demofl.Update(parameters, 1, 0, 0, 0)

    return train


def fixed_rate(parameters, plan):
    return stepping("w", lambda _: 1)(parameters, plan)


def warnings_of(caller, run="first", rounds=3):
    with warnings.catch_warnings(record=True) as caught:
        warnings.simplefilter("default")
        caller._describe(wire.DescribeRequest(party="ada", run=run, given_keys=["lr"], knows_given_keys=True), timeout=60)
        for number in range(1, rounds + 1):
            caller.train(MODEL, round=number, rounds=rounds)
    return [str(warning.message) for warning in caught if warning.category is demofl.RunWarning]


@pytest.mark.parametrize("rounds", [1, 3])
@pytest.mark.parametrize("train", [stepping("w", lambda plan: 0 * plan.learning_rate), stepping("norm.running_mean")])
def test_unchanged_weights_fail_the_round(serve, train, rounds):
    with pytest.raises(grpc.RpcError, match="returns the weights that it received"):
        warnings_of(serve(FunctionTrainer(train)), rounds=rounds)


@pytest.mark.parametrize("loss, keys, ignored, count", [(0.0, [], [], 1), (1.0, ["epsilon"], [], 1), (1.0, [], ["weights-unchanged"], 0)])
def test_unchanged_weights_go_on_if_they_fit_or_are_private_or_meant(serve, warned, loss, keys, ignored, count):
    caller = serve(FunctionTrainer(lambda parameters, plan: demofl.Update(parameters, 1, loss, 0, 1)), ignore_warnings=ignored)
    caller._describe(wire.DescribeRequest(party="ada", run="first", averaging_keys=keys), timeout=60)

    caller.train(MODEL, rounds=1)

    assert warned().count("ada returns the weights that it received") == count


@pytest.mark.parametrize("steps", [(1, 1, 1), (0, 1, 1), (1, 0, 0)])
def test_warm_up_and_convergence_do_not_warn(serve, steps):
    assert warnings_of(serve(FunctionTrainer(stepping("w", lambda plan: steps[plan.index - 1] * plan.learning_rate)))) == []


def test_ignored_key_warns_once_in_each_job(serve):
    with ThreadPoolExecutor(1) as executor:
        custom = types.SimpleNamespace(describe=lambda job: None, train=fixed_rate)
        for caller in map(serve, [custom, FunctionTrainer(fixed_rate), Shipped(FunctionTrainer(fixed_rate), executor, RLock())]):
            first, = warnings_of(caller)
            resumed = warnings_of(caller)
            second = warnings_of(caller, "second")

            assert "The job sets lr" in first and resumed == [] and second == [first]


def test_tracked_plan_serves_as_the_plan():
    plan = demofl.Plan("a", 1, 1, 8, 0.1, 0, 0, 0, 7, cancelled=bool)
    tracked = TrackedPlan.of(plan)

    assert tracked.epochs == 1 and "epochs" in tracked.fields_read and "momentum" not in tracked.fields_read
    assert plan == tracked == pickle.loads(pickle.dumps(tracked)) and hash(plan) == hash(tracked)
    assert vars(dataclasses.replace(tracked, epochs=2)) == {**vars(plan), "epochs": 2}


@pytest.mark.parametrize("method", multiprocessing.get_all_start_methods())
def test_only_a_process_pool_that_forks_warns(method):
    notices = []

    with sent_to(notices.append), ProcessPoolExecutor(1, multiprocessing.get_context(method)) as pool:
        warn_if_forking(pool)

    assert len(notices) == (method == "fork")
