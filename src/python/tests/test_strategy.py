"""The strategy service, called as a server calls it."""

import grpc
import numpy as np
import pytest

import demofl
from demofl import _messages as wire

SHAPES = {"w": (2, 2), "b": (1,)}
NODE = "ab" * 32


class Caller:
    """A server's side of one round."""

    def __init__(self, strategy):
        self._server = demofl.start(strategy, "http://127.0.0.1:0")
        self._channel = grpc.insecure_channel(self._server.address[len("http://"):])
        self._step = self._channel.stream_stream(
            "/demofl.v1.Strategy/Step", request_serializer=wire.StepRequest.SerializeToString,
            response_deserializer=wire.StepReply.FromString)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self._channel.close()
        self._server.stop()

    def step(self, model, mean, memory=None):
        header = type(wire.StepRequest().header)(
            model="external", tensors=[wire.Tensor(name=name, dimensions=shape) for name, shape in SHAPES.items()], round=3,
            asked=[bytes.fromhex(NODE)], parties=4, examples=100, evaluated=100, loss=0.5, accuracy=0.25, memory=memory)
        requests = [wire.StepRequest(header=header)] + [wire.StepRequest(piece=np.asarray(v, "<f4").tobytes()) for v in (model, mean)]
        replies = list(self._step(iter(requests), timeout=60))
        return np.frombuffer(b"".join(reply.piece for reply in replies[:-1]), "<f4"), replies[-1].summary


def test_step_gets_model_and_mean_and_its_stored_state():
    seen = []

    class Half:
        def step(self, model, mean, round):
            seen.append((
                round.number, round.parties, round.examples, round.loss, round.accuracy, round.asked, dict(round.weights), round.memory))
            round.weights = {NODE: 0.0}
            round.memory = b"again"
            return {name: model[name] + mean[name] / 2 for name in model}

    with Caller(Half()) as server:
        made, left = server.step([1, 2, 3, 4, 5], [2, 2, 2, 2, -2])
        np.testing.assert_array_equal(made, [2, 3, 4, 5, 4])
        server.step(made, [0] * 5, left)
    assert seen == [(3, 4, 100, 0.5, 0.25, [NODE], {}, b""), (3, 4, 100, 0.5, 0.25, [NODE], {NODE: 0.0}, b"again")]


def test_step_that_fails_says_why():
    class Wrong:
        def step(self, model, mean, round):
            return {"w": model["w"]}

    with Caller(Wrong()) as server, pytest.raises(grpc.RpcError) as failure:
        server.step([0] * 5, [0] * 5)
    assert failure.value.details() == "the trained tensors are not the model's: unknown [], missing ['b']"
