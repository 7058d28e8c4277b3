"""A site with each kind of trainer, as a user would write it. Run as a script, this file is a site that trains a dict of arrays.

A site's data is a folder, whose file site.json has the draw and the site's number. PyTorch and scikit-learn are imported only if needed.
"""

from __future__ import annotations

import functools
import importlib
import json
import sys
import time
from pathlib import Path
from typing import Any, Dict, List, Mapping, Tuple

import numpy as np
from pair_data import COLUMNS, MODULES, VALIDATING, Draw, gradient_of, logits_of, loss_of, rows_of, vector_of

import demofl
import demofl.client
from demofl._hooks import takes_turns
from demofl.arrays import FunctionTrainer
from demofl.flower import FlowerTrainer

Arrays = Dict[str, np.ndarray]

INTERRUPTED_ROUND = 3
FAIL = "fail"
HANG = "hang"
"""While a site's folder has a file of one of these names, the site does so in that round."""
WAIT = "wait"
"""While a site's folder has this file, the site does not finish the round before that one."""

NumPyClient: Any = type("NumPyClient", (), {"__module__": "flwr.client"})  # Flower need not be installed


def start() -> Arrays:
    """With zeros, all sites would have the same loss."""
    return {"weight": np.array([[0.1, 0.05, -0.1]], np.float32), "bias": np.array([0.2], np.float32)}


def write_site(folder: Path, draw: Draw, site: int) -> Path:
    folder.mkdir()
    (folder / "site.json").write_text(json.dumps([draw, site]))
    return folder


def read_site(folder: Path) -> Tuple[Draw, int]:
    draw, site = json.loads((folder / "site.json").read_text())
    return Draw(*draw), site


class Owner:
    """A trainer that names its state: the offset after each round, so that a repeated round starts as before."""

    def __init__(self, draw: Draw, site: int) -> None:
        self.draw = draw
        self.site = site
        self.offsets = {0: 0.0}

    def step(self, arrays: Mapping[str, np.ndarray], rate: float, index: int) -> Tuple[Arrays, int, float]:
        """The trained arrays, the number of examples and the training loss."""
        self.offsets = {earlier: offset for earlier, offset in self.offsets.items() if earlier < index}
        model = vector_of(arrays)
        rows = rows_of(self.draw, self.site)
        loss = loss_of(model, self._offset(), rows)
        gradient = gradient_of(model, self._offset(), rows)
        if self.draw.is_local_at(self.site):
            self.offsets[index] = self._offset() - rate * gradient[-1]
        model -= rate * gradient
        trained = {name: (model[:-1] if array.size == COLUMNS else model[-1:]).reshape(array.shape) for name, array in arrays.items()}
        return trained, len(rows[1]), loss

    def figures(self, arrays: Mapping[str, np.ndarray]) -> Dict[str, Any]:
        model = vector_of(arrays)
        rows = rows_of(self.draw, self.site, held_out=True)
        logits = logits_of(model, self._offset(), rows)
        return {
            "examples": len(logits), "loss": loss_of(model, self._offset(), rows), "accuracy": float(np.mean((logits > 0) == rows[1])),
            "scores": demofl.Scores(rows[1], logits=logits)}

    def describe(self, job: demofl.Job) -> None:
        return None

    def train(self, parameters: Arrays, plan: demofl.Plan) -> demofl.Update:
        """Reports the same kind of loss as the first site."""
        self.offsets.pop(plan.index, None)
        before = self.evaluate(parameters, plan)
        trained, examples, loss = self.step(parameters, plan.config.get("rate") or plan.learning_rate, plan.index)
        if self.draw.trainer in VALIDATING:
            assert plan.batch_size >= examples, "the round is one batch"
            return demofl.Update(trained, examples, before.loss_sum, before.correct, before.evaluated, held_out=True)
        return demofl.Update(trained, examples, loss * examples, 0, examples, held_out=False)

    def evaluate(self, parameters: Arrays, plan: demofl.Plan) -> demofl.Evaluation:
        figures = self.figures(parameters)
        count = figures["examples"]
        is_untrained = self.draw.is_local_at(self.site) and max(self.offsets) == 0
        return demofl.Evaluation(
            figures["loss"] * count, round(figures["accuracy"] * count), count, scores=figures["scores"], untrained_local=is_untrained)

    def party_state(self) -> Any:
        return dict(self.offsets) if self.draw.is_local_at(self.site) else None

    def load_party_state(self, state: Dict[int, float]) -> None:
        self.offsets = dict(state)

    def _offset(self) -> float:
        return self.offsets[max(self.offsets)]


class Client(NumPyClient):
    def __init__(self, owner: Owner) -> None:
        self.owner = owner

    def fit(self, arrays: List[np.ndarray], config: Mapping[str, Any]) -> Tuple[Any, ...]:
        trained, examples, loss = self.owner.step(dict(zip(start(), arrays)), config["rate"], config["server-round"])
        return list(trained.values()), examples, {"loss": loss}

    def evaluate(self, arrays: List[np.ndarray], config: Mapping[str, Any]) -> Tuple[Any, ...]:
        figures = self.owner.figures(dict(zip(start(), arrays)))
        return figures["loss"], figures["examples"], {"accuracy": figures["accuracy"]}


def trainer_at(folder: Path) -> Any:
    draw, site = read_site(folder)
    trainer = _trainer_of(draw, site, folder)
    if draw.resuming or draw.turns:
        trainer.takes_turns = takes_turns(trainer)  # a replaced train() would end that
        trainer.train = _interruptible(trainer.train, folder)
    return trainer


def _trainer_of(draw: Draw, site: int, folder: Path) -> Any:
    kind = draw.kind_at(site)
    owner = Owner(draw, site)
    if kind == "arrays":
        return demofl.client.Script(__file__, folder)
    if kind in ("script", "ranks"):
        launcher = [sys.executable] if kind == "ranks" else []
        return demofl.client.Script(Path(__file__).with_name("pair_torch.py"), folder, launcher=launcher)
    if kind in MODULES:
        return importlib.import_module("pair_lightning" if kind == "lightning" else "pair_torch").trainer_of(draw, site)
    if kind == "scikit":
        return _scikit_trainer(draw, site)
    if kind == "function":
        return FunctionTrainer(owner.train, evaluate=owner.evaluate)
    return FlowerTrainer(Client(owner), initial=start()) if kind == "flower" else owner


def _scikit_trainer(draw: Draw, site: int) -> Any:
    """A perceptron without hidden layers is a logistic regression."""
    from sklearn.neural_network import MLPClassifier

    from demofl.scikit import SklearnTrainer

    estimator = MLPClassifier((), solver="sgd", alpha=0, momentum=0, random_state=3)
    return SklearnTrainer(estimator, *rows_of(draw, site), [0, 1], holdout=rows_of(draw, site, held_out=True))


def _interruptible(train: Any, folder: Path) -> Any:
    @functools.wraps(train)
    def call(parameters: Arrays, plan: demofl.Plan) -> demofl.Update:
        if plan.index == INTERRUPTED_ROUND and (folder / FAIL).exists():
            raise RuntimeError("interrupted")
        hangs = plan.index == INTERRUPTED_ROUND and (folder / HANG).exists()
        while hangs or (plan.index == INTERRUPTED_ROUND - 1 and (folder / WAIT).exists()):
            plan.check()
            time.sleep(0.02)
        return train(parameters, plan)

    return call


def main(folder: Path) -> None:
    owner = Owner(*read_site(folder))
    arrays = start()
    for current in demofl.client.rounds(arrays, evaluate=lambda: owner.figures(arrays)):
        trained, examples, loss = owner.step(arrays, current.plan.learning_rate, current.plan.index)
        arrays.update(trained)
        current.report(examples, loss=loss)


if __name__ == "__main__":
    main(Path(sys.argv[1]))
