"""An owner's script: LoRA fine-tuning with Hugging Face's Trainer. Only the loop at the end is DemoFl's.

The base model is a tiny random Llama and the texts are synthetic, so nothing is downloaded. For real work, use from_pretrained().
"""

import sys
import tempfile
from typing import Dict, List

import torch
from peft import LoraConfig, get_peft_model
from transformers import LlamaConfig, LlamaForCausalLM, PrinterCallback, Trainer, TrainingArguments

import demofl.client

TOKENS = 32


def make_model() -> torch.nn.Module:
    torch.manual_seed(0)  # every party needs the same base model
    config = LlamaConfig(vocab_size=TOKENS, hidden_size=128, intermediate_size=512, num_hidden_layers=2, num_attention_heads=4)
    return get_peft_model(LlamaForCausalLM(config), LoraConfig(task_type="CAUSAL_LM", r=8, target_modules=["q_proj", "v_proj"]))


def texts(count: int, seed: int) -> List[Dict[str, torch.Tensor]]:
    """Sequences that count upwards from a random token."""
    starts = torch.randint(TOKENS, (count, 1), generator=torch.Generator().manual_seed(seed))
    return [{"input_ids": tokens, "labels": tokens} for tokens in (starts + torch.arange(8)) % TOKENS]


def make_trainer(model: torch.nn.Module, party: int, folder: str) -> Trainer:
    arguments = TrainingArguments(
        folder, num_train_epochs=1, learning_rate=5e-3, lr_scheduler_type="constant", save_strategy="no", report_to="none",
        disable_tqdm=True, use_cpu=True)
    trainer = Trainer(model, arguments, train_dataset=texts(16 * (party + 1), party), eval_dataset=texts(16, 100 + party))
    trainer.remove_callback(PrinterCallback)
    return trainer


def main(party: int, folder: str) -> None:
    model = make_model()

    def validate() -> Dict[str, float]:
        trainer = make_trainer(model, party, folder)
        return {"examples": len(trainer.eval_dataset), "loss": trainer.evaluate()["eval_loss"]}

    for round in demofl.client.rounds(model, evaluate=validate):
        trainer = make_trainer(model, party, folder)  # with a new optimiser, as in FedAvg
        round.report(len(trainer.train_dataset), loss=trainer.train().training_loss)


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as output:
        main(int(sys.argv[1]), output)
