"""The Flower app that every setup runs: a two-layer PyTorch network, one SGD step per round, FedAvg.

As a program it is one process of a setup: ``bench_app.py server|client|trainer ADDRESS [PARTY]``.
"""

import json
import os
import sys
import time
from functools import lru_cache

import numpy as np
from flwr.client import ClientApp, NumPyClient, start_client
from flwr.client.mod import secaggplus_mod
from flwr.common import bytes_to_ndarray, ndarrays_to_parameters
from flwr.server import LegacyContext, ServerApp, ServerConfig, start_server
from flwr.server.strategy import FedAvg
from flwr.server.workflow import DefaultWorkflow, SecAggPlusWorkflow

SETTINGS = json.loads(os.environ["BENCH_SETTINGS"])
PARTIES, INPUTS, CLASSES, BATCH = SETTINGS["parties"], 990, 10, 32
HIDDEN = SETTINGS["parameters"] // (INPUTS + CLASSES)


def initial():
    random = np.random.default_rng(0)
    return [random.standard_normal(shape, np.float32) / shape[1] ** 0.5 for shape in ((HIDDEN, INPUTS), (CLASSES, HIDDEN))]


@lru_cache
def network():
    from torch import nn
    return nn.Sequential(nn.Linear(INPUTS, HIDDEN, bias=False), nn.Tanh(), nn.Linear(HIDDEN, CLASSES, bias=False))


class Client(NumPyClient):
    def __init__(self, party):
        self.party = party

    def fit(self, parameters, config):
        import torch  # only here, so that Flower's server and its processes for SecAgg+'s key exchange do not pay for it
        model, random = network(), torch.Generator().manual_seed(self.party)
        model.load_state_dict({name: torch.from_numpy(array) for name, array in zip(model.state_dict(), parameters)})
        loss = torch.nn.functional.cross_entropy(model(torch.randn(BATCH, INPUTS, generator=random)), torch.arange(BATCH) % CLASSES)
        for parameter, gradient in zip(model.parameters(), torch.autograd.grad(loss, list(model.parameters()))):
            parameter.data.sub_(gradient, alpha=0.01)
        return [tensor.numpy() for tensor in model.state_dict().values()], BATCH, {"loss": loss.item()}


class TimedFedAvg(FedAvg):
    """Records when each global model is ready, with a sample of its values."""

    def __init__(self):
        super().__init__(
            fraction_evaluate=0, min_fit_clients=PARTIES, min_available_clients=PARTIES, accept_failures=False,
            initial_parameters=ndarrays_to_parameters(initial()))

    def evaluate(self, server_round, parameters):
        with open(SETTINGS["rounds_file"], "a") as file:
            print(json.dumps([time.time(), bytes_to_ndarray(parameters.tensors[1]).flat[:100].tolist()]), file=file)


client_app = ClientApp(lambda context: Client(context.node_config["party"]).to_client(), [secaggplus_mod] if SETTINGS["secagg"] else [])
server_app = ServerApp()


@server_app.main()
def serve(grid, context):
    # The fewest shares that SecAgg+ accepts, which is its cheapest setting.
    fit = SecAggPlusWorkflow(num_shares=3, reconstruction_threshold=2, max_weight=BATCH) if SETTINGS["secagg"] else None
    DefaultWorkflow(fit_workflow=fit)(grid, LegacyContext(context, ServerConfig(SETTINGS["rounds"]), TimedFedAvg()))


def main(role, address, party=0):
    if role == "server":
        start_server(server_address=address, config=ServerConfig(SETTINGS["rounds"]), strategy=TimedFedAvg())
    elif role == "client":
        start_client(server_address=address, client=Client(int(party)).to_client(), insecure=True)
    else:
        import demofl.flower
        if party == "0":
            demofl.flower.FlowerTrainer(Client(0), initial=initial()).save_start("start.safetensors")
        demofl.serve(demofl.flower.FlowerTrainer(Client(int(party))), address)


if __name__ == "__main__":
    main(*sys.argv[1:])
