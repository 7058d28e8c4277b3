"""The benchmark's experiments without PyTorch models. They have the methods of a ``Case``."""

from __future__ import annotations

from pathlib import Path
from typing import Any, Callable, List, Tuple

import numpy as np
import pandas
import xgboost
from cases import BATCH, EPOCHS, RATE, mnist
from sklearn.neural_network import MLPClassifier

import demofl
from demofl.scikit import SklearnTrainer

Examples = Tuple[np.ndarray, np.ndarray]
DIGITS = list(range(10))


class ScikitCase:
    """Experiment A with scikit-learn's perceptron, for fewer rounds."""

    CLIENTS = 100
    PER_ROUND = 10
    ROUNDS = 50

    def parts(self) -> List[Examples]:
        images, labels = self._examples()
        return [(images[part::self.CLIENTS].copy(), labels[part::self.CLIENTS]) for part in range(self.CLIENTS)]

    def plain(self, parts: List[Examples], folder: Path) -> MLPClassifier:
        model = self._estimator().partial_fit(*parts[0], classes=DIGITS)
        arrays = [*model.coefs_, *model.intercepts_]
        draws = np.random.default_rng(0)
        for _ in range(self.ROUNDS):
            start = [array.copy() for array in arrays]
            total = [np.zeros_like(array) for array in arrays]
            for client in draws.choice(self.CLIENTS, self.PER_ROUND, replace=False):
                for array, value in zip(arrays, start):
                    array[...] = value
                for _ in range(EPOCHS):
                    model.partial_fit(*parts[client])
                for summed, array in zip(total, arrays):
                    summed += array
            for array, summed in zip(arrays, total):
                array[...] = summed / self.PER_ROUND
        return model

    def federated(self, call: Callable[..., demofl.Result], parts: List[Examples], folder: Path) -> MLPClassifier:
        trainers = [SklearnTrainer(self._estimator(), *part, classes=DIGITS) for part in parts]
        fraction = self.PER_ROUND / self.CLIENTS
        call(trainers, rounds=self.ROUNDS, fraction=fraction, epochs=EPOCHS, batch=BATCH, lr=RATE, folder=folder, progress=False)
        return trainers[0].estimator

    def accuracy(self, model: MLPClassifier) -> float:
        return float(model.score(*self._examples()))

    def _estimator(self) -> MLPClassifier:
        return MLPClassifier((32,), solver="sgd", momentum=0, batch_size=BATCH, learning_rate_init=RATE, random_state=0)

    def _examples(self) -> Examples:
        images, labels = mnist()
        return images.flatten(1).numpy(), labels.numpy()


class TreesCase:
    """Ten parties tell digits from 5 on by 49 blocks of pixels. The plain side is XGBoost on the pooled rows."""

    PARTIES = 10
    ROUNDS = 50
    DEPTH = 6

    def parts(self) -> pandas.DataFrame:
        images, labels = mnist()
        blocks = images.reshape(-1, 7, 4, 7, 4).mean(dim=(2, 4)).flatten(1).numpy()
        return pandas.DataFrame(blocks).add_prefix("block").assign(high=(labels.numpy() >= 5).astype(int))

    def plain(self, table: pandas.DataFrame, folder: Path) -> xgboost.Booster:
        settings = {"objective": "binary:logistic", "tree_method": "hist", "max_depth": self.DEPTH, "eta": 0.1, "nthread": 1}
        return xgboost.train(settings, xgboost.DMatrix(table.drop(columns="high"), table["high"]), self.ROUNDS)

    def federated(self, call: Callable[..., demofl.Result], table: pandas.DataFrame, folder: Path) -> xgboost.Booster:
        fields: List[Any] = [{"name": name, "type": "number"} for name in table.columns[:-1]]
        schema = {"fields": [*fields, {"name": "high", "type": "string", "categories": ["0", "1"]}], "target": "high"}
        sites = [table[party::self.PARTIES] for party in range(self.PARTIES)]
        call(sites, model="trees", schema=schema, rounds=self.ROUNDS, max_depth=self.DEPTH, held_out=0, folder=folder, progress=False)
        return xgboost.Booster(model_file=str(folder / "model.json"))

    def accuracy(self, model: xgboost.Booster) -> float:
        table = self.parts()
        return float(((model.predict(xgboost.DMatrix(table.drop(columns="high"))) > 0.5) == table["high"]).mean())


CASES = {"scikit": ScikitCase(), "trees": TreesCase()}
