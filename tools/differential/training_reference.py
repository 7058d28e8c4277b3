"""Federated training as its papers state it, in plain PyTorch and NumPy. Nothing here comes from DemoFl.

The reference takes from a run only what is random: the sampled parties, their batches and their dropout masks.
"""

import itertools
import math

import numpy as np
import torch
from training_models import BATCH, DECAY, EPOCHS, LR, MAX_NORM, STEPS, data_of, loss_of, model_of, weights_of


class Party:
    """Has a module of its own, in which all that is not exchanged simply stays."""

    def __init__(self, draw, party):
        self.draw = draw
        self.party = party
        self.model = model_of(draw)
        self.rows, self.labels = data_of(draw, party)
        self.names = list(self.model.state_dict())
        if draw["trainer"] not in ("flower", "function"):  # those two exchange the whole state dict
            trained = [name for name, weight in self.model.named_parameters() if weight.requires_grad and not self._is_local(name)]
            self.names = [name for name in self.names if name in trained or "running_" in name]

    def flat(self, value_of=lambda name, tensor: tensor):
        state = self.model.state_dict()
        return np.concatenate([np.broadcast_to(value_of(name, state[name]), state[name].shape).ravel() for name in self.names])

    def load(self, vector):
        state = self.model.state_dict()
        for name, part in zip(self.names, torch.tensor(vector).split([state[name].numel() for name in self.names])):
            state[name].copy_((part if state[name].is_floating_point() else part.round()).reshape(state[name].shape))

    def train(self, vector, batches, mu):
        """FedAvg's local steps (McMahan et al., 2017) with FedProx's term (Li et al., 2020)."""
        self._require_epochs([rows for rows, _ in batches])
        self.load(vector)
        model = self.model.train()
        optimizer = {
            "sgd": lambda: torch.optim.SGD(model.parameters(), LR), "adam": lambda: torch.optim.Adam(model.parameters(), LR),
            "momentum": lambda: torch.optim.SGD(model.parameters(), LR, momentum=0.5, weight_decay=0.01)}[self.draw["optimizer"]]()
        start = {name: weight.detach().clone() for name, weight in model.named_parameters() if not self._is_local(name)}
        for rows, model.mask in batches:
            optimizer.zero_grad()
            distance = sum((model.get_parameter(name) - weight).square().sum() for name, weight in start.items())
            (loss_of(self.draw)(model(self.rows[rows]), self.labels[rows]) + mu / 2 * distance).backward()
            if self.draw["steps"]:
                torch.nn.utils.clip_grad_norm_(model.parameters(), MAX_NORM)
            optimizer.step()
            optimizer.param_groups[0]["lr"] *= DECAY if self.draw["steps"] else 1
        return self.flat().astype(np.float64)

    def clipped_gradients(self, vector, batches, clip):
        """DP-SGD's sum (Abadi et al., 2016) over all examples, each with its class weight."""
        self.load(vector)
        model = self.model.train()
        weights = weights_of(self.draw)
        total = 0
        masks = {rows[0]: mask for rows, mask in batches or []}
        for row, label in enumerate(self.labels):
            model.mask = masks.get(row)
            loss = -model(self.rows[row:row + 1]).log_softmax(dim=1)[0, label] * (1 if weights is None else weights[label])
            parts = torch.autograd.grad(loss, [model.get_parameter(name) for name in self.names])
            total = total + clipped(torch.cat([part.flatten() for part in parts]).double().numpy(), clip)
        return total

    @torch.no_grad()
    def validate(self, vector):
        """The loss and the number of examples."""
        self.load(vector)
        rows, labels = data_of(self.draw, self.party, held_out=True)
        return loss_of(self.draw)(self.model.eval()(rows), labels).item(), len(rows)

    def _is_local(self, name):
        return self.draw["model"] == "local" and name.startswith("head.")

    def _require_epochs(self, batches):
        count = len(self.rows) - (len(self.rows) % BATCH == 1 and "norm" in self.draw["model"])  # a batch norm needs two examples
        sizes = [min(BATCH, count - start) for start in range(0, count, BATCH)]
        expected = (sizes * STEPS)[:STEPS] if self.draw["steps"] else sizes * EPOCHS
        assert [len(batch) for batch in batches] == expected, f"the batches are {batches}"
        for first in range(0, len(batches), len(sizes)):
            epoch = sum(batches[first:first + len(sizes)], [])
            assert len(set(epoch)) == len(epoch), f"an epoch has the rows {epoch}"


def clipped(vector, norm):
    return vector * min(1, norm / max(np.linalg.norm(vector), 1e-30))


def weighted_mean(updates, counts, cap=None, clip=math.inf):
    """With a cap, an update is scaled by min(count, cap) / cap, and then clipped coordinate-wise."""
    weights = np.array(counts, float) if cap is None else np.minimum(counts, cap) / cap
    return np.clip(weights[:, None] * updates, -clip, clip).sum(axis=0) / weights.sum()


def robust(rule, updates):
    """Yin et al., 2018; Blanchard et al., 2017; Pillutla et al., 2019. One party may be Byzantine."""
    if rule == "median":
        return np.median(updates, axis=0)
    if rule == "trimmed-mean:1":
        return np.sort(updates, axis=0)[1:-1].mean(axis=0)
    distances = np.square(updates[:, None] - updates[None]).sum(axis=2)
    best = np.argsort(np.sort(distances, axis=1)[:, 1:len(updates) - 2].sum(axis=1))
    return updates[best[:{"krum:1": 1, "multi-krum:1": -1}[rule]]].mean(axis=0)


def server_step(method, deltas):
    """The last step of FedAvgM (Hsu et al., 2019), or of FedAdam or FedYogi (Reddi et al., 2021), with the papers' constants."""
    m = 0
    v = 1e-3 ** 2
    for delta in deltas:
        m = 0.9 * m + (delta if method == "momentum" else 0.1 * delta)
        v = 0.99 * v + 0.01 * delta ** 2 if method == "adam" else v - 0.01 * delta ** 2 * np.sign(v - delta ** 2)
    if method == "none":
        return deltas[-1]
    if method == "momentum":
        return m
    return 0.01 * m / (np.sqrt(v) + 1e-3)


def step_range(method, deltas, error, is_parameter):
    """The least and the greatest step, if each round's delta is known up to ``error``. Only parameters go through the optimiser."""
    grid = [[delta + share * error for share in (-1, -0.5, 0, 0.5, 1)] + [np.clip(0, delta - error, delta + error)] for delta in deltas]
    steps = np.array([np.where(is_parameter, server_step(method, history), history[-1]) for history in itertools.product(*grid)])
    slack = 0.1 * np.ptp(steps, axis=0) if method in ("adam", "yogi") else 0  # their extremes may lie between the grid's points
    return steps.min(axis=0) - slack, steps.max(axis=0) + slack


def noise_bound(epsilon, delta, rounds, sensitivity):
    """A standard deviation that suffices, by zero-concentrated differential privacy (Bun and Steinke, 2016)."""
    rho = (math.sqrt(epsilon - math.log(delta)) - math.sqrt(-math.log(delta))) ** 2
    return sensitivity * math.sqrt(rounds / (2 * rho))
