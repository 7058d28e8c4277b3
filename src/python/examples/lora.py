"""Three parties run lora_party.py. Fails unless they upload only the adapters, and the result equals a plain FedAvg loop's."""

import os
import tempfile
from typing import Any, Dict, List, Tuple

import torch
from federation import HERE

import demofl
from demofl.client import Script

PARTIES, ROUNDS, TOLERANCE = 3, 3, 1e-5
PROTOCOL_BYTES = 8192  # keys, encrypted seeds and counters; most of them in the first round


class Party(Script):
    """Keeps each round's plan, whose seed the plain loop needs."""

    def __init__(self, party: int) -> None:
        super().__init__(HERE / "lora_party.py", party)
        self.plans: Dict[int, demofl.Plan] = {}

    def train(self, parameters: Any, plan: demofl.Plan) -> demofl.Update:
        self.plans[plan.index] = plan
        return super().train(parameters, plan)


def plain_fedavg(parties: List[Party], folder: str) -> Tuple[Dict[str, Any], int]:
    """The adapters after FedAvg without DemoFl, and the whole model's bytes."""
    from lora_party import make_model, make_trainer, settings_of
    model = make_model()
    adapters = {name: parameter.data for name, parameter in model.named_parameters() if parameter.requires_grad}
    average = {name: tensor.clone() for name, tensor in adapters.items()}
    batches = []
    embedding: Any = getattr(model, "get_input_embeddings")()
    embedding.register_forward_pre_hook(lambda _, inputs: batches.append(str(inputs[0].tolist())))
    for index in range(1, ROUNDS + 1):
        weighted, examples = [], 0
        for party in range(PARTIES):
            model.load_state_dict(average, strict=False)
            trainer = make_trainer(model, party, folder, **settings_of(parties[party].plans[index]))
            trainer.train()
            weighted.append({name: tensor.double() * len(trainer.train_dataset) for name, tensor in adapters.items()})
            examples += len(trainer.train_dataset)
        average = {name: (torch.stack([update[name] for update in weighted]).sum(0) / examples).float() for name in adapters}
    if not 0 < len(set(batches)) == len(batches):
        raise SystemExit("A party trained on the same batch in two rounds.")
    return {name: tensor.numpy() for name, tensor in average.items()}, 4 * sum(parameter.numel() for parameter in model.parameters())


def main(folder: str) -> None:
    parties = [Party(party) for party in range(PARTIES)]
    result = demofl.run(parties, rounds=ROUNDS, seed=1, folder=f"{folder}/run")

    expected, model_bytes = plain_fedavg(parties, folder)
    adapter_bytes = sum(array.nbytes for array in expected.values())
    uploaded = max(row["bytesUp"] // PARTIES for row in result.report["rounds"])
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
