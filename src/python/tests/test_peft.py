"""A result as an adapter that PEFT's own loader reads."""

import os

import pytest

import demofl

os.environ["HF_HUB_OFFLINE"] = "1"
peft = pytest.importorskip("peft", reason="needs PEFT: run scripts/test-deps --frameworks")

import torch  # noqa: E402
from transformers import LlamaConfig, LlamaForCausalLM  # noqa: E402

TOKENS = torch.arange(8)[None]


def base():
    torch.manual_seed(0)
    return LlamaForCausalLM(LlamaConfig(
        vocab_size=8, hidden_size=8, intermediate_size=8, num_hidden_layers=1, num_attention_heads=2, attention_bias=True))


def result_of(model, folder, file="model.safetensors"):
    """Changes every trainable tensor, and stores those as a run does."""
    for weight in model.parameters():
        if weight.requires_grad:
            weight.data += torch.randn_like(weight)
    demofl.pytorch.PyTorchTrainer(model, [None], None).save_start(str(folder / file))
    (folder / "report.json").write_text('{"rounds": []}')
    return demofl.Result(folder)


@pytest.mark.filterwarnings("error::demofl.RunWarning")
@pytest.mark.parametrize("best, config", [
    (False, peft.LoraConfig(r=2)), (True, peft.LoraConfig(r=2, use_dora=True, bias="all", modules_to_save=["lm_head"])),
    (False, peft.IA3Config()), (False, peft.PromptTuningConfig(task_type="CAUSAL_LM", num_virtual_tokens=2))])
def test_peft_loads_the_trained_model(best, config, tmp_path):
    trained = peft.get_peft_model(base(), config)
    result = result_of(trained, tmp_path, "best.safetensors" if best else "model.safetensors")

    result.save_adapter(peft.get_peft_model(base(), config), tmp_path / "adapter", best=best)

    loaded = peft.PeftModel.from_pretrained(base(), str(tmp_path / "adapter"))
    torch.testing.assert_close(loaded(TOKENS).logits, trained.eval()(TOKENS).logits)


def test_a_model_that_cannot_hold_the_result_says_so(tmp_path):
    trained = peft.get_peft_model(base(), peft.LoraConfig(r=2))
    trained.lm_head.requires_grad_()
    result = result_of(trained, tmp_path)

    with pytest.raises(ValueError, match="would lack 1 of .*lm_head.weight"):
        result.save_adapter(trained, tmp_path / "adapter")
    assert not (tmp_path / "adapter").exists()
    with pytest.raises(TypeError, match="not a PEFT model"):
        result.save_adapter(base(), tmp_path / "adapter")
    with pytest.raises(ValueError, match="lora_A"):
        result.save_adapter(peft.get_peft_model(base(), peft.LoraConfig(r=4)), tmp_path / "adapter")
