"""Kills a rank in mid-round, and measures each rank's memory under FSDP2. Run as a script, this file is a rank with a large model."""

import contextlib
import json
import os
import pathlib
import re
import time
from unittest import mock

import torch
from adapters_draws import USUAL, compare, federated
from adapters_site import DEVICE, TORCHRUN, sharded

import demofl
from demofl import safetensors
from demofl.client import Script, ScriptError

WIDTH = 1000
LAYERS = 100
RANKS = 4
MODEL_MB = 4 * WIDTH * WIDTH * LAYERS / 1e6


def draws(seed):
    kills = [
        {"site": ["ddp", "fsdp2"][number // 2 % 2], "launcher": "torchrun" if number < 6 else "agents", "victim": number % 2}
        for number in range(10)]
    return [{"site": "large"}, *({**kill, "seed": 1000 * seed + number} for number, kill in enumerate(kills))]


def quick():
    return draws(0)[:2]


def check(draw):
    if draw["site"] == "large":
        _check_memory()
    else:
        _check_kill({**USUAL, "tensors": "local", **draw})
    for process in pathlib.Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            is_left = os.readlink(process / "cwd") == os.getcwd() and int(process.name) != os.getpid()
            assert not is_left, f"still running: {(process / 'cmdline').read_text()}"
    return "equal"


def _check_kill(draw):
    """Three sites repeat the round, so the result is that of a run without the crash."""
    delays = []
    train = Script.train

    def timed(*arguments):
        try:
            return train(*arguments)
        except ScriptError:
            delays.append(time.time() - os.path.getmtime("killed"))
            raise

    with mock.patch.object(Script, "train", timed):
        compare(draw, federated(draw, accept_failures=True))
    assert len(delays) == 1 and delays[0] < 15, f"rounds failed {delays} s after the kill"
    print(f"    the round failed {delays[0]:.1f} s after the kill")


def _check_memory():
    # With a fixed threshold, glibc returns freed tensors to the system, so that the peak is of live memory.
    with Script(__file__, launcher=f"{TORCHRUN} {RANKS}", env={"GLOO_SOCKET_IFNAME": "lo", "MALLOC_MMAP_THRESHOLD_": "131072"}) as site:
        site.save_start("start")
        model = safetensors.load("start")
        for index in (1, 2):
            model = site.train(model, demofl.Plan("a", index, 1, 1, 0.1, 0, 0, 0, 1)).parameters
        site.load_result(model)
    for rank in range(RANKS):
        empty, alone, peak = json.loads(pathlib.Path(f"{rank}.json").read_text())
        print(f"    rank {rank}: {empty:.0f} MB without a model, {alone:.0f} MB training alone, {peak:.0f} MB in the federation")
        assert (peak - alone >= MODEL_MB) == (rank == 0), f"only the head may add the model's {MODEL_MB:.0f} MB"


def _peak_mb():
    return int(re.search(r"VmHWM:\s*(\d+)", pathlib.Path("/proc/self/status").read_text())[1]) * 1024 / 1e6


def main():
    torch.distributed.init_process_group("nccl" if DEVICE == "cuda" else "gloo")
    model = sharded(torch.nn.Sequential(*(torch.nn.Linear(WIDTH, WIDTH, bias=False, device="meta") for _ in range(LAYERS))))
    peaks = [_peak_mb()]
    for weight in model.to_empty(device=DEVICE).parameters():
        torch.nn.init.constant_(weight, 1 / WIDTH)

    def step():
        model(torch.ones(1, WIDTH, device=DEVICE)).mean().backward()
        torch.optim.SGD(model.parameters(), 1e-4).step()

    step()
    peaks.append(_peak_mb())
    for current in demofl.client.rounds(model, per_rank=True):
        step()
        current.report(1)
    pathlib.Path(f"{os.environ['RANK']}.json").write_text(json.dumps([*peaks, _peak_mb()]))


if __name__ == "__main__":
    main()
