"""A site of the family adapters that trains with Lightning."""

import lightning
import torch
from adapters_site import DEVICE, EPOCHS, LR
from lightning.pytorch import callbacks


class Module(lightning.LightningModule):
    def __init__(self, model):
        super().__init__()
        self.module = model

    def training_step(self, batch):
        self.log("flat", 1.0)
        return torch.nn.functional.cross_entropy(self.module(batch[0]).float(), batch[1])

    def validation_step(self, batch):
        return self.training_step(batch)

    def configure_optimizers(self):
        return torch.optim.SGD(self.parameters(), LR)


def options_of(draw):
    chosen = {
        "none": [], "early-stopping": [callbacks.EarlyStopping("flat", patience=2, check_on_train_epoch_end=True)],
        "averaging": [callbacks.WeightAveraging()]}
    return {"accelerator": DEVICE, "precision": "bf16-mixed" if draw["precision"] == "bf16" else 32, "callbacks": chosen[draw["callback"]]}


def fit(draw, model, loader):
    quiet = dict.fromkeys(["logger", "enable_checkpointing", "enable_progress_bar", "enable_model_summary"], False)
    lightning.Trainer(devices=2, max_epochs=EPOCHS, **quiet, **options_of(draw)).fit(Module(model), loader)
