"""A draw of training, its sites' rows, and federated averaging of a logistic regression as a plain loop. Nothing here comes from DemoFl."""

from __future__ import annotations

from typing import Dict, List, Mapping, NamedTuple, Sequence, Tuple

import numpy as np

Rows = Tuple[np.ndarray, np.ndarray]

COLUMNS = 3
MODULES = ["pytorch", "made", "lightning", "script", "ranks"]
"""The kinds of trainer that have a PyTorch module. ``made`` comes from a function, and ``ranks`` is a script with two of them."""
SCRIPTS = ["script", "ranks", "arrays"]
"""The kinds that run in a process of their own. ``arrays`` is a script without PyTorch."""
VALIDATING = ["pytorch", "made", "lightning", "scikit"]
"""The kinds that validate each model that they receive. The others report their training loss."""

_SHIFTS = [0.9, -0.8, 0.1, 0.6, -0.5, -0.9]


class Draw(NamedTuple):
    """With ``local``, each site adds an offset of its own to the logit. With ``stopping``, the model overfits after a few rounds.

    With ``project``, the service's jobs belong to one. With ``runtime``, their code runs in a named runtime that has limits.
    """

    trainer: str
    seed: int
    evaluation: bool = False
    by_site: bool = False
    sampling: bool = False
    turns: bool = False
    code: bool = False
    local: bool = False
    resuming: bool = False
    stopping: bool = False
    project: bool = False
    runtime: bool = False

    @property
    def sites(self) -> range:
        """A service samples in groups of three."""
        return range(6 if self.sampling else 3)

    @property
    def has_curves(self) -> bool:
        """A Flower client gives no scores, and no project covers curves."""
        return self.trainer != "flower" and not self.project

    def kind_at(self, site: int) -> str:
        """Only the first site has a kind that would import PyTorch or scikit-learn again in each job."""
        return "custom" if site > 0 and (self.code or self.trainer in SCRIPTS) else self.trainer

    def is_local_at(self, site: int) -> bool:
        return self.local and (site == 0 or not self.code)

    def __str__(self) -> str:
        return ", ".join([self.trainer, *(name.replace("_", " ") for name, value in self._asdict().items() if value is True)])


def rows_of(draw: Draw, site: int, held_out: bool = False) -> Rows:
    """Two ranks can share the training rows evenly, but not the held-out ones, whose labels also depend less on the columns."""
    random = np.random.default_rng([draw.seed, site, held_out])
    count = 81 + 6 * site if held_out else 40 + 8 * site
    features = random.normal(size=(count, COLUMNS)).astype(np.float32)
    logits = (0.6 if held_out else 4) * (features[:, 0] - features[:, 1]) + _SHIFTS[site] * (1 if held_out else 3)
    return features, (random.logistic(logits) > 0).astype(np.float32)


def vector_of(tensors: Mapping[str, np.ndarray]) -> np.ndarray:
    """The weights and then the bias, whatever a trainer calls them."""
    return np.concatenate([np.ravel(tensor) for tensor in sorted(tensors.values(), key=np.size, reverse=True)]).astype(np.float64)


def logits_of(model: np.ndarray, offset: float, rows: Rows) -> np.ndarray:
    return rows[0] @ model[:-1] + model[-1] + offset


def loss_of(model: np.ndarray, offset: float, rows: Rows) -> float:
    logits = logits_of(model, offset, rows)
    return float(np.mean(np.logaddexp(0, logits) - rows[1] * logits))


def gradient_of(model: np.ndarray, offset: float, rows: Rows) -> np.ndarray:
    """The last value is also the offset's gradient."""
    residuals = 1 / (1 + np.exp(-logits_of(model, offset, rows))) - rows[1]
    return np.append(residuals @ rows[0], residuals.sum()) / len(residuals)


class PlainLoop:
    """``models[n]`` and ``offsets[n]`` are those after n rounds, in each of which a site takes one step on all its rows."""

    def __init__(self, draw: Draw, start: Mapping[str, np.ndarray], rate: float) -> None:
        self.draw = draw
        self.models = [vector_of(start)]
        self.offsets: List[Dict[int, float]] = [dict.fromkeys(draw.sites, 0.0)]
        self._rate = rate

    def train(self, sites: Sequence[int]) -> None:
        model = self.models[-1]
        offsets = dict(self.offsets[-1])
        rows = [rows_of(self.draw, site) for site in sites]
        gradients = [gradient_of(model, offsets[site], own) for site, own in zip(sites, rows)]
        for site, gradient in zip(sites, gradients):
            if self.draw.is_local_at(site):
                offsets[site] -= self._rate * gradient[-1]
        self.models.append(model - self._rate * np.average(gradients, axis=0, weights=[len(labels) for _, labels in rows]))
        self.offsets.append(offsets)

    def scores(self, step: int, sites: Sequence[int], held_out: bool = True) -> Rows:
        """The pooled logits and labels."""
        rows = [rows_of(self.draw, site, held_out) for site in sites]
        logits = [logits_of(self.models[step], self.offsets[step][site], own) for site, own in zip(sites, rows)]
        return np.concatenate(logits), np.concatenate([labels for _, labels in rows])

    def loss(self, step: int, sites: Sequence[int], held_out: bool = True) -> float:
        logits, labels = self.scores(step, sites, held_out)
        return float(np.mean(np.logaddexp(0, logits) - labels * logits))

    def auc(self, step: int, sites: Sequence[int]) -> float:
        logits, labels = self.scores(step, sites)
        return float(np.mean(logits[labels == 1, None] > logits[labels == 0]))
