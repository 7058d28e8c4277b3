"""Flower's side of ``scripts/differential cluster``: its simulation with FedAvg, on the Ray cluster that this process is connected to."""

from __future__ import annotations

import functools
import sys
import time

import ray
import torch
from cluster_task import LEARNING_RATE, Size, all_examples, new_model, party_examples
from flwr.app import ArrayRecord, Context, Message, MetricRecord, RecordDict
from flwr.clientapp import ClientApp
from flwr.serverapp import Grid, ServerApp
from flwr.serverapp.strategy import FedAvg
from flwr.simulation import run_simulation

# Flower sends the client with every call. So each worker makes the data once and keeps it, as in Flower's examples.
kept_examples = functools.cache(all_examples)


def train(message: Message, context: Context) -> Message:
    model = new_model()
    model.load_state_dict(message.content.array_records["arrays"].to_torch_state_dict())
    images, labels = party_examples(kept_examples(), int(context.node_config["partition-id"])).tensors
    optimizer = torch.optim.SGD(model.parameters(), lr=LEARNING_RATE)
    torch.nn.functional.cross_entropy(model(images), labels).backward()
    optimizer.step()
    reply = RecordDict({"arrays": ArrayRecord(model.state_dict()), "metrics": MetricRecord({"num-examples": len(labels)})})
    return Message(reply, reply_to=message)


def run(size: Size) -> list[float]:
    """The seconds from the start to the end of each round."""
    ends: list[float] = []
    counts: list[int] = []

    def count_replies(replies: list[RecordDict], _: str) -> MetricRecord:
        counts.append(len(replies))
        return MetricRecord()

    def record_end(index: int, _: ArrayRecord) -> None:
        if index > 0:
            ends.append(time.monotonic() - start)

    def serve(grid: Grid, _: Context) -> None:
        strategy = FedAvg(
            fraction_train=size.sampled / size.parties, fraction_evaluate=0.0, min_train_nodes=size.sampled,
            min_available_nodes=size.parties, train_metrics_aggr_fn=count_replies)
        strategy.start(grid, ArrayRecord(new_model().state_dict()), num_rounds=size.rounds, evaluate_fn=record_end)

    server = ServerApp()
    server.main()(serve)
    client = ClientApp()
    client.train()(train)
    address = ray.get_runtime_context().gcs_address
    start = time.monotonic()
    run_simulation(server, client, size.parties, backend_config={"client_resources": {"num_cpus": 1, "num_gpus": 0}})
    # Flower disconnects from the cluster when it ends.
    ray.init(address=address, _node_ip_address="127.0.0.1", ignore_reinit_error=True)
    # FedAvg continues without the clients that fail, and such a round would be too fast.
    if counts != [size.sampled] * size.rounds:
        sys.exit(f"Flower's rounds averaged {counts} clients, and not {size.sampled} each.")
    return ends
