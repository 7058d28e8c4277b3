"""The owners' network as a LightningModule."""

import lightning
from owners import Net, loss_of, mae, optimizer_of
from torch.optim.lr_scheduler import ExponentialLR, ReduceLROnPlateau


class LightningNet(Net, lightning.LightningModule):
    def training_step(self, batch):
        return loss_of(self.setup_of_draw)(self(batch[0]), batch[1])

    def validation_step(self, batch):
        total, count = mae(self(batch[0]), batch[1])
        self.log_dict({"val_loss": self.training_step(batch), "val_mae": total / count})

    def configure_optimizers(self):
        optimizer = optimizer_of(self, self.trainer.plan)
        if self.setup_of_draw.slip == "restart":
            return [optimizer], [ExponentialLR(optimizer, 0.5)]
        if self.setup_of_draw.slip == "plateau":
            return {"optimizer": optimizer, "lr_scheduler": {"scheduler": ReduceLROnPlateau(optimizer), "monitor": "val_loss"}}
        return optimizer
