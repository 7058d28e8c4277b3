"""The Flower app that every setup runs: FedAvg of the network in bench_model.py.

As a program it is one process of a setup: ``bench_app.py server|client|trainer ADDRESS [PARTY]``.
"""

import json
import sys
import time

from flwr.client import ClientApp, NumPyClient, start_client
from flwr.client.mod import secaggplus_mod
from flwr.common import bytes_to_ndarray, ndarrays_to_parameters
from flwr.server import LegacyContext, ServerApp, ServerConfig, start_server
from flwr.server.strategy import FedAvg
from flwr.server.workflow import DefaultWorkflow, SecAggPlusWorkflow

from bench_model import BATCH, PARTIES, SETTINGS, fit, initial


class Client(NumPyClient):
    def __init__(self, party):
        self.party = party

    def fit(self, parameters, config):
        return fit(parameters, self.party)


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
