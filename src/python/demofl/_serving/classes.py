"""Compares a party's class names with those of the start file, whose fingerprint carries them to every trainer."""

from __future__ import annotations

import hashlib
import json
import operator
from typing import Any, Dict, Iterable, Mapping, NamedTuple, Optional, Union

from .._warnings import warn_without_raising
from ..trainer import Job, JobRefused

Numbers = Dict[str, int]
"""Each class's number by its name."""

_MAX_LACKING = 100  # classes that the writer of a hash may lack at the end of its list
_MAX_BYTES = 128 * 1024  # a fingerprint's size is limited, so longer lists travel as a hash
_REMEDY = (
    "give every party, and the trainer that writes the start file, all classes in the same order. If your PyTorch code renumbers or "
    "ignores the labels, pass classes=False. If only the names differ, pass the federation's as classes=")


class Classes(NamedTuple):
    """A party's classes."""

    numbers: Optional[Numbers] = None
    """Empty if the names are unknown, and None if they do not matter."""
    is_certain: bool = True
    """False if the user's code may renumber them, so that only a class with another number is evident."""
    is_declared: bool = False
    """Whether the user has given them. Otherwise they come from the data, and under an epsilon a difference only warns."""
    is_public: bool = True
    """False if they may be something else, such as patients' folders. The start file then has only their hash."""
    fits_model: bool = True
    """False if the model has too few outputs for them. They then matter only if the start file has classes."""


def given(names: Any) -> Classes:
    """From the argument ``classes=``."""
    return Classes(None if names is False else numbered(names), is_declared=True)


def numbered(names: Any) -> Numbers:
    """From names in the order of their numbers, or a mapping from names to numbers. None gives no names."""
    if names is None:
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
    if not (classes.numbers and classes.fits_model):
        return dict(metadata)
    content = json.loads(metadata.get("frozen_fingerprint", '{"version":1,"tensors":{}}'))
    is_listed = classes.is_public and len(json.dumps(classes.numbers)) <= _MAX_BYTES
    content["classes"] = classes.numbers if is_listed else _digest_of(classes.numbers)
    return {**metadata, "frozen_fingerprint": json.dumps(content, separators=(",", ":"))}


def renumbered(first: Numbers, second: Numbers) -> Optional[str]:
    """A class that both have, under different numbers."""
    return next((name for name, number in first.items() if second.get(name, number) != number), None)


def compare(classes: Classes, job: Job) -> None:
    """Raises JobRefused if the classes evidently differ, and warns if they may."""
    own = classes.numbers
    if own is None or not job.tensors:
        return
    expected = _stored_in(job)
    if expected is None:
        if classes.fits_model and any(name != str(number) for name, number in own.items()):
            warn_without_raising(
                "classes-unchecked", "",
                "The start file names no classes, so nothing checks that all parties number them alike. Write it with a trainer that "
                "has the dataset or classes=.")
    elif not own:
        warn_without_raising(
            "classes-unchecked", "", "The start file names classes, but this party's have no names to compare. Pass them as classes=.")
    elif (difference := _difference(classes, own, expected)) is not None:
        text = f"the classes differ: {difference.text}; {_REMEDY}"
        # Under an epsilon, a refusal would tell the server which classes the owner's data has.
        is_secret = "epsilon" in job.averaging_keys and not classes.is_declared
        if difference.is_evident and not is_secret:
            raise JobRefused(text)
        warn_without_raising("classes-differ", "", text)


class _Difference(NamedTuple):
    text: str
    is_evident: bool


def _difference(classes: Classes, own: Numbers, expected: Union[Numbers, str]) -> Optional[_Difference]:
    if isinstance(expected, str):
        if _begins_with(own, expected):
            return None
        # A party that lacks classes itself may have the first ones of the start file.
        return _Difference("this party's are not those of the start file", classes.is_certain and classes.is_public)
    if (name := renumbered(own, expected)) is not None:
        return _Difference(f"{name!r} is number {own[name]} at this party, and {expected[name]} in the start file", classes.fits_model)
    names = {number: name for name, number in expected.items()}
    unknown = [name for name in own if name not in expected]
    if renamed := [name for name in unknown if own[name] in names]:
        number = own[renamed[0]]
        return _Difference(f"number {number} is {renamed[0]!r} at this party, and {names[number]!r} in the start file", classes.is_certain)
    if unknown:
        return _Difference(f"{unknown[0]!r} is not in the start file, so its number may mean another class at other parties", False)
    return None


def _begins_with(own: Numbers, digest: str) -> bool:
    """Whether the hash is of these classes, or of the first ones."""
    numbered_in_order = sorted(own.items(), key=operator.itemgetter(1))
    counts = range(len(own), max(0, len(own) - _MAX_LACKING), -1)
    return any(_digest_of(dict(numbered_in_order[:count])) == digest for count in counts)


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


def _digest_of(classes: Numbers) -> str:
    return hashlib.sha256(json.dumps(classes, sort_keys=True).encode()).hexdigest()
