"""A PyTorch experiment as a Flower app, under Flower's simulation and under DemoFl's."""

from __future__ import annotations

import functools
import os
from pathlib import Path
from typing import List

from cases import Case, train
from flwr.app import ArrayRecord, Context, Message, MetricRecord, RecordDict
from flwr.clientapp import ClientApp
from flwr.serverapp import Grid, ServerApp
from flwr.serverapp.strategy import FedAvg
from flwr.simulation import run_simulation
from torch import nn
from torch.utils.data import TensorDataset

import demofl
from demofl import pytorch

# Flower sends the app with every call. So each worker reads the data once and keeps it, as in Flower's examples.
kept_parts = functools.cache(Case.parts)


def answer(case: Case, message: Message, context: Context) -> Message:
    model = case.module()
    model.load_state_dict(message.content.array_records["arrays"].to_torch_state_dict())
    part = kept_parts(case)[int(context.node_config["partition-id"])]
    train(model, part)
    reply = RecordDict({"arrays": ArrayRecord(model.state_dict()), "metrics": MetricRecord({"num-examples": len(part)})})
    return Message(reply, reply_to=message)


def app_of(case: Case) -> ClientApp:
    app = ClientApp()
    app.train()(functools.partial(answer, case))
    return app


def under_demofl(case: Case, parts: List[TensorDataset], folder: Path) -> nn.Module:
    model = case.module()
    fraction = case.per_round / case.clients
    start = pytorch.tensors_of(model)
    apps = [app_of(case)] * case.clients
    result = demofl.simulate(apps, start=start, rounds=case.rounds, fraction=fraction, folder=folder, progress=False)
    pytorch.load(model, result.model)
    return model


def under_flower(case: Case, parts: List[TensorDataset], folder: Path) -> nn.Module:
    model = case.module()

    def serve(grid: Grid, _: Context) -> None:
        strategy = FedAvg(
            fraction_train=case.per_round / case.clients, fraction_evaluate=0.0, min_train_nodes=case.per_round,
            min_available_nodes=case.clients)
        result = strategy.start(grid, ArrayRecord(model.state_dict()), num_rounds=case.rounds)
        model.load_state_dict(result.arrays.to_torch_state_dict())

    server = ServerApp()
    server.main()(serve)
    # Even without usage statistics, Ray asks the clouds' metadata services where it runs, unless it finds this file.
    os.environ["HOME"] = str(folder.parent)
    Path(folder.parent, "ray_bootstrap_config.yaml").write_text("{}")
    on_loopback = {"include_dashboard": False, "_node_ip_address": "127.0.0.1"}
    resources = {"client_resources": {"num_cpus": 1, "num_gpus": 0}, "init_args": on_loopback}
    run_simulation(server, app_of(case), case.clients, backend_config=resources)
    return model
