"""Three sites run segmentation_party.py. The federation reports the Dice score of their pooled validation scans, without pooling them."""

import argparse
import tempfile
from typing import Any, Dict, List

import torch
from federation import HERE
from segmentation_party import UNet, scans

import demofl
from demofl import pytorch, tracking
from demofl.client import Script

SITES = range(3)


def main(folder: str) -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--tensorboard", metavar="FOLDER", help="also write the metrics there")
    parser.add_argument("--mlflow", action="store_true", help="also log the metrics to MLFLOW_TRACKING_URI")
    arguments = parser.parse_args()
    latest: Dict[str, float] = {}
    callbacks: List[Any] = [lambda step, metrics: latest.update(metrics)]
    if arguments.tensorboard:
        callbacks.append(tracking.TensorBoard(arguments.tensorboard))
    if arguments.mlflow:
        callbacks.append(tracking.MLflow(run_name="segmentation"))

    result = demofl.run(
        [Script(HERE / "segmentation_party.py", site) for site in SITES], rounds=4, lr=0.03, batch=8, metrics=["dice"], best_by="dice",
        evaluate_every=1, callbacks=callbacks, folder=folder)

    model = UNet().eval()
    pytorch.load(model, result.model or {})
    images, masks = map(torch.cat, zip(*(scans(site, validation=True) for site in SITES)))
    predicted = model(images) > 0
    print(f"Dice: {latest['val_dice']:.4f} federated, {2 * (predicted * masks).sum() / (predicted + masks).sum():.4f} on the pooled scans")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as temporary:
        main(temporary)
