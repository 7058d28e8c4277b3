"""The trainer's side of shared memory, and the arrays that it hands to a trainer."""

import os
import sys

import grpc
import numpy as np
import pytest

import demofl
from demofl import _messages as wire
from demofl import _vectors
from demofl.arrays import FunctionTrainer

linux = pytest.mark.skipif(sys.platform != "linux", reason="needs memfd_create and /proc")
MODEL = {"w": np.arange(4, dtype="<f4")}


@pytest.fixture
def memory():
    with open(os.memfd_create("demofl-secret"), "r+b", buffering=0) as file:
        file.write(MODEL["w"].tobytes())
        yield file


def call(serve, shared, filled=16, **window):
    """The replies to a call with the model in the file ``shared``."""
    caller = serve(FunctionTrainer(lambda parameters, plan: demofl.Update({"w": parameters["w"] + 1}, 10, 0, 0, 0)))
    first = next(caller.requests(MODEL))
    for key, value in {"process": os.getpid(), "file": shared.fileno(), "name": "secret", "byte_length": 16, **window}.items():
        setattr(first.header.window, key, value)
    return caller.call(iter([first, wire.TrainRequest(filled=filled)]))


def content_of(file):
    return np.frombuffer(os.pread(file.fileno(), 100, 0), "<f4").tolist()


def code_of(replies):
    with pytest.raises(grpc.RpcError) as failure:
        list(replies)
    return failure.value.code()


@linux
def test_the_update_replaces_the_model_in_the_window(serve, memory):
    filled, last = call(serve, memory)
    assert (filled.filled, last.summary.sample_count, content_of(memory)) == (16, 10, [1, 2, 3, 4])


@linux
@pytest.mark.parametrize("window", [{"name": "guess"}, {"process": 2 ** 31}, {"file": 2 ** 31}, {"byte_length": 0}])
def test_a_window_out_of_reach_asks_for_streaming(serve, memory, window):
    assert (code_of(call(serve, memory, **window)), content_of(memory)) == (grpc.StatusCode.UNIMPLEMENTED, [0, 1, 2, 3])


@linux
def test_an_ordinary_file_is_no_window(serve, tmp_path):
    with open(tmp_path / "memfd:demofl-secret", "w+b", buffering=0) as file:
        file.write(MODEL["w"].tobytes())
        os.unlink(file.name)
        assert (code_of(call(serve, file)), content_of(file)) == (grpc.StatusCode.UNIMPLEMENTED, [0, 1, 2, 3])


@linux
def test_a_short_model_is_refused(serve, memory):
    assert code_of(call(serve, memory, filled=12)) == grpc.StatusCode.INVALID_ARGUMENT
    memory.truncate(12)
    assert code_of(call(serve, memory)) == grpc.StatusCode.INVALID_ARGUMENT


def test_memory_is_used_again_only_when_no_view_of_it_is_left():
    def receive(value):
        return _vectors.unpack([np.full(1234, value, "<f4").tobytes()], {"w": (2, 617)})["w"]

    kept = receive(1)[1, 5:]
    memory = kept.base.base.obj
    second = receive(2)
    assert set(kept) == {1} and not np.shares_memory(second, memory)
    del kept
    assert np.shares_memory(receive(3), memory)


@pytest.mark.parametrize("length", [1, 1001, 10_000_000])
def test_the_vector_begins_at_a_cache_line(length):
    arrays, buffer = _vectors.allocate({"w": (length,)})
    assert (arrays["w"].ctypes.data % 64, len(buffer)) == (0, 4 * length)
