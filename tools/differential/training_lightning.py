"""A draw's model as a LightningModule, with the draw's loss, optimiser and scheduler."""

import lightning
import torch
from training_models import DECAY, LR, Net, loss_of


class LightningNet(Net, lightning.LightningModule):
    def __init__(self, draw, kind):
        super().__init__(kind)
        self.draw = draw

    def training_step(self, batch):
        return loss_of(self.draw)(self(batch[0]), batch[1])

    def validation_step(self, batch):
        return self.training_step(batch)

    def configure_optimizers(self):
        settings = {"momentum": 0.5, "weight_decay": 0.01} if self.draw["optimizer"] == "momentum" else {}
        optimizer = (torch.optim.Adam if self.draw["optimizer"] == "adam" else torch.optim.SGD)(self.parameters(), LR, **settings)
        scheduler = torch.optim.lr_scheduler.ExponentialLR(optimizer, DECAY if self.draw["steps"] else 1)
        return [optimizer], [{"scheduler": scheduler, "interval": "step"}]
