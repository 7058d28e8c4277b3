"""The sites' model as a LightningModule."""

from __future__ import annotations

from typing import Any, Dict

import lightning
import torch
from pair_data import Draw
from pair_torch import Net, dataset_of, local_at
from torch.nn.functional import binary_cross_entropy_with_logits

import demofl
from demofl.lightning import LightningTrainer


class LightningNet(Net, lightning.LightningModule):
    def training_step(self, batch: Any) -> torch.Tensor:
        return binary_cross_entropy_with_logits(self(batch[0]), batch[1])

    def validation_step(self, batch: Any) -> Dict[str, Any]:
        logits = self(batch[0])
        self.log_dict({"val_loss": self.training_step(batch), "val_accuracy": ((logits > 0) == batch[1]).float().mean()})
        return {"scores": demofl.Scores(batch[1], logits=logits)}

    def configure_optimizers(self) -> torch.optim.Optimizer:
        return torch.optim.SGD(self.parameters(), self.trainer.plan.learning_rate)


def trainer_of(draw: Draw, site: int) -> LightningTrainer:
    model = LightningNet(draw.is_local_at(site))
    return LightningTrainer(model, dataset_of(draw, site), holdout=dataset_of(draw, site, held_out=True), local=local_at(draw, site))
