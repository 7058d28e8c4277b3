"""An owner's script: a tiny U-Net segments bright discs in synthetic scans. Each site has its own amount of data and of noise."""

import sys
from typing import Any, Dict, Tuple

import torch
from torch import nn
from torch.nn import functional

import demofl.client
from demofl.pytorch import dice

SIZE = 16


class UNet(nn.Module):
    def __init__(self) -> None:
        super().__init__()
        self.encoder, self.bottleneck, self.decoder = (
            nn.Sequential(nn.Conv2d(channels, 4, 3, padding=1, bias=False), nn.BatchNorm2d(4), nn.ReLU()) for channels in (1, 4, 8))
        self.head = nn.Conv2d(4, 1, 1)

    def forward(self, images: torch.Tensor) -> torch.Tensor:
        fine = self.encoder(images)
        coarse = functional.interpolate(self.bottleneck(functional.max_pool2d(fine, 2)), scale_factor=2)
        return self.head(self.decoder(torch.cat([fine, coarse], dim=1)))


def scans(site: int, *, validation: bool = False) -> Tuple[torch.Tensor, torch.Tensor]:
    """Images and their masks."""
    count, random = (8 if validation else 32) * (site + 1), torch.Generator().manual_seed(2 * site + validation)
    x, y, radius = torch.rand(3, count, 1, 1, 1, generator=random)
    axis = torch.linspace(0, 1, SIZE)
    masks = ((axis - x) ** 2 + (axis[:, None] - y) ** 2 < (0.2 + radius / 5) ** 2).float()
    return masks + (0.3 + site / 10) * torch.randn(masks.shape, generator=random), masks


def soft_dice_loss(logits: torch.Tensor, masks: torch.Tensor) -> torch.Tensor:
    predicted = logits.sigmoid()
    return 1 - 2 * (predicted * masks).sum() / (predicted + masks).sum()


@torch.no_grad()
def validate(model: nn.Module, site: int) -> Dict[str, Any]:
    images, masks = scans(site, validation=True)
    logits = model(images)
    return {"examples": len(images), "loss": soft_dice_loss(logits, masks), "dice": dice(logits, masks)}


def main(site: int) -> None:
    torch.manual_seed(site)
    model, (images, masks) = UNet(), scans(site)
    for round in demofl.client.rounds(model, evaluate=lambda: validate(model, site)):
        optimizer, total = torch.optim.Adam(model.parameters(), round.plan.learning_rate), 0.0
        for batch in torch.randperm(len(images)).split(round.plan.batch_size):
            optimizer.zero_grad()
            loss = soft_dice_loss(model(images[batch]), masks[batch])
            loss.backward()
            optimizer.step()
            total += loss.item() * len(batch)
        round.report(len(images), loss=total / len(images))


if __name__ == "__main__":
    main(int(sys.argv[1]))
