"""Evaluation rounds, named metrics and the plan's index, as a node sees them."""

import grpc
import numpy as np
import pytest

import demofl
from demofl.arrays import FunctionTrainer

MODEL = {"w": np.array([1, 2], np.float32)}


def reporting(correct=0, **figures):
    return FunctionTrainer(lambda parameters, plan: demofl.Update(parameters, 50_000, 1.0, correct, 10, **figures))


def evaluate(caller, **plan):
    return list(caller.call(caller.requests(MODEL, stage="evaluation", **plan)))


def test_an_evaluation_is_answered_by_the_summary_alone(serve):
    caller = serve(FunctionTrainer(None, evaluate=lambda p, plan: demofl.Evaluation(p["w"].sum(), 4, 5, {"index": (plan.index, 1)})))
    assert caller.describe({}).evaluates
    summary, = [reply.summary for reply in evaluate(caller, round=7, index=0)]
    assert (summary.loss_sum, summary.correct, summary.evaluated, summary.has_accuracy, summary.held_out) == (3, 4, 5, True, True)
    assert [(m.name, m.sum, m.count) for m in summary.metrics] == [("index", 0, 1)]


@pytest.mark.parametrize("members, expected", [
    ({}, False), ({"evaluate": lambda self, parameters, plan: None}, True), ({"evaluate": lambda self, x, y: None}, False),
    ({"evaluate": lambda self, x, y: None, "evaluates": True}, True)])
def test_only_the_contracts_evaluate_is_called(serve, members, expected):
    caller = serve(type("Own", (), {"describe": lambda self, job: None, "train": lambda self, parameters, plan: None, **members})())
    assert caller.describe({}).evaluates == expected
    with pytest.raises(grpc.RpcError, match="must return a demofl.Evaluation" if expected else "no validation data"):
        evaluate(caller)


@pytest.mark.parametrize("figures, expected", [({}, False), ({"correct": 1}, True), ({"has_accuracy": True}, True)])
def test_a_plain_zero_is_not_an_accuracy(serve, figures, expected):
    _, summary = serve(reporting(**figures)).train(MODEL)
    assert (summary.has_accuracy, summary.held_out, summary.sample_count) == (expected, False, 50_000)


@pytest.mark.parametrize("metrics, words", [
    ({"loss": (1, 1)}, "reserved"), ({"1st": (1, 1)}, "invalid"), ({"a" * 33: (1, 1)}, "invalid"), ({"f1": 0.5}, "two numbers"),
    ({"f1": (np.nan, 1)}, "finite"), ({"f1": (1, -1)}, "0 or more"), ({f"m{i}": (1, 1) for i in range(17)}, "at most 16")])
def test_bad_metrics_are_refused(serve, metrics, words):
    with pytest.raises(grpc.RpcError, match=words):
        serve(reporting(metrics=metrics)).train(MODEL)


def test_the_plan_has_index_rounds_and_config(serve):
    plans = []
    caller = serve(FunctionTrainer(lambda parameters, plan: plans.append(plan) or demofl.Update(parameters, 0, 0, 0, 0)))
    caller.train(MODEL, round=7, index=3, rounds=10, config='{"warmup": 2}')
    caller.train(MODEL, round=7)
    assert [(plan.index, plan.rounds, plan.config) for plan in plans] == [(3, 10, {"warmup": 2}), (7, 0, {})]
    assert len(set(plans)) == 2
    with pytest.raises(grpc.RpcError, match="not a JSON object"):
        caller.train(MODEL, config="[1]")
