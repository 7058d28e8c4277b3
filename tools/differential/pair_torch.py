"""The sites' model in PyTorch. Run as a script, this file is a site with its own loop, on one rank or two."""

from __future__ import annotations

import os
import sys
import tempfile
from pathlib import Path
from typing import Any, Dict, List

import torch
from pair_data import Draw, rows_of
from pair_sites import read_site, start
from torch.nn.functional import binary_cross_entropy_with_logits
from torch.utils.data import DistributedSampler, TensorDataset

import demofl
import demofl.client
from demofl.pytorch import PyTorchTrainer


class Net(torch.nn.Module):
    def __init__(self, has_offset: bool) -> None:
        super().__init__()
        self.weight = torch.nn.Parameter(torch.tensor(start()["weight"]))
        self.bias = torch.nn.Parameter(torch.tensor(start()["bias"]))
        self.offset = torch.nn.Parameter(torch.zeros(1)) if has_offset else 0

    def forward(self, features: torch.Tensor) -> torch.Tensor:
        return torch.nn.functional.linear(features, self.weight, self.bias) + self.offset


def dataset_of(draw: Draw, site: int, held_out: bool = False) -> TensorDataset:
    features, labels = rows_of(draw, site, held_out)
    return TensorDataset(torch.tensor(features), torch.tensor(labels)[:, None])


def local_at(draw: Draw, site: int) -> List[str]:
    return ["offset"] if draw.is_local_at(site) else []


def trainer_of(draw: Draw, site: int) -> PyTorchTrainer:
    return PyTorchTrainer(
        Net(draw.is_local_at(site)), dataset_of(draw, site), torch.nn.BCEWithLogitsLoss(), holdout=dataset_of(draw, site, held_out=True),
        local=local_at(draw, site))


def _loop(draw: Draw, site: int, rank: int, ranks: int) -> None:
    net = Net(draw.is_local_at(site))
    model = torch.nn.parallel.DistributedDataParallel(net) if ranks > 1 else net
    data = dataset_of(draw, site)
    holdout = dataset_of(draw, site, held_out=True)
    sampler = DistributedSampler(holdout, ranks, rank, shuffle=False)

    @torch.no_grad()
    def validate() -> Dict[str, Any]:
        """The means are the whole site's, and the scores are this rank's padded share."""
        features, labels = holdout.tensors
        logits = net(features)
        own = list(sampler)
        return {
            "examples": len(holdout), "loss": binary_cross_entropy_with_logits(logits, labels).item(),
            "accuracy": ((logits > 0) == labels).float().mean().item(), "scores": demofl.Scores(labels[own], logits=logits[own])}

    features, labels = data[rank::ranks]
    for current in demofl.client.rounds(model, evaluate=validate, local=local_at(draw, site), per_rank=False):
        optimizer = torch.optim.SGD(model.parameters(), current.plan.learning_rate)
        optimizer.zero_grad()
        loss = binary_cross_entropy_with_logits(model(features), labels)
        loss.backward()
        optimizer.step()
        current.report(len(data), loss=loss.item())


def _loop_on_two_ranks(draw: Draw, site: int) -> None:
    """Forking imports PyTorch once, where torchrun would do so three times. The ranks meet in a file, and talk over loopback."""
    rendezvous = Path(tempfile.mkdtemp(prefix="ranks-"), "store")
    rank = int(os.fork() == 0)
    os.environ.update(RANK=str(rank), LOCAL_RANK=str(rank), WORLD_SIZE="2", LOCAL_WORLD_SIZE="2", GLOO_SOCKET_IFNAME="lo")
    torch.distributed.init_process_group("gloo", rendezvous.as_uri(), rank=rank, world_size=2)
    _loop(draw, site, rank, 2)
    if rank == 0:
        os.wait()


def main(draw: Draw, site: int) -> None:
    if draw.trainer == "ranks":
        _loop_on_two_ranks(draw, site)
    else:
        _loop(draw, site, 0, 1)


if __name__ == "__main__":
    main(*read_site(Path(sys.argv[1])))
