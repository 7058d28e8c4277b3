"""The two processes of experiment_cost.py. DemoFl's side leaves its split, seeds and model in a folder, for the plain loop."""

from __future__ import annotations

import gzip
import json
import resource
import sys
import time
from pathlib import Path

import numpy as np
import torch
from torch.nn.functional import cross_entropy
from torch.utils.data import DataLoader, Subset, TensorDataset

IMAGES = 10_000
EPOCHS = 2
BATCH = 20
RATE = 0.05


def read_images(data: Path) -> TensorDataset:
    def read(name: str, header: int, count: int) -> torch.Tensor:
        with gzip.open(data / name) as file:
            return torch.tensor(np.frombuffer(file.read(header + count), np.uint8, offset=header))

    pixels = read("train-images-idx3-ubyte.gz", 16, IMAGES * 784)
    labels = read("train-labels-idx1-ubyte.gz", 8, IMAGES)
    return TensorDataset(pixels.reshape(IMAGES, 784) / 255, labels.long())


def make_model() -> torch.nn.Module:
    torch.manual_seed(1)
    return torch.nn.Sequential(torch.nn.Linear(784, 32), torch.nn.ReLU(), torch.nn.Linear(32, 10))


def run_demofl(folder: Path, images: TensorDataset, parties: int, sampled: int, rounds: int) -> None:
    import demofl
    from demofl.pytorch import PyTorchTrainer

    began = time.monotonic()
    model = make_model()
    parts = demofl.partition(images, parties, "dirichlet:0.1")
    seeds: list[dict[int, int]] = [{} for _ in range(rounds)]
    events: list[tuple[str, float]] = []

    def trainer_of(party: int) -> PyTorchTrainer:
        def rate(plan: demofl.Plan) -> float:
            seeds[plan.index - 1][party] = plan.seed
            return plan.learning_rate

        return PyTorchTrainer(model, parts[party], cross_entropy, schedule=rate)

    result = demofl.run(
        parties, trainer=trainer_of, fraction=sampled / parties, rounds=rounds, epochs=EPOCHS, batch=BATCH, lr=RATE, seed=1,
        folder=folder / "run", progress=False, on_event=lambda event: events.append((event["event"], time.monotonic() - began)))
    torch.save(result.state_dict(), folder / "model.pt")
    program = resource.getrusage(resource.RUSAGE_CHILDREN)
    facts = {
        "rows": [part.indices for part in parts], "seeds": seeds, "programCpu": program.ru_utime + program.ru_stime,
        "firstRound": next(seconds for kind, seconds in events if kind == "round"),
        "lostLeaders": sum(kind == "leaderLost" for kind, _ in events)}
    (folder / "demofl.json").write_text(json.dumps(facts))


def run_plain(folder: Path, images: TensorDataset) -> None:
    facts = json.loads((folder / "demofl.json").read_text())
    model = make_model()
    shared = {name: tensor.clone() for name, tensor in model.state_dict().items()}
    for sample in facts["seeds"]:
        total = {name: torch.zeros_like(tensor, dtype=torch.float64) for name, tensor in shared.items()}
        examples = 0
        for party, seed in sample.items():
            part = Subset(images, facts["rows"][int(party)])
            model.load_state_dict(shared)
            train(model, DataLoader(part, BATCH, shuffle=True, generator=torch.Generator().manual_seed(seed % 2 ** 63)))
            for name, tensor in model.state_dict().items():
                total[name] += len(part) * tensor.double()
            examples += len(part)
        shared = {name: (tensor / examples).float() for name, tensor in total.items()}
    federated = torch.load(folder / "model.pt")
    difference = max((shared[name] - federated[name]).abs().max().item() for name in shared)
    (folder / "plain.json").write_text(json.dumps({"difference": difference}))


def train(model: torch.nn.Module, batches: DataLoader) -> None:
    optimizer = torch.optim.SGD(model.parameters(), lr=RATE)
    for _ in range(EPOCHS):
        for pixels, labels in batches:
            optimizer.zero_grad()
            cross_entropy(model(pixels), labels).backward()
            optimizer.step()


def main() -> None:
    side, folder, data, *counts = sys.argv[1:]
    torch.set_num_threads(1)
    images = read_images(Path(data))
    if side == "demofl":
        run_demofl(Path(folder), images, *map(int, counts))
    else:
        run_plain(Path(folder), images)


if __name__ == "__main__":
    main()
