"""A node's side of the trainer service, in a few lines, for tests."""

from __future__ import annotations

import os
import random
import sys
from pathlib import Path

import grpc
import numpy as np
import pytest

import demofl
from cpu_meter import CpuMeter
from demofl import _messages as wire
from demofl._service import HEALTH, TRAINER
from demofl._warnings import JobWarnings, sent_to
from harness.command_host import CommandHost

PIECE = 64 * 1024


class Caller:
    """Calls a trainer as a node does."""

    def __init__(self, address: str) -> None:
        self.channel = grpc.insecure_channel(address[len("http://"):] if address.startswith("http://") else address)
        self._train = self.channel.stream_stream(f"/{TRAINER}/Train", wire.TrainRequest.SerializeToString, wire.TrainReply.FromString)
        self._describe = self.channel.unary_unary(
            f"/{TRAINER}/Describe", wire.DescribeRequest.SerializeToString, wire.TrainerDescription.FromString)
        self._check = self.channel.unary_unary(
            f"/{HEALTH}/Check", wire.HealthCheckRequest.SerializeToString, wire.HealthCheckResponse.FromString)

    def health(self, service=TRAINER):
        return self._check(wire.HealthCheckRequest(service=service), timeout=60).status

    def describe(self, shapes):
        request = wire.DescribeRequest(party="ada", model="external", tensors=tensors(shapes))
        return self._describe(request, timeout=60)

    def requests(self, arrays, round=1, **plan):
        shapes = {name: array.shape for name, array in arrays.items()}
        data = b"".join(np.ascontiguousarray(a, "<f4").tobytes() for a in arrays.values())
        yield wire.TrainRequest(header=wire_header(shapes, round, len(data), plan))
        for at in range(0, len(data), PIECE):
            yield wire.TrainRequest(piece=data[at:at + PIECE])

    def call(self, requests, timeout=60):
        return self._train(requests, timeout=timeout)

    def train(self, arrays, timeout=60, **plan):
        """The trained arrays and the summary."""
        replies = list(self.call(self.requests(arrays, **plan), timeout))
        assert replies[-1].WhichOneof("part") == "summary"
        vector = np.frombuffer(b"".join(reply.piece for reply in replies[:-1]), "<f4")
        trained, at = {}, 0
        for name, array in arrays.items():
            trained[name] = vector[at:at + array.size].reshape(array.shape)
            at += array.size
        assert at == len(vector)
        return trained, replies[-1].summary


def tensors(shapes):
    return [wire.Tensor(name=name, dimensions=shape) for name, shape in shapes.items()]


def wire_header(shapes, round, length, plan):
    values = dict(epochs=1, batch_size=32, learning_rate=0.1, momentum=0, weight_decay=0, proximal=0, seed=1)
    values.update(plan)
    return type(wire.TrainRequest().header)(
        party="ada", model="external", round=round, plan=type(wire.TrainRequest().header.plan)(**values), tensors=tensors(shapes), byte_length=length)


def pytest_configure(config):
    # The variable is removed, because a run of pytest that a test starts belongs to that test.
    if folder := os.environ.pop("DEMOFL_CPU_FOLDER", None):
        config.pluginmanager.register(CpuMeter(Path(folder, "pytest.tsv")))


@pytest.fixture(scope="session", autouse=True)
def command_host():
    """If $DEMOFL_HOST names the assembly of tools/differential/DemoFl.CommandHost, all commands run in one process of it."""
    if assembly := os.environ.get("DEMOFL_HOST"):
        with CommandHost(assembly) as host:
            yield host
    else:
        yield None


@pytest.fixture
def real_program(command_host, monkeypatch):
    """Gives each command a process of its own, for a test of signals, kills or the program's start."""
    if command_host:
        monkeypatch.setenv("DEMOFL", command_host.program)


@pytest.fixture(autouse=True)
def fixed_seeds():
    """Each test draws the same weights and data in every run, whichever tests come before it."""
    random.seed(0)
    np.random.seed(0)
    if "torch" in sys.modules:
        sys.modules["torch"].manual_seed(0)


@pytest.fixture
def warned(recwarn):
    """Makes the test one job, and gives a function that returns the package's warnings so far, one on each line."""
    with sent_to(JobWarnings().add):
        yield lambda: "\n".join(str(caught.message) for caught in recwarn if caught.category is demofl.RunWarning)


@pytest.fixture
def serve():
    """Serves a trainer on a free port and gives a caller to it."""
    opened = []

    def start(trainer, address="http://127.0.0.1:0", **options):
        server = demofl.start(trainer, address, **{"trust_users": not sys.platform.startswith("linux"), **options})
        caller = Caller(server.address)
        opened.extend([caller.channel.close, server.stop])
        return caller

    yield start
    for close in opened:
        close()
