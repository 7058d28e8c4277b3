"""The Python processes of a linked run: ``linked_roles.py ROLE ARGUMENT...``. Training only adds a fixed step to the model."""

import json
import socket
import sys

import numpy as np

COLUMNS = 100
EXAMPLES = 100


def start_model(parameters):
    return np.zeros((int(parameters) // COLUMNS, COLUMNS), np.float32)


def step_of(site, parameters):
    return np.random.default_rng(int(site)).standard_normal(start_model(parameters).shape, np.float32) / 1000


def demofl_site(port, site, parameters):
    import demofl
    from demofl.arrays import FunctionTrainer
    step = step_of(site, parameters)
    trainer = FunctionTrainer(lambda model, plan: demofl.Update({"w": model["w"] + step}, EXAMPLES, 50.0, 50, EXAMPLES, held_out=False))
    demofl.join(f"http://127.0.0.1:{port}", trainer, name=f"site-{site}", keys=f"keys-{site}",
                allow_plain=True, allow_continue=True)


def flower_site(port, site, parameters):
    import flwr.client
    step = step_of(site, parameters)

    class Client(flwr.client.NumPyClient):
        def fit(self, arrays, config):
            return [arrays[0] + step], EXAMPLES, {}

    flwr.client.start_client(server_address=f"127.0.0.1:{port}", client=Client().to_client(), insecure=True)


def flower_server(sites, parameters, rounds):
    """Prints the events "listening" and "round", as demofl does."""
    import flwr.server
    with socket.create_server(("127.0.0.1", 0)) as probe:
        address = f"127.0.0.1:{probe.getsockname()[1]}"

    class Reporting(flwr.server.strategy.FedAvg):
        def evaluate(self, number, parameters):
            print(json.dumps({"event": "round" if number else "listening", "address": address}), flush=True)

    strategy = Reporting(
        min_fit_clients=int(sites), min_available_clients=int(sites), fraction_evaluate=0,
        initial_parameters=flwr.common.ndarrays_to_parameters([start_model(parameters)]))
    flwr.server.start_server(server_address=address, config=flwr.server.ServerConfig(int(rounds)), strategy=strategy)


if __name__ == "__main__":
    globals()[sys.argv[1]](*sys.argv[2:])
