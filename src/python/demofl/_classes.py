"""Compares a party's class names with those of the start file, whose fingerprint carries them to every trainer."""

from __future__ import annotations

import hashlib
import json
import operator
from typing import Any, Dict, Iterable, Mapping, Optional

from ._warnings import warn_without_raising
from .trainer import Job, JobRefused

Classes = Dict[str, int]
"""Each class's number by its name. Empty if the names are unknown."""

_MAX_BYTES = 128 * 1024  # a fingerprint's size is limited, so longer lists travel as a hash
_REMEDY = "give every party, and the trainer that writes the start file, all classes in the same order"


def numbered(names: Any) -> Classes:
    """From names in the order of their numbers, or a mapping from names to numbers. None and False give no names."""
    if names is None or names is False:
        return {}
    if isinstance(names, (str, set, frozenset)) or not isinstance(names, Iterable):
        raise TypeError(f"classes= takes a list of names in the order of their numbers, not a {type(names).__name__}")
    if not isinstance(names, Mapping):
        return {_text_of(name): number for number, name in enumerate(names)}
    try:
        return {_text_of(name): operator.index(number) for name, number in names.items()}
    except TypeError:
        raise TypeError("a dict in classes= must give each name's number, as class_to_idx and label2id do") from None


def with_classes(metadata: Mapping[str, str], classes: Classes) -> Dict[str, str]:
    """A start file's metadata with the names in its fingerprint, where earlier trainers skip them."""
    if not classes:
        return dict(metadata)
    content = json.loads(metadata.get("frozen_fingerprint", '{"version":1,"tensors":{}}'))
    content["classes"] = classes if len(json.dumps(classes)) <= _MAX_BYTES else _digest_of(classes)
    return {**metadata, "frozen_fingerprint": json.dumps(content, separators=(",", ":"))}


def renumbered(first: Classes, second: Classes) -> Optional[str]:
    """A class that both have, under different numbers."""
    return next((name for name, number in first.items() if second.get(name, number) != number), None)


def compare(own: Classes, job: Job) -> None:
    """Raises JobRefused if a class has another number. An unknown name only warns, because it may be another word for the same class."""
    if not own or not job.tensors:
        return
    expected = _stored_in(job)
    if expected is None:
        if any(name != str(number) for name, number in own.items()):
            warn_without_raising(
                "classes-unchecked", "",
                "The start file names no classes, so nothing checks that all parties number them alike. Write it with a trainer that "
                "has the dataset or classes=.")
    elif isinstance(expected, str):
        if expected != _digest_of(own):
            _warn("this party's classes are not those of the start file")
    elif (name := renumbered(own, expected)) is not None:
        text = f"the classes differ: {name!r} is number {own[name]} at this party, and {expected[name]} in the start file"
        if "epsilon" not in job.averaging_keys:
            raise JobRefused(f"{text}; {_REMEDY}. If your PyTorch code renumbers the labels, pass classes=False")
        _warn(text)  # a refusal would tell the server which classes the owner's data has
    elif unknown := [name for name in own if name not in expected]:
        _warn(f"{unknown[0]!r} is not among the start file's classes, so its number may mean another class at other parties")


def _warn(text: str) -> None:
    warn_without_raising("classes-differ", "", f"{text}; {_REMEDY}")


def _stored_in(job: Job) -> Any:
    try:
        stored = json.loads(job.frozen_fingerprint)["classes"]
    except (ValueError, TypeError, KeyError):
        return None
    return stored if isinstance(stored, (str, dict)) else None


def _text_of(name: Any) -> str:
    """1, 1.0 and True are one class."""
    value = name.item() if hasattr(name, "item") else name
    is_integer = isinstance(value, (bool, float)) and float(value).is_integer()
    return str(int(value) if is_integer else value)


def _digest_of(classes: Classes) -> str:
    return hashlib.sha256(json.dumps(classes, sort_keys=True).encode()).hexdigest()
