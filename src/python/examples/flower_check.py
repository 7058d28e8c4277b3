"""Runs Flower's PyTorch quickstart, unchanged but for synthetic data, with four parties, and kills a leader's node in round 2.

Fails unless every round's model is within 1e-5 of what Flower's own FedAvg makes from the same start, with the same party missing.
Whole runs are compared too, without a bound: ReLU and max pooling can amplify a rounding error in later rounds, and Flower sums in random
order, so its own runs differ from each other. Needs flwr and torch.
"""

import argparse
import copy
import importlib
import itertools
import json
import os
import signal
import subprocess
import sys
import tempfile
from contextlib import ExitStack
from functools import partial
from types import SimpleNamespace
from typing import Any, Dict, List, Tuple
from unittest.mock import MagicMock

import torch
from federation import DEMOFL, stop
from torch.utils.data import DataLoader

import demofl.flower
from demofl.arrays import FunctionTrainer
from demofl.trainer import Parameters

PARTIES = 4
ROUNDS = 3
FATAL_ROUND = 2
FLOWER_RUNS = 5
TOLERANCE = 1e-5
TRAIN_CONFIG = {"lr": 0.1}
RUN_CONFIG = {"local-epochs": 1, "batch-size": 32}


def load_data(partition: int, partitions: int, batch_size: int) -> Tuple[DataLoader, DataLoader]:
    """Images of CIFAR-10's shape whose brightness is their class. Each party has a different number."""
    random = torch.Generator().manual_seed(partition)
    labels = torch.randint(10, (96 + 32 * partition,), generator=random)
    rows: Any = [{"img": torch.randn(3, 32, 32, generator=random) / 4 + label / 5 - 1, "label": label} for label in labels]
    return DataLoader(rows[32:], batch_size, shuffle=True, generator=random), DataLoader(rows[:32], batch_size)


def under_demofl(project: str, model: torch.nn.Module, folder: str) -> Tuple[Any, Dict[int, Parameters], int]:
    """The result, the global model by the number of rounds behind it, and the party that was killed."""
    trainers = [demofl.flower.load(project, i, PARTIES, initial=model, train_config=TRAIN_CONFIG) for i in range(PARTIES)]
    models: Dict[int, Parameters] = {}
    nodes: List[Any] = []
    leaders: List[int] = []

    def on_event(party: int, event: Dict[str, Any]) -> None:
        if event["event"] == "slotTaken":
            leaders.append(party)

    def train(party: int, parameters: Parameters, plan: demofl.Plan) -> demofl.Update:
        models[plan.index - 1] = copy.deepcopy(parameters)
        if plan.index == FATAL_ROUND and party == leaders[0]:
            print(f"killing the leader party-{party} as it starts to train", flush=True)
            os.kill(nodes[party].pid, signal.SIGKILL)
        return trainers[party].train(parameters, plan)

    trainers[0].save_start(f"{folder}/start.safetensors")
    job = ["model=external", f"start={folder}/start.safetensors", "evaluate=false", f"parties={PARTIES}", f"rounds={ROUNDS}"]
    job.append("on-party-lost=continue")  # as Flower does; by default, four sites would wait for the lost one
    with ExitStack() as stack:
        server = subprocess.Popen(
            [*DEMOFL, "server", "--port=0", f"--folder={folder}/run", "--json", "--exit-with-input", *(f"--set={key}" for key in job)],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        stack.callback(stop, server, 5)
        for event in map(json.loads, server.stdout or ()):
            for party in range(PARTIES) if event["event"] == "listening" else ():
                nodes.append(demofl.join(
                    event["address"], FunctionTrainer(partial(train, party), evaluate=trainers[party].evaluate), name=f"party-{party}",
                    keys=f"{folder}/keys", wait=False, allow_continue=True, on_event=partial(on_event, party)))
                stack.callback(nodes[-1].stop)
        if server.wait() != 0:
            raise SystemExit("The run failed.")
    result = demofl.Result(f"{folder}/run")
    return result, {**models, ROUNDS: result.model or {}}, leaders[0]


def under_flower(app: Any, start: Parameters, done: int, rounds: int, killed: int) -> Tuple[Parameters, float]:
    """The model and validation loss from Flower's strategy, ``rounds`` after round ``done``. The grid calls the app in this process."""
    from flwr.app import Array, ArrayRecord, ConfigRecord, Context, RecordDict
    from flwr.serverapp.strategy import FedAvg
    contexts = [Context(0, i, {"partition-id": i, "num-partitions": PARTIES}, RecordDict(), RUN_CONFIG) for i in range(PARTIES)]

    def send_and_receive(messages: Any, timeout: float) -> List[Any]:
        return [
            app(message, contexts[message.metadata.dst_node_id]) for message in messages
            if message.metadata.dst_node_id != killed or done + message.content["config"]["server-round"] < FATAL_ROUND]

    grid = SimpleNamespace(get_node_ids=lambda: range(PARTIES), send_and_receive=send_and_receive)
    arrays = ArrayRecord({name: Array(array) for name, array in start.items()})
    result = FedAvg().start(grid, arrays, rounds, train_config=ConfigRecord(TRAIN_CONFIG))
    return {name: array.numpy() for name, array in result.arrays.items()}, result.evaluate_metrics_clientapp[rounds]["eval_loss"]


def distance(first: Parameters, second: Parameters) -> float:
    return max(abs(first[name] - second[name]).max() for name in {*first, *second})


def main(folder: str) -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("project", help="the folder examples/quickstart-pytorch of Flower's repository")
    project = parser.parse_args().project
    if not os.path.isdir(os.path.join(project, "pytorchexample")):
        parser.error(f"{project} has no package pytorchexample")
    # The quickstart uses these packages only to download and transform CIFAR-10.
    sys.modules.update(dict.fromkeys(["datasets", "flwr_datasets", "flwr_datasets.partitioner", "torchvision.transforms"], MagicMock()))
    sys.path.insert(0, project)
    client: Any = importlib.import_module("pytorchexample.client_app")
    client.load_data = load_data
    torch.manual_seed(0)

    result, models, killed = under_demofl(project, client.Net(), folder)
    replaced = [row["round"] for row in result.report["reorganisations"]]
    print(f"rounds in which a leader was replaced: {replaced}")
    errors = []
    for done in range(ROUNDS):
        expected, expected_loss = under_flower(client.app, models[done], done, 1, killed)
        errors.append(distance(models[done + 1], expected))
        print(f"round {done + 1}: {errors[-1]:.1e} from Flower's FedAvg; weights moved by up to {distance(models[done], expected):.2f}")
    loss = result.report["evaluations"][-1]["loss"]
    print(f"validation loss: {loss:.6f}; under Flower {expected_loss:.6f}")
    runs = [under_flower(client.app, models[0], 0, ROUNDS, killed)[0] for _ in range(FLOWER_RUNS)]
    ours = [distance(models[ROUNDS], run) for run in runs]
    own = [distance(*pair) for pair in itertools.combinations(runs, 2)]
    print(f"whole run: {min(ours):.1e} to {max(ours):.1e} from {len(runs)} Flower runs, which differ by {min(own):.1e} to {max(own):.1e}")
    if not (FATAL_ROUND in replaced and all(error <= TOLERANCE for error in [*errors, abs(loss - expected_loss)])):
        raise SystemExit(f"Expected a replaced leader and differences within {TOLERANCE}.")


if __name__ == "__main__":
    os.environ.update(FLWR_TELEMETRY_ENABLED="0", FLWR_DISABLE_UPDATE_CHECK="1", FLWR_LOG_LEVEL="ERROR")
    with tempfile.TemporaryDirectory() as temporary:
        main(temporary)
