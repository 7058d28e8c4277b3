"""Writes a federation's result as a PEFT adapter."""

from __future__ import annotations

import importlib
from typing import Any, Iterable, List

from ..pytorch import load
from ..trainer import Parameters
from .state import spelling


def save_adapter(model: Any, parameters: Parameters, folder: str) -> None:
    """PEFT writes the files itself, because each of its methods renames and transforms tensors in its own way."""
    model = getattr(model, "_orig_mod", model)  # within torch.compile
    if not (hasattr(model, "peft_config") and hasattr(model, "save_pretrained")):
        raise TypeError(f"a {type(model).__name__} is not a PEFT model; pass get_peft_model(base, config), with the parties' config")
    load(model, parameters)
    if omitted := _omitted(model, spelling(parameters, model)):
        raise ValueError(
            f"an adapter would lack {len(omitted)} of the result's tensors, such as '{omitted[0]}', because they belong to the base "
            "model; save the whole model, which now holds the result, or train with their layers in the PEFT config's modules_to_save")
    model.save_pretrained(folder)


def _omitted(model: Any, names: Iterable[str]) -> List[str]:
    """The base model's tensors among ``names`` that PEFT does not save. An adapter's own tensors have its name in theirs."""
    in_base = [name for name in names if not set(name.split(".")) & set(model.peft_config)]
    if not in_base:
        return []
    state = model.state_dict()
    saved = set()
    for adapter in model.peft_config:
        for tensor in importlib.import_module("peft").get_peft_model_state_dict(model, adapter_name=adapter).values():
            saved.add(tensor.data_ptr())
    return [name for name in in_base if state[name].data_ptr() not in saved]
