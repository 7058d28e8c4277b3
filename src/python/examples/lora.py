"""Three parties run lora_party.py. Fails unless they upload only the adapters, and the result equals a plain FedAvg loop's."""

import os
import tempfile
from typing import Any, Dict, Tuple

import torch
from federation import HERE

import demofl
from demofl.client import Script

PARTIES, ROUNDS, TOLERANCE = 3, 3, 1e-5
PROTOCOL_BYTES = 8192  # keys, encrypted seeds and counters; most of them in the first round


def plain_fedavg(folder: str) -> Tuple[Dict[str, Any], int]:
    """The adapters after FedAvg without DemoFl, and the whole model's bytes."""
    from lora_party import make_model, make_trainer
    model = make_model()
    adapters = {name: parameter.data for name, parameter in model.named_parameters() if parameter.requires_grad}
    average = {name: tensor.clone() for name, tensor in adapters.items()}
    for _ in range(ROUNDS):
        weighted, examples = [], 0
        for party in range(PARTIES):
            model.load_state_dict(average, strict=False)
            trainer = make_trainer(model, party, folder)
            trainer.train()
            weighted.append({name: tensor.double() * len(trainer.train_dataset) for name, tensor in adapters.items()})
            examples += len(trainer.train_dataset)
        average = {name: (torch.stack([update[name] for update in weighted]).sum(0) / examples).float() for name in adapters}
    return {name: tensor.numpy() for name, tensor in average.items()}, 4 * sum(parameter.numel() for parameter in model.parameters())


def main(folder: str) -> None:
    result = demofl.run([Script(HERE / "lora_party.py", party) for party in range(PARTIES)], rounds=ROUNDS, folder=f"{folder}/run")

    expected, model_bytes = plain_fedavg(folder)
    adapter_bytes = sum(array.nbytes for array in expected.values())
    uploaded = max(row["partyBytesUp"] // PARTIES for row in result.report["rounds"])
    print(f"model {model_bytes:,} bytes, adapters {adapter_bytes:,}; upload per party in the largest round {uploaded:,}")
    if result.model is None or set(result.model) != set(expected) or not adapter_bytes <= uploaded <= adapter_bytes + PROTOCOL_BYTES:
        raise SystemExit("The parties did not send exactly the adapters.")
    difference = max(abs(result.model[name] - array).max() for name, array in expected.items())
    print(f"largest difference from a plain FedAvg loop after {ROUNDS} rounds: {difference:.1e}")
    if not difference <= TOLERANCE:
        raise SystemExit(f"That is more than {TOLERANCE}.")


if __name__ == "__main__":
    os.environ.update(HF_HUB_OFFLINE="1", HF_HUB_DISABLE_TELEMETRY="1")
    with tempfile.TemporaryDirectory() as temporary:
        main(temporary)
