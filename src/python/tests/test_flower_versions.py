"""A ClientApp under a stand-in for Flower, which has only what differs between its versions."""

import sys
import threading
from types import SimpleNamespace

import pytest

import demofl
from demofl._flower_clients import caller_of
from demofl.flower import FlowerTrainer


class Identity:
    def __getattr__(self, name):
        raise RuntimeError(f"{name} is not set")


def app_under(version, identity, monkeypatch):
    """An app that echoes a message, whose content is its sender."""
    class Message:
        __module__ = "flwr.app"
        has_error = bool

        def __init__(self, *_, **__):
            self.content = identity and (identity.run_id, identity.node_id, identity.task_id)

    class ClientApp:
        __module__ = "flwr.clientapp"
        _mods, _call, _registered_funcs = [], None, {"train.default": None}

        def __call__(self, message, context):
            return message

    def context(run_id, node_id, node_config, state, run_config):
        return SimpleNamespace(node_id=node_id, node_config=node_config, state=state, lock=threading.RLock())

    modules = {"flwr": {"__version__": version}, "flwr.app": {"Message": Message, "Context": context, "RecordDict": dict}}
    if identity:
        modules["flwr.supercore.task_identity"] = {"TaskIdentity": identity}
    for name in [name for name in sys.modules if name.startswith("flwr.")]:
        monkeypatch.delitem(sys.modules, name)
    for name, members in modules.items():
        monkeypatch.setitem(sys.modules, name, SimpleNamespace(__path__=[], __spec__=None, **members))
    return ClientApp()


@pytest.mark.parametrize("identity, sender", [
    (None, None), (Identity, (0, 0, 1)), (lambda: SimpleNamespace(run_id=7, node_id=8, task_id=9), (7, 8, 9))])
def test_a_message_gets_a_task_identity_where_flower_needs_one_and_has_none(identity, sender, monkeypatch):
    app = app_under("1.38.0", identity and identity(), monkeypatch)

    assert caller_of(app, {}, {})._send("train", 1, {}) == sender


def test_a_client_fn_gets_a_context_that_cannot_be_copied(monkeypatch):
    app, contexts = app_under("1.38.0", None, monkeypatch), []
    client_fn = contexts.append
    app._call = lambda context: client_fn(context)
    app._call.__module__ = "flwr.clientapp"

    caller_of(app, {"partition-id": 2}, {})

    assert [context.node_config for context in contexts] == [{"partition-id": 2}]


@pytest.mark.parametrize("version, count", [("1.9.0", 0), ("1.30.2", 0), ("unknown", 0), ("1.43.0.dev20261026", 1), ("2.0.0", 1)])
def test_only_a_newer_version_warns(version, count, monkeypatch, recwarn):
    FlowerTrainer(app_under(version, None, monkeypatch)).describe(demofl.Job("ada", "external", {}))

    assert [str(warning.message).partition(" than")[0] for warning in recwarn] == [f"Flower {version} is newer"] * count
