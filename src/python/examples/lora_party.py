"""An owner's script: LoRA fine-tuning with Hugging Face's Trainer. Only the loop at the end is DemoFl's.

The base model is a tiny random Llama and the texts are synthetic, so nothing is downloaded. For real work, use from_pretrained().
"""

import secrets
import sys
import tempfile
from typing import Any, Dict, List

import torch
from peft import LoraConfig, get_peft_model
from transformers import LlamaConfig, LlamaForCausalLM, PrinterCallback, Trainer, TrainingArguments

import demofl

TOKENS = 32


def make_model() -> torch.nn.Module:
    torch.manual_seed(0)  # every party needs the same base model
    config = LlamaConfig(vocab_size=TOKENS, hidden_size=128, intermediate_size=512, num_hidden_layers=2, num_attention_heads=4)
    return get_peft_model(LlamaForCausalLM(config), LoraConfig(task_type="CAUSAL_LM", r=8, target_modules=["q_proj", "v_proj"]))


def texts(count: int, seed: int) -> List[Dict[str, torch.Tensor]]:
    """Sequences that count upwards from a random token."""
    starts = torch.randint(TOKENS, (count, 1), generator=torch.Generator().manual_seed(seed))
    return [{"input_ids": tokens, "labels": tokens} for tokens in (starts + torch.arange(8)) % TOKENS]


def make_trainer(model: torch.nn.Module, party: int, folder: str, **settings: Any) -> Trainer:
    arguments = TrainingArguments(folder, save_strategy="no", report_to="none", disable_tqdm=True, use_cpu=True, **settings)
    trainer = Trainer(model, arguments, train_dataset=texts(32 * (party + 1), party), eval_dataset=texts(16, 100 + party))
    trainer.remove_callback(PrinterCallback)
    return trainer


def settings_of(plan: demofl.Plan) -> Dict[str, Any]:
    """A new Trainer restarts its random numbers and its schedule. So each round has its own seed, and the rate decays over the rounds."""
    rate = 5e-3 * (1 - (plan.index - 1) / plan.rounds)
    seed = plan.seed % 2 ** 32 if plan.repeatable else secrets.randbits(32)  # the server knows the plan's seed
    return {"max_steps": 2, "seed": seed, "learning_rate": rate, "lr_scheduler_type": "constant"}


def main(party: int, folder: str) -> None:
    model = make_model()

    def validate() -> Dict[str, float]:
        trainer = make_trainer(model, party, folder)
        return {"examples": len(trainer.eval_dataset), "loss": trainer.evaluate()["eval_loss"]}

    for round in demofl.client.rounds(model, evaluate=validate):
        trainer = make_trainer(model, party, folder, **settings_of(round.plan))  # with a new optimiser, as in FedAvg
        round.report(len(trainer.train_dataset), loss=trainer.train().training_loss)


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as output:
        main(int(sys.argv[1]), output)
