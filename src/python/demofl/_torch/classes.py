"""Finds the class names of a party's datasets."""

from __future__ import annotations

from typing import Any, Iterable, Iterator, Mapping

import torch
from torch.utils.data import ChainDataset, ConcatDataset, DataLoader, Subset

from .._classes import Classes, numbered, renumbered
from .selection import Selection


def classes_of(given: Any, datasets: Mapping[str, Any], selection: Selection) -> Classes:
    """The classes that all parties must number alike. Raises ValueError if ``given`` and the datasets, by their roles, disagree."""
    if given is False:
        return {}
    classes = numbered(given)
    origins = dict.fromkeys(classes, "classes=")
    for role, data in datasets.items():
        for found in _found_in(data):
            name = renumbered(found, classes)
            if name is not None:
                raise ValueError(
                    f"the classes differ: {name!r} is number {found[name]} in the {role}, and {classes[name]} in {origins[name]}. Give "
                    "each dataset all classes (for an ImageFolder, empty folders and allow_empty=True), or pass classes=False if you "
                    "renumber the labels yourself")
            if given is None:
                classes.update(found)
                origins.update(dict.fromkeys(found, f"a part of the {role}"))
    return {} if given is None and _has_local_head(selection, len(classes)) else classes


def _has_local_head(selection: Selection, count: int) -> bool:
    """With a personal output layer, each party may have classes of its own."""
    matrices = {name: len(weight) for name, weight in selection.state.parameters.items() if weight.dim() > 1}
    heads = [name for name, outputs in matrices.items() if outputs == count] or list(matrices)
    return bool(heads) and heads[-1] in selection.local


def _found_in(data: Any) -> Iterator[Classes]:
    if isinstance(data, (DataLoader, Subset)):
        yield from _found_in(data.dataset)
    elif isinstance(data, (ConcatDataset, ChainDataset)) and isinstance(data.datasets, (list, tuple)):
        for part in data.datasets:
            yield from _found_in(part)
    elif names := _names_of(data):
        yield _transformed(names, getattr(data, "target_transform", None))
    else:
        # The usual wrapper, which gives a split its own augmentation.
        for attribute in ("dataset", "subset"):
            inner = getattr(data, attribute, None)
            if inner is not None and inner is not data:
                yield from _found_in(inner)


def _names_of(data: Any) -> Classes:
    """In the attributes of torchvision's and Hugging Face's datasets."""
    names = getattr(data, "class_to_idx", None)
    if isinstance(names, Mapping) and all(hasattr(number, "__index__") for number in names.values()):
        return numbered(names)
    names = getattr(data, "classes", None)
    features = getattr(data, "features", None)
    if names is None and isinstance(features, Mapping):
        names = getattr(features.get("labels", features.get("label")), "names", None)
    if isinstance(names, (str, Mapping, set, frozenset)) or not isinstance(names, Iterable):
        return {}
    # A user's attribute of this name may instead hold each example's label.
    are_names = all(isinstance(name, str) for name in names) and len(set(names)) == len(list(names))
    return numbered(names) if are_names else {}


def _transformed(classes: Classes, transform: Any) -> Classes:
    """The numbers that the model gets, or no classes if the transform gives something else."""
    if transform is None:
        return classes
    try:
        targets = {name: torch.as_tensor(transform(number)) for name, number in classes.items()}
        return {name: int(target.argmax() if target.numel() > 1 else target) for name, target in targets.items()}
    except Exception:  # the user's function may expect another kind of target, such as a mask
        return {}
