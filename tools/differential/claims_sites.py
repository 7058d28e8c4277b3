"""Sites that train with PyTorch and record their rounds, and the comparison of those rounds with averaging in float64."""

import copy
import dataclasses
import pathlib
import re
import threading
import time
from typing import NamedTuple

import numpy as np
import torch
from harness.service import SITES
from harness.waiting import wait_for
from torch import nn
from torch.utils.data import TensorDataset

import demofl
from demofl.pytorch import PyTorchTrainer

README = pathlib.Path(__file__).parents[2] / "README.md"
README_JOB = {"rounds": 5, "lr": 0.3}
_FLOAT32_STEP = 2.0 ** -23


def readme_block(language):
    return re.search(f"```{language}\n(.*?)```", README.read_text(), re.DOTALL)[1]


def readme_example():
    """The model and the three datasets, from the README's own lines."""
    names = {}
    exec(readme_block("python").partition("trainers =")[0], names)
    return names["model"], dict(zip(SITES, names["datasets"]))


def large_example(sites, least_rows=64):
    """A model of just over a million parameters, and datasets of different sizes."""
    model = nn.Sequential(nn.Linear(2, 1000), nn.ReLU(), nn.Linear(1000, 1000), nn.ReLU(), nn.Linear(1000, 2))
    inputs = {name: torch.randn(least_rows + 32 * number, 2) for number, name in enumerate(sites)}
    return model, {name: TensorDataset(rows, (rows.norm(dim=1) > 1.2).long()) for name, rows in inputs.items()}


def flat(tensors):
    return np.concatenate([np.ravel(tensors[name]) for name in sorted(tensors)]).astype(np.float64)


class Call(NamedTuple):
    """One training call. ``uploaded`` is the link's count when it began."""

    received: np.ndarray
    answer: np.ndarray
    uploaded: int
    began: float


class Site(PyTorchTrainer):
    """Keeps the last call of each training round. In round ``held_round`` it waits for ``released``."""

    def __init__(self, model, dataset):
        super().__init__(copy.deepcopy(model), dataset, nn.functional.cross_entropy)
        self.rows = len(dataset)
        self.calls = {}
        self.trainings = []
        self.link = None
        self.is_poisoning = False
        self.held_round = None
        self.is_held = False
        self.released = threading.Event()

    def train(self, parameters, plan):
        received = flat(parameters)
        began = time.monotonic()
        uploaded = self.link.uploaded if self.link else 0
        self.trainings.append(plan.index)
        if plan.index == self.held_round:
            self.is_held = True
            while not self.released.wait(0.05):
                plan.check()
        update = super().train(parameters, plan)
        if self.is_poisoning:
            poisoned = {name: 100 - array for name, array in update.parameters.items()}
            update = dataclasses.replace(update, parameters=poisoned)
        self.calls[plan.index] = Call(received, flat(update.parameters), uploaded, began)
        return update

    def clipped_gradients(self, parameters, plan):
        received = flat(parameters)
        total = super().clipped_gradients(parameters, plan)
        self.calls[plan.index] = Call(received, flat(total.gradients), 0, 0)
        return total


class Sites:
    """A node process for each dataset, with its trainer in this process. With ``metered``, each node connects through a link."""

    def __init__(self, federation, model, datasets, *options, metered=False):
        self.by_name = {name: Site(model, dataset) for name, dataset in datasets.items()}
        self._federation = federation
        self._start = Site(model, datasets[SITES[0]])
        for name, site in self.by_name.items():
            server = federation.enter_context(demofl.start(site, f"unix:{pathlib.Path(name).absolute()}.sock"))
            site.link = federation.new_link() if metered else None
            federation.start_node(name, f"--trainer={server.address}", *options, link=site.link)

    def __iter__(self):
        return iter(self.by_name.values())

    def submit(self, **keys):
        for site in self:
            site.calls.clear()
        return self._federation.analyst.submit(start=self._start, parties=len(self.by_name), **keys)

    def submit_and_hold(self, held_round, **keys):
        """Returns when every site is in the middle of that round."""
        for site in self:
            site.held_round = held_round
        job = self.submit(**keys)
        wait_for(lambda: all(site.is_held for site in self), f"all sites in round {held_round}")
        return job

    def release(self):
        for site in self:
            site.released.set()

    def rounds(self, result):
        """Yields each round's model before and after, and the answers by site. All sites must have received the same model."""
        longest = max(self, key=lambda site: len(site.calls))
        indices = sorted(longest.calls)
        models = [*(longest.calls[index].received for index in indices), flat(result.model)]
        for index, before, after in zip(indices, models, models[1:]):
            calls = {site: site.calls[index] for site in self if index in site.calls}
            assert all(np.array_equal(call.received, before) for call in calls.values()), f"the models of round {index} differ"
            yield before, after, {site: call.answer for site, call in calls.items()}

    def require_averaging(self, result, parties):
        """``parties`` has the expected number of sites in each round."""
        seen = []
        worst = 0
        for before, after, answers in self.rounds(result):
            seen.append(len(answers))
            worst = max(worst, steps_between(after, weighted_mean(answers)))
        assert seen == parties, f"the rounds have {seen} sites"
        assert worst <= 4, f"a model is {worst:.1f} float32 steps from federated averaging"
        print(f"  {len(seen)} rounds are within {worst:.1f} float32 steps of averaging in float64")

    def uploads(self, index):
        """Each remaining site's bytes from the start of that round to the start of the next, in sizes of the float32 model."""
        sizes = {}
        for name, site in self.by_name.items():
            if index + 1 in site.calls:
                call = site.calls[index]
                sizes[name] = (site.calls[index + 1].uploaded - call.uploaded) / (4 * call.received.size)
        print(f"  round {index} uploads", ", ".join(f"{size:.4f}" for size in sizes.values()), "models")
        return sizes

    def accuracy(self, result, datasets):
        model = copy.deepcopy(self._start.model)
        model.load_state_dict(result.state_dict())
        rows, labels = (torch.cat(parts) for parts in zip(*(dataset.tensors for dataset in datasets.values())))
        return (model(rows).argmax(dim=1) == labels).double().mean().item()


def weighted_mean(answers):
    return np.average(list(answers.values()), axis=0, weights=[site.rows for site in answers])


def steps_between(model, expected):
    """The largest difference, in float32 steps of the largest parameter."""
    return np.abs(model - expected).max() / (_FLOAT32_STEP * np.abs(expected).max())
