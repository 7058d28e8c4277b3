"""Splits a dataset among simulated parties, as the program splits its built-in ones (Partitioner.cs)."""

from __future__ import annotations

import contextlib
import operator
import sys
from typing import Any, List, Mapping, Sequence, Tuple

import numpy as np

from ._tables.frames import is_frame
from ._tables.random import SeededRandom, plain_sum

_Shares = List[List[int]]
_LABELS = ("labels", "label", "targets", "target", "y")


def partition(dataset: Any, parties: int, scheme: str = "iid", *, labels: Any = None, seed: int = 1) -> List[Any]:
    """One part of ``dataset`` for each party. Every example is in exactly one part, no part is empty, and each is in a random order.

    dataset
        A PyTorch ``Dataset``, whose parts are ``Subset`` views; a pandas or Polars frame; a Hugging Face dataset; an array or tensor; a
        tuple of those, such as ``(features, labels)``; or any other sequence, whose parts are lists. ``range(n)`` gives indices.
    scheme
        As the job key ``partition``: ``iid``, ``shards:PER-PARTY``, ``dirichlet:ALPHA`` or ``dirichlet-equal:ALPHA``.
        ``dirichlet:ALPHA:LEAST`` gives each party at least that many examples.
    labels
        Each example's class, or the name of a column. By default the dataset's ``targets``, the last column of a frame, the last array of
        a tuple, or each example's last item or ``label``.
    seed
        With the same labels, scheme and seed, the parts have the same examples as those of a job that splits a built-in dataset.
    """
    kind, argument, least = _parse(scheme)
    parties = operator.index(parties)
    seed = operator.index(seed)
    if parties < 1 or not 0 <= seed < 1 << 64:
        raise ValueError("parties must be 1 or more, and seed from 0 to 2^64 - 1")
    columns = dataset if isinstance(dataset, tuple) else (dataset,)
    if len({len(column) for column in columns}) != 1:
        raise ValueError("the arrays of the tuple differ in length; give a list to split the examples themselves")
    count = len(columns[0])
    pieces = parties * (int(argument) if kind == "shards" else 1)
    if count < pieces:
        raise ValueError(f"{count} examples are too few for {pieces} {'shards' if kind == 'shards' else 'parties'}; use fewer parties")
    if count < parties * least:
        raise ValueError(f"{count} examples are too few for {parties} parties with {least} each; use fewer parties or a lower least size")
    random = SeededRandom(seed)
    order = random.permutation(count)
    if kind == "iid":
        shares = _divide(order, parties)
    else:
        classes = _classes(_labels_of(dataset, labels), order)
        shares = {"shards": _shards, "dirichlet": _dirichlet, "dirichlet-equal": _equal}[kind](classes, parties, argument, random)
        _fill_up(shares, least)
        # These schemes deal the examples class by class, and a party may hold out the end of its part.
        mixer = SeededRandom(seed ^ ((1 << 64) - 1))
        shares = [[rows[position] for position in mixer.permutation(len(rows))] for rows in shares]
    return [_take(dataset, rows) for rows in shares]


def _parse(scheme: str) -> Tuple[str, float, int]:
    """The kind, its argument, and the least size of a part."""
    kind, _, text = str(scheme).partition(":")
    least = "1"
    if kind == "dirichlet" and ":" in text:
        text, _, least = text.partition(":")
    with contextlib.suppress(ValueError):
        if scheme == "iid":
            return kind, 0, 1
        if kind == "shards" and 1 <= int(text) <= 1000:
            return kind, float(text), 1
        if kind in ("dirichlet", "dirichlet-equal") and 0.001 <= float(text) <= 1e6 and int(least) >= 1:
            return kind, float(text), int(least)
    raise ValueError(
        f"cannot split by {scheme!r}; use 'iid', 'shards:S' with S from 1 to 1000, "
        "or 'dirichlet:A' or 'dirichlet-equal:A' with A from 0.001 to 1000000; 'dirichlet:A:N' gives each party N examples or more")


def _labels_of(dataset: Any, given: Any) -> Any:
    if given is not None:
        return dataset[given] if isinstance(given, str) else given
    if isinstance(dataset, tuple) or type(dataset).__name__ == "TensorDataset":
        return getattr(dataset, "tensors", dataset)[-1]
    if is_frame(dataset):
        return dataset[dataset.columns[-1]]
    if hasattr(dataset, "targets"):
        return dataset.targets
    return [_label_of(dataset[row]) for row in range(len(dataset))]


def _label_of(example: Any) -> Any:
    keys = [key for key in _LABELS if key in example] if isinstance(example, Mapping) else []
    if not keys and not isinstance(example, (tuple, list)):
        raise ValueError(f"cannot find the class of an example of type {type(example).__name__}; pass labels=")
    return np.asarray(example[keys[0] if keys else -1])


def _classes(labels: Any, order: List[int]) -> _Shares:
    """Each class's examples in the shuffled order, by ascending label."""
    values = np.asarray(labels)
    if values.shape not in ((len(order),), (len(order), 1)):
        raise ValueError(f"the labels have the shape {values.shape}; pass labels= with one class for each of the {len(order)} examples")
    if values.dtype.kind == "f" and (values != np.round(values)).any():
        raise ValueError("the labels have fractions or missing values, and this scheme needs classes; pass labels=, such as quantile bins")
    names, codes = np.unique(values.reshape(-1), return_inverse=True)
    classes: _Shares = [[] for _ in names]
    for row in order:
        classes[codes[row]].append(row)
    return classes


def _divide(rows: Sequence[int], parts: int) -> _Shares:
    return [list(rows[len(rows) * part // parts:len(rows) * (part + 1) // parts]) for part in range(parts)]


def _shards(classes: _Shares, parties: int, each: float, random: SeededRandom) -> _Shares:
    """McMahan et al., 2017, section 3."""
    shards = _divide([row for members in classes for row in members], parties * int(each))
    return [[row for shard in drawn for row in shards[shard]] for drawn in _divide(random.permutation(len(shards)), parties)]


def _dirichlet(classes: _Shares, parties: int, alpha: float, random: SeededRandom) -> _Shares:
    """Yurochkin et al., 2019."""
    shares: _Shares = [[] for _ in range(parties)]
    for members in classes:
        ends = np.round(np.cumsum(random.dirichlet([alpha] * parties)) * len(members)).astype(int).tolist()
        for share, begin, end in zip(shares, [0, *ends], [*ends[:-1], len(members)]):
            share += members[begin:end]
    return shares


def _fill_up(shares: _Shares, least: int) -> None:
    """Each missing example comes from the party that has the most at that moment."""
    for share in shares:
        while len(share) < least:
            share.append(max(shares, key=len).pop())


def _equal(classes: _Shares, parties: int, alpha: float, random: SeededRandom) -> _Shares:
    """Hsu et al., 2019. Parties draw in turn, so that an exhausted class skews all of them and not only the last."""
    count = sum(map(len, classes))
    sizes = [len(part) for part in _divide(range(count), parties)]
    alphas = [alpha * len(members) / count for members in classes]
    proportions = [random.dirichlet(alphas) for _ in sizes]
    shares: _Shares = [[] for _ in sizes]
    for turn in range(max(sizes)):
        for share, size, own in zip(shares, sizes, proportions):
            if turn < size:
                share.append(classes[_draw(own, classes, random)].pop())
    return shares


def _draw(proportions: List[float], classes: _Shares, random: SeededRandom) -> int:
    """A class by a party's proportions, among those that have examples left."""
    while True:
        if not any(proportions):
            proportions[:] = map(len, classes)
        left = random.uniform() * plain_sum(proportions)
        for drawn, proportion in enumerate(proportions):
            if (left := left - proportion) < 0:
                break
        else:  # rounding led past the end
            drawn = max(index for index, proportion in enumerate(proportions) if proportion > 0)
        if classes[drawn]:
            return drawn
        proportions[drawn] = 0


def _take(data: Any, rows: List[int]) -> Any:
    torch = sys.modules.get("torch")
    if isinstance(data, tuple):
        return tuple(_take(column, rows) for column in data)
    if torch and isinstance(data, torch.utils.data.Dataset):
        return torch.utils.data.Subset(data, rows)
    if hasattr(data, "iloc"):
        return data.iloc[rows]
    if hasattr(data, "column_names") and hasattr(data, "select"):
        return data.select(rows)
    return data[rows] if hasattr(data, "shape") else [data[row] for row in rows]
