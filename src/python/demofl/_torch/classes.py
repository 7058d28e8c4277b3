"""Finds the class names of a party's datasets."""

from __future__ import annotations

import contextlib
import gc
import os
from typing import Any, Iterable, Iterator, List, Mapping

import torch
from torch.utils.data import ChainDataset, ConcatDataset, DataLoader, Dataset, Subset

from .._serving.classes import Classes, Numbers, numbered, renumbered
from .selection import Selection


def classes_of(given: Any, datasets: Mapping[str, Any], selection: Selection) -> Classes:
    """A trainer's classes. Raises ValueError if ``given`` and the datasets, by their roles, disagree."""
    if given is False:
        return Classes()
    numbers = numbered(given)
    origins = dict.fromkeys(numbers, "classes=")
    for role, data in datasets.items():
        for found in map(_numbers_of, _parts_of(data)):
            name = renumbered(found, numbers)
            if name is not None and (given is not None or _for_model(numbers, selection, is_certain=True).fits_model):
                raise ValueError(
                    f"the classes differ: {name!r} is number {found[name]} in the {role}, and {numbers[name]} in {origins[name]}. Give "
                    "each dataset all classes (for an ImageFolder, empty folders and allow_empty=True), or pass classes=False if you "
                    "renumber or ignore the labels")
            if given is None:
                numbers.update(found)
                origins.update(dict.fromkeys(found, f"a part of the {role}"))
    if given is not None:
        return Classes(numbers, is_declared=True)
    if numbers:
        return _for_model(numbers, selection, is_certain=True)
    wrapped = [inner for part in _parts_of(datasets["dataset"]) for inner in getattr(part, "__dict__", {}).values()]
    return _guessed(wrapped, selection)


def classes_in_process(selection: Selection) -> Classes:
    """A script's classes, if all datasets that it has made agree on them."""
    return _guessed(gc.get_objects(), selection)


def _guessed(objects: List[Any], selection: Selection) -> Classes:
    numbers: Numbers = {}
    for data in [value for value in objects if issubclass(type(value), Dataset)]:
        for found in map(_numbers_of, _parts_of(data)):
            if renumbered(found, numbers) is not None:
                return Classes({})
            numbers.update(found)
    return _for_model(numbers, selection, is_certain=False)


def _for_model(numbers: Numbers, selection: Selection, is_certain: bool) -> Classes:
    """The names do not matter if the output layer is personal."""
    count = len(set(numbers.values()))
    outputs = {name: max(len(weight), 2) for name, weight in selection.state.parameters.items() if weight.dim() > 1}
    heads = [name for name, rows in outputs.items() if rows == count] or list(outputs)
    if not heads or heads[-1] in selection.local:
        return Classes(fits_model=False)
    if outputs[heads[-1]] < count:
        return Classes(numbers, is_certain=False, fits_model=False)
    return Classes(numbers, is_certain, is_public=is_certain and list(outputs.values())[-1] == count)


def _parts_of(data: Any) -> Iterator[Any]:
    """Looks through PyTorch's own wrappers, which keep the labels."""
    if isinstance(data, DataLoader) or type(data) is Subset:
        yield from _parts_of(data.dataset)
    elif type(data) in (ConcatDataset, ChainDataset) and isinstance(data.datasets, (list, tuple)):
        for part in data.datasets:
            yield from _parts_of(part)
    else:
        yield data


def _numbers_of(data: Any) -> Numbers:
    numbers = _names_of(data)
    if numbers and hasattr(data, "find_classes"):  # an ImageFolder takes its labels from samples, which a user may have rewritten
        with contextlib.suppress(AttributeError, TypeError, ValueError):
            by_folder = {os.path.basename(os.path.dirname(path)): int(label) for path, label in data.samples}
            numbers = {name: by_folder.get(name, number) for name, number in numbers.items()}
    return _transformed(numbers, getattr(data, "target_transform", None))


def _names_of(data: Any) -> Numbers:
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


def _transformed(classes: Numbers, transform: Any) -> Numbers:
    """The numbers that the model gets, or no classes if the transform gives something else."""
    if transform is None:
        return classes
    try:
        targets = {name: torch.as_tensor(transform(number)) for name, number in classes.items()}
        return {name: int(target.argmax() if target.numel() > 1 else target) for name, target in targets.items()}
    except Exception:  # the user's function may expect another kind of target, such as a mask
        return {}
