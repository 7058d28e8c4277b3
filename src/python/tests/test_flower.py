"""Flower's clients as trainers. Without Flower, a NumPyClient is tested through a stand-in for its base class, and the rest is skipped."""

import copy
import importlib.util
import os
import sys
import types
from concurrent.futures import ThreadPoolExecutor

import numpy as np
import pytest
from own_loop import plan

import demofl
from demofl import safetensors
from demofl._flower.clients import _COMPAT_MODULES, Names
from demofl._local.host import LocalHost
from demofl._serving.hosting import as_trainer
from demofl._warnings import JobWarnings, sent_to
from demofl.flower import FlowerTrainer, load

os.environ["FLWR_TELEMETRY_ENABLED"] = "0"
HAS_FLOWER = importlib.util.find_spec("flwr") is not None
needs_flower = pytest.mark.skipif(not HAS_FLOWER, reason="needs Flower: pip install flwr")
if HAS_FLOWER:
    from flwr.client import ClientApp, NumPyClient, mod
    from flwr.common import Array, ArrayRecord, ConfigRecord, Error, Message, MetricRecord, RecordDict
else:
    NumPyClient = type("NumPyClient", (), {"__module__": "flwr.client", "evaluate": lambda *_: None, "get_parameters": lambda *_, **__: []})
    NumPyClient.evaluate.__module__ = NumPyClient.__module__

JOB = demofl.Job("ada", "external", {})
MODEL = {"w": np.array([2, 4], np.float32)}
FORMS = [lambda client: client] + [pytest.param(form, marks=needs_flower) for form in (
    lambda client: client.to_client(), lambda client: lambda context: client.to_client(),
    lambda client: ClientApp(lambda context: client.to_client(), mods=[lambda message, context, call: call(message, context)]))]


class Fitting(NumPyClient):
    def __init__(self, answer=lambda arrays: ([array + 1 for array in arrays], 10, {"train_loss": 0.5})):
        self.answer = answer

    def fit(self, parameters, config):
        self.received = parameters
        self.config = dict(config)
        return self.answer(parameters)


class Complete(Fitting):
    def get_parameters(self, config):
        return [np.ones(2, np.float64), np.array(7), np.zeros(0), np.array([1])]

    def evaluate(self, parameters, config):
        return float(parameters[0].sum()), config["rows"], {"accuracy": 0.75, "f1": 0.5}


@pytest.mark.parametrize("form", FORMS)
def test_a_client_gets_its_own_order_and_dtypes_and_the_config(form, tmp_path):
    client = Complete()
    trainer = FlowerTrainer(form(client), train_config=lambda index: {"lr": 1 / index}, evaluate_config={"rows": 4})
    model = {"3": np.array([1.5], np.float32), "1": np.array(2.9999998, np.float32), "0": MODEL["w"]}

    trainer.save_start(tmp_path / "start")
    update = trainer.train(model, plan(2, proximal=0.1, config={"lr": 9, "adam": {"beta": 0.9}}))

    assert {name: array.tolist() for name, array in safetensors.load(tmp_path / "start").items()} == {"0": [1, 1], "1": 7, "3": [1]}
    assert trainer.describe(JOB) == {"0": (2,), "1": (), "3": (1,)}
    assert [array.dtype for array in client.received] == [np.float64, np.int64, np.float64, np.float64]
    assert client.config == {"lr": 0.5, "adam.beta": 0.9, "server-round": 2, "proximal-mu": 0.1, "proximal_mu": 0.1}
    assert {name: array.tolist() for name, array in update.parameters.items()} == {"0": [3, 5], "1": 4, "3": [2.5]}
    assert (update.sample_count, update.loss_sum, update.held_out) == (10, 5, False)
    assert trainer.evaluates and trainer.evaluate(model, plan()) == demofl.Evaluation(24, 3, 4, {"f1": (2, 4)}, True)


@pytest.mark.parametrize("form", FORMS)
def test_a_client_with_only_fit_gets_the_jobs_tensors_in_numeric_order(form, tmp_path):
    client = Fitting()
    trainer = FlowerTrainer(form(client))

    update = trainer.train({name: np.float32([name]) for name in sorted(map(str, range(12)))}, plan())

    assert np.concatenate(client.received).tolist() == list(range(12)) and update.parameters["10"] == 11
    assert not trainer.evaluates and trainer.describe(JOB) is None
    with pytest.raises(ValueError, match="initial="):
        trainer.save_start(tmp_path / "start")


def test_metrics_that_cannot_be_summed_are_omitted_with_one_warning(warned):
    metrics = {"Train Loss": 2, "accuracy": 95.0, "val/loss": 3, "auc": float("nan"), "site": "secret", "curve": [1, 2]}
    trainer = as_trainer(Fitting(lambda arrays: (arrays, 2, metrics)), 0, 3)

    update = [trainer.train(MODEL, plan(index)) for index in (1, 2)][-1]

    assert (update.loss_sum, update.correct, update.has_accuracy) == (4, 190, True)
    assert update.metrics == {"client_accuracy": (190, 2), "val_loss": (6, 2), "auc": (0, 0)}
    assert warned().count("is omitted") == 2 and "secret" not in warned()
    assert not np.shares_memory(update.parameters["w"], MODEL["w"])


@pytest.mark.parametrize("answer, message", [
    (lambda arrays: arrays, "must return .arrays, number"), (lambda arrays: (arrays * 2, 1, {}), "2 arrays for 1"),
    (lambda arrays: ([np.ones(3)], 1, {}), "fixed shapes"), (lambda arrays: ([np.array(["a", "b"])], 1, {}), "only real numbers"),
    (lambda arrays: (arrays, -1, {}), "0 or more"), (lambda arrays: {}["lr"], "missing key 'lr'.*job's config")])
def test_an_answer_that_cannot_be_averaged_says_why(answer, message):
    with pytest.raises(Exception, match=message):
        FlowerTrainer(Fitting(answer)).train(MODEL, plan())


@pytest.mark.parametrize("content, message", [
    (None, "cannot read"), ("[tool", "cannot read"), ("tool = 1", "names no clientapp"),
    ("\ufeff[tool.flwr.app]\r\ncomponents.clientapp = 'a:b'\r\nconfig.epochs = 1", "'epoch', which .* lacks; its keys are: epochs")])
def test_a_bad_project_says_why(tmp_path, content, message):
    if content:
        (tmp_path / "pyproject.toml").write_bytes(content.encode())
    with pytest.raises(ValueError, match=message):
        load(tmp_path, run_config={"epoch": 2})


@pytest.mark.parametrize("form", FORMS)
def test_a_client_without_validation_examples_has_weight_0(form):
    client = type("Empty", (Complete,), {"evaluate": lambda *_: (float("nan"), 0, {"accuracy": float("nan"), "f1": 0.0})})()

    assert FlowerTrainer(form(client), initial=MODEL).evaluate(MODEL, plan()) == demofl.Evaluation(0, 0, 0)


@needs_flower
def test_the_installed_flower_has_all_that_the_adapter_uses():
    app = ClientApp()
    app.train()(lambda message, context: message)

    assert [FlowerTrainer(client)._client.missing_api() for client in (app, lambda context: Complete().to_client())] == [[], []]


@pytest.mark.parametrize("home", ["flwr.compat.common.recorddict_compat", "flwr.common.recorddict_compat"])
def test_a_name_is_found_where_flower_moved_it_or_else_named(home, monkeypatch):
    for name in [name for name in sys.modules if name.startswith("flwr.")]:
        monkeypatch.delitem(sys.modules, name)
    monkeypatch.setitem(sys.modules, "flwr", types.SimpleNamespace(__path__=[], __version__="9.0", __spec__=None))
    monkeypatch.setitem(sys.modules, home, types.SimpleNamespace(moved=1, __spec__=None))
    app = type("ClientApp", (), {"__module__": "flwr.clientapp", "_mods": []})()

    assert Names(*_COMPAT_MODULES).moved == 1
    with pytest.raises(ImportError, match="Flower 9.0 has no gone in .*tested versions"):
        Names(*_COMPAT_MODULES).gone
    with pytest.raises(ImportError, match="Flower 9.0 has no ClientApp._call"):
        FlowerTrainer(app)


def test_a_client_without_training_examples_has_weight_0():
    client = type("Empty", (Complete,), {"fit": lambda _, arrays, config: (arrays, 0, {"loss": float("nan")})})()

    assert FlowerTrainer(client, initial=MODEL).train(MODEL, plan()).sample_count == 0


@pytest.mark.filterwarnings("error")
def test_job_keys_that_do_not_reach_the_client_warn():
    trainer = FlowerTrainer(Fitting())

    for keys in (None, ("rounds", "config", "proximal")):
        trainer.describe(demofl.Job("ada", "external", {}, keys=keys))
    with pytest.warns(demofl.RunWarning, match="sets lr, batch, which a Flower client ignores"):
        trainer.describe(demofl.Job("ada", "external", {}, keys=("batch", "lr", "rounds")))


READINGS = {
    "index": lambda config: config["proximal_mu"], "get": lambda config: config.get("proximal-mu", 0),
    "copy": lambda config: dict(config)["proximal_mu"], "deep copy": lambda config: copy.deepcopy(dict(config))["proximal_mu"],
    "keywords": lambda config: (lambda proximal_mu, **_: proximal_mu)(**config),
    "renamed": lambda config: {key.replace("-", " "): value for key, value in config.items()}["proximal mu"],
    "yaml": lambda config: (yaml := pytest.importorskip("yaml")).safe_load(yaml.safe_dump(dict(config)))["proximal_mu"],
    "nothing": lambda config: config["server-round"] / 10}


@pytest.mark.parametrize("form", FORMS)
@pytest.mark.parametrize("reading", READINGS)
def test_a_client_that_ignores_proximal_warns(form, reading, recwarn):
    class Client(NumPyClient):
        def fit(self, parameters, config):
            assert READINGS[reading](config) == 0.1
            return parameters, 1, {"train_loss": 0.5}

    issued = JobWarnings()
    issued.begin(demofl.Job("ada", "external", {}, keys=("proximal",)))
    with sent_to(issued.add):
        FlowerTrainer(form(Client()), initial=MODEL).train(MODEL, plan(1, proximal=0.1))

    assert [found.subject for found in issued.diagnostics] == (["proximal"] if reading == "nothing" else [])


def app_of(train):
    app = ClientApp()
    app.train()(lambda message, context: Message(train(message.content, context), reply_to=message))
    return app


def reply(arrays, **metrics):
    return RecordDict({"model": arrays, "figures": MetricRecord({"num-examples": 1, **metrics})})


@needs_flower
def test_a_project_gets_its_context_and_its_state_survives_only_committed_rounds(tmp_path, monkeypatch):
    def train(content, context):
        assert context.node_config == {"partition-id": 0, "num-partitions": 3, "path": "a.csv"}
        assert context.run_config == {"epochs": 1, "adam.beta": 0.5}
        state = context.state.setdefault("own", ConfigRecord({"calls": 0}))
        state["calls"] += 1
        return Error(2, "no disk") if "fail" in content["config"] else reply(ArrayRecord([content["arrays"]["w"].numpy() * state["calls"]]))

    monkeypatch.setitem(globals(), "APP", app_of(train))
    monkeypatch.setattr(sys, "path", list(sys.path))
    (tmp_path / "pyproject.toml").write_text(
        f"[tool.flwr.app]\ncomponents.clientapp = '{__name__}:APP'\nconfig = {{ epochs = 1, adam.beta = 0.9 }}")
    trainer = load(tmp_path, 0, 3, node_config={"path": "a.csv"}, run_config={"adam": {"beta": 0.5}})

    assert [trainer.train(MODEL, plan(index)).parameters["w"][0] for index in (1, 2, 2)] == [2, 4, 4]
    with pytest.raises(RuntimeError, match="error 2: no disk"):
        trainer.train(MODEL, plan(3, config={"fail": True}))
    assert [trainer.train(MODEL, plan(index)).parameters["w"][0] for index in (4, 1)] == [6, 2]
    assert not trainer.evaluates


@needs_flower
def test_a_bare_app_is_a_party_with_its_partition():
    trainer = as_trainer(app_of(lambda content, context: reply(content["arrays"], **context.node_config)), 1, 3)

    assert trainer.train(MODEL, plan()).metrics == {"partition-id": (1, 1), "num-partitions": (3, 1)}


@needs_flower
@pytest.mark.parametrize("trained_before, warnings", [(False, 0), (True, 1)])
def test_an_app_that_has_lost_its_state_warns_once(trained_before, warnings, warned):
    def train(content, context):
        context.state["own"] = MetricRecord({"steps": 1})
        return RecordDict({"arrays": content["arrays"], "metrics": MetricRecord({"num-examples": 1})})

    trainer = FlowerTrainer(app_of(train), initial=MODEL)
    trainer.train(MODEL, plan(3, trained_before=trained_before))
    trainer.train(MODEL, plan(4, trained_before=True))

    assert warned().count("context.state started empty") == warnings


@needs_flower
def test_an_app_that_has_lost_its_arrays_refuses_every_later_round():
    def train(content, context):
        context.state["head"] = content["arrays"]
        return RecordDict({"arrays": content["arrays"], "metrics": MetricRecord({"num-examples": 1})})

    trainer = FlowerTrainer(app_of(train), initial=MODEL)
    for index in (3, 4):
        with pytest.raises(ValueError, match="context.state were lost"):
            trainer.train(MODEL, plan(index, trained_before=True))


class Remembering(NumPyClient):
    calls = 0

    def fit(self, parameters, config):
        self.calls += 1
        return [parameters[0] * self.calls], 1, {}


def test_a_client_object_keeps_its_attributes_on_an_executor():
    with ThreadPoolExecutor(1) as threads, LocalHost(executor=threads) as host:
        party = host.stand_in(as_trainer(Remembering(), 0, 1))
        assert [party.train(MODEL, plan(index)).parameters["w"][0] for index in (1, 2, 3)] == [2, 4, 6]


@needs_flower
@pytest.mark.parametrize("is_remote", [False, True])
def test_a_made_app_keeps_its_state_and_a_late_party_has_lost_none(is_remote, tmp_path, warned):
    def train(content, context):
        state = context.state.setdefault("own", ConfigRecord({"calls": 0}))
        state["calls"] += 1
        return reply(ArrayRecord([content["arrays"]["w"].numpy() * state["calls"]]))

    if is_remote:
        pytest.importorskip("cloudpickle")
    with ThreadPoolExecutor(1) as threads, LocalHost(parallel=False, executor=threads if is_remote else None) as host:
        maker = host.maker(lambda index: as_trainer(app_of(train), index, 2), tmp_path)
        calls = [(0, 1), (0, 2), (0, 2), (1, 3), (0, 4), (1, 4)]
        updates = [maker.party(party).train(MODEL, plan(index, party=str(party))) for party, index in calls]

    assert [update.parameters["w"][0] for update in updates] == [2, 4, 4, 2, 6, 4]
    assert "started empty" not in warned()


@needs_flower
def test_an_app_evaluates():
    app = app_of(None)
    app.evaluate()(lambda message, context: Message(reply(ArrayRecord(), eval_loss=0.5, eval_acc=0.0), reply_to=message))
    trainer = FlowerTrainer(app, initial=ArrayRecord({"w": Array(MODEL["w"])}))

    assert trainer.evaluates and trainer.evaluate(MODEL, plan()) == demofl.Evaluation(0.5, 0, 1, {"eval_acc": (0, 1)}, True)


@needs_flower
def test_apps_that_need_flowers_server_are_refused():
    masking = ClientApp()
    masking.train(mods=[lambda message, context, call: call(message, context), mod.secaggplus_mod])(lambda message, context: message)
    for app, message in [
        (masking, "SecAgg mod"),
        (ClientApp(lambda context: Fitting(), mods=[mod.secaggplus_mod]), "SecAgg mod"), (ClientApp(), "no @app.train"),
        (Fitting, "an instance of"), (app_of(lambda content, _: content), "0 MetricRecords"),
        (app_of(lambda *_: RecordDict({"metrics": MetricRecord()})), "no metric 'num-examples'"),
        (app_of(lambda *_: reply(ArrayRecord({"v": Array(MODEL["w"])}))), "unknown array 'v'"),
    ]:
        with pytest.raises((TypeError, ValueError), match=message):
            FlowerTrainer(app).train(MODEL, plan())
