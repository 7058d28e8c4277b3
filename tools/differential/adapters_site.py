"""A site of the families adapters and ranks, as a user would write it. Run as a script, this file is one process or one rank."""

import contextlib
import importlib
import json
import os
import pathlib
import signal
import socket
import subprocess
import sys
import threading

import torch
from torch import nn
from torch.nn.functional import cross_entropy
from torch.utils.data import DataLoader, DistributedSampler, TensorDataset

import demofl

DEVICE = os.environ.get("DEMOFL_DEVICE", "cpu")
SIZES = (24, 8, 16)
BATCH = 8
EPOCHS = 4
LR = 0.1
TORCHRUN = "torchrun --rdzv-backend c10d --rdzv-endpoint 127.0.0.1:0 --local-addr 127.0.0.1 --nproc-per-node"


def model_of(draw):
    """Two ranks split its rows unevenly, and one gets no part of the layer with a single output."""
    torch.manual_seed(draw["seed"])
    base = nn.Linear(4, 11).requires_grad_(draw["tensors"] != "frozen")
    return nn.Sequential(base, nn.Tanh(), nn.Linear(11, 1), nn.Tanh(), nn.Linear(1, 3)).to(DEVICE)


def data_of(draw, party):
    rows = torch.randn(SIZES[party], 4, generator=torch.Generator().manual_seed(10 * draw["seed"] + party)) + party / 2
    data = TensorDataset(rows, rows[:, :3].argmax(1))
    data.classes = list({"same": "abc", "shifted": "bc", "renamed": "abz"}[draw["classes"] if party == 0 else "same"])
    return data


def autocast(draw):
    return torch.autocast(DEVICE, torch.bfloat16, enabled=draw["precision"] == "bf16")


def loss_of(draw, model, rows, labels):
    with autocast(draw):
        return cross_entropy(model(rows.to(DEVICE)).float(), labels.to(DEVICE))


def wrapped(draw, model):
    if draw["wrapper"] == "data-parallel":
        return nn.DataParallel(model, [0])
    return torch.compile(model, backend="eager") if draw["wrapper"] == "compiled" else model


def local_of(draw):
    return ["4"] if draw["tensors"] == "local" else []


@contextlib.contextmanager
def launched(draw):
    """The first site's Script. A second agent stands for another machine, which has rank 0, and is started again after a crash."""
    arguments = [__file__, json.dumps(draw)]
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    agent = f"--nnodes 2 --master-addr 127.0.0.1 --master-port {port} --local-addr 127.0.0.1 --node-rank"
    accelerate = f"accelerate launch --multi_gpu --num_processes 2 --main_process_ip 127.0.0.1 --main_process_port {port}"
    launchers = {"none": "", "torchrun": f"{TORCHRUN} 2", "agents": f"torchrun {agent} 1", "accelerate": accelerate}
    script = demofl.client.Script(*arguments, launcher=launchers[draw["launcher"]])
    if draw["launcher"] != "agents":
        yield script
        return
    ended = threading.Event()

    def other_machine():
        while not ended.is_set():
            with subprocess.Popen([sys.executable, "-m", "torch.distributed.run", *agent.split(), "0", *arguments]) as process:
                while process.poll() is None and not ended.wait(0.1):
                    pass
                process.terminate()
            if process.returncode == 0:
                return

    thread = threading.Thread(target=other_machine)
    thread.start()
    try:
        yield script
    finally:
        ended.set()
        thread.join()


def sharded(model):
    fully_shard = importlib.import_module("torch.distributed.fsdp").fully_shard
    mesh = torch.distributed.init_device_mesh(DEVICE, (torch.distributed.get_world_size(),))
    for layer in model:
        if isinstance(layer, nn.Linear):
            fully_shard(layer, mesh=mesh)
    return fully_shard(model, mesh=mesh)


def _prepared(draw, data):
    """The module and its loader."""
    if draw["launcher"] == "none":
        return model_of(draw), DataLoader(data, BATCH)
    if DEVICE == "cuda":
        torch.cuda.set_device(int(os.environ["RANK"]))
    model = model_of(draw)
    if draw["launcher"] == "accelerate" and draw["site"] == "ddp":
        interleaved = torch.arange(len(data)).view(-1, BATCH // 2, 2).transpose(1, 2).flatten().tolist()
        accelerator = importlib.import_module("accelerate").Accelerator(cpu=DEVICE == "cpu")
        return accelerator.prepare(model, DataLoader(data, BATCH // 2, sampler=interleaved))
    sampler = DistributedSampler(data, 2, int(os.environ["RANK"]), shuffle=False)
    if draw["site"] != "lightning-ddp":
        torch.distributed.init_process_group("nccl" if DEVICE == "cuda" else "gloo")
        model = sharded(model) if draw["site"] == "fsdp2" else nn.parallel.DistributedDataParallel(model)
    return model, DataLoader(data, BATCH // 2, sampler=sampler, num_workers=int("victim" in draw))


def _train(draw, model, loader, index):
    optimizer = torch.optim.SGD(model.parameters(), LR)
    for epoch in range(EPOCHS):
        for batch in loader:
            optimizer.zero_grad()
            loss_of(draw, model, *batch).backward()
            if (index, epoch) == (2, 1) and draw.get("victim") == int(os.environ.get("RANK", 0)) and not os.path.exists("killed"):
                pathlib.Path("killed").touch()
                os.kill(os.getpid(), signal.SIGKILL)
            optimizer.step()


def main(draw):
    data = data_of(draw, 0)
    model, loader = _prepared(draw, data)
    model = wrapped(draw, model)
    examples = len(data) // 2 if draw["count"] == "rank" else len(data)

    @torch.no_grad()
    def validate():
        return {"examples": examples, "loss": torch.stack([loss_of(draw, model.to(DEVICE), *batch) for batch in loader]).mean()}

    for current in demofl.client.rounds(model, evaluate=validate, local=local_of(draw), classes=data.classes):
        if draw["site"] == "lightning-ddp":
            importlib.import_module("adapters_lightning").fit(draw, model, loader)
        else:
            _train(draw, model, loader, current.plan.index)
        current.report(examples)


if __name__ == "__main__":
    main(json.loads(sys.argv[1]))
