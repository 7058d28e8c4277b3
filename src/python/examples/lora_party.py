"""An owner's script: LoRA fine-tuning with Hugging Face's Trainer. Only the loop at the end is DemoFl's.

The base model is a tiny random Llama and the texts are synthetic, so nothing is downloaded. For real work, use from_pretrained().
The same script runs as one process, or as several ranks under torchrun.
"""

import os
import secrets
import sys
import tempfile
from typing import Any, Dict, List

import torch
from peft import LoraConfig, get_peft_model
from transformers import LlamaConfig, LlamaForCausalLM, PrinterCallback, Trainer, TrainingArguments

import demofl

NUMBERS = 8
BATCH = 16  # of a whole site, which its ranks divide
STEPS = 8
# A site has one kind of instruction: to count in these steps.
STRIDES = {"north": 1, "east": -1, "south": 2}
TRAINING_TEXTS = {"north": 256, "east": 128, "south": 128}


def make_model() -> torch.nn.Module:
    torch.manual_seed(0)  # every party needs the same base model
    config = LlamaConfig(
        vocab_size=NUMBERS + len(STRIDES), hidden_size=128, intermediate_size=512, num_hidden_layers=2, num_attention_heads=4)
    return get_peft_model(LlamaForCausalLM(config), LoraConfig(task_type="CAUSAL_LM", r=8, target_modules=["q_proj", "v_proj"]))


def texts(site: str, count: int, seed: int) -> List[Dict[str, torch.Tensor]]:
    """The site's instruction token and a random number, then the answer: counting on from that number. Only the answer has labels."""
    starts = torch.randint(NUMBERS, (count, 1), generator=torch.Generator().manual_seed(seed))
    numbers = (starts + STRIDES[site] * torch.arange(6)) % NUMBERS
    instruction = torch.full((count, 1), NUMBERS + list(STRIDES).index(site))
    tokens = torch.cat([instruction, numbers], dim=1)
    labels = tokens.clone()
    labels[:, :2] = -100
    return [{"input_ids": text, "labels": answer} for text, answer in zip(tokens, labels)]


def make_trainer(model: torch.nn.Module, site: str, folder: str, **settings: Any) -> Trainer:
    ranks = int(os.environ.get("WORLD_SIZE", 1))
    arguments = TrainingArguments(
        folder, per_device_train_batch_size=BATCH // ranks, ddp_find_unused_parameters=False, use_cpu=True,
        save_strategy="no", report_to="none", disable_tqdm=True, **settings)
    trainer = Trainer(model, arguments, train_dataset=texts(site, TRAINING_TEXTS[site], seed=1), eval_dataset=texts(site, 32, seed=2))
    trainer.remove_callback(PrinterCallback)
    return trainer


def settings_of(plan: demofl.Plan) -> Dict[str, Any]:
    """A new Trainer restarts its random numbers and its schedule. So each round has its own seed, and the rate decays over the rounds."""
    rate = 5e-3 * (1 - (plan.index - 1) / plan.rounds)
    seed = plan.seed % 2 ** 32 if plan.repeatable else secrets.randbits(32)  # the server knows the plan's seed
    return {"max_steps": STEPS, "seed": seed, "learning_rate": rate, "lr_scheduler_type": "constant"}


def main(site: str, folder: str) -> None:
    model = make_model()

    def validate() -> Dict[str, float]:
        trainer = make_trainer(model, site, folder)
        return {"examples": len(trainer.eval_dataset), "loss": trainer.evaluate()["eval_loss"]}

    for round in demofl.client.rounds(model, evaluate=validate, per_rank=False):  # every rank reports the whole site's examples
        trainer = make_trainer(model, site, folder, **settings_of(round.plan))  # with a new optimiser, as in FedAvg
        round.report(len(trainer.train_dataset), loss=trainer.train().training_loss)


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as output:
        main(sys.argv[1], output)
