"""The binary files in which a node, a runner, the program and a driver exchange values.

A value is None, a str, a list, a dict with str keys, an :class:`Array` or a :class:`Table`. Each begins with its tag. All integers are
little-endian int32, and a text is its length and its UTF-8 bytes. Numbers go between the file and their array without a copy.
"""

from __future__ import annotations

import enum
import math
import os
import struct
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, BinaryIO, List, Optional

import numpy as np

MAX_DEPTH = 32
MAX_RANK = 8
_MAX_VALUES = 100_000
_INTEGER = struct.Struct("<i")
_MISSING = -1
_TEXT = np.dtype(object)
_TYPES = {1: np.dtype("<f8"), 2: np.dtype("<i8"), 3: np.dtype(bool), 4: _TEXT}
_TYPE_CODES = {dtype: code for code, dtype in _TYPES.items()}


class Unsendable(ValueError):
    """A value that the format cannot hold. The text says what to write instead."""


class _Tag(enum.IntEnum):
    NULL = 0
    TEXT = 1
    LIST = 2
    MAP = 3
    ARRAY = 4
    TABLE = 5


class Kind(enum.IntEnum):
    """A column's kind. Categories are zero-based codes, dates days since 1970, and timestamps seconds since 1970 in UTC."""

    NUMBER = 1
    CATEGORY = 2
    DATE = 3
    TIMESTAMP = 4
    TEXT = 5
    BOOLEAN = 6


@dataclass
class Array:
    values: np.ndarray
    """float64, int64, bool, or objects that are str or None."""
    labels: List[Optional[np.ndarray]]
    """One item for each axis."""


@dataclass
class Column:
    name: str
    kind: Kind
    cells: np.ndarray
    """float64 with NaN for missing cells; for text, str or None."""
    categories: List[str] = field(default_factory=list)


@dataclass
class Table:
    rows: int
    columns: List[Column]


def unlabelled(values: np.ndarray) -> Array:
    return Array(values, [None] * values.ndim)


def write(path: Path, value: Any) -> None:
    """Replaces the file by a new one. Raises :class:`Unsendable`."""
    path.unlink(missing_ok=True)
    with path.open("xb") as file:
        _Writer(file).value(value)


def read(path: Path) -> Any:
    """Raises ValueError for a damaged file."""
    with path.open("rb") as file:
        reader = _Reader(file, os.fstat(file.fileno()).st_size)
        value = reader.value(0)
        if file.read(1):
            raise ValueError("The value file has bytes after its end.")
    return value


class _Writer:
    def __init__(self, file: BinaryIO) -> None:
        self._file = file
        self._count = 0

    def value(self, value: Any) -> None:
        self._count += 1
        if self._count > _MAX_VALUES:
            raise Unsendable(f"It has more than {_MAX_VALUES:,} separate values. Put the numbers into NumPy arrays.")
        if value is None:
            self._integers(_Tag.NULL)
        elif isinstance(value, str):
            self._integers(_Tag.TEXT)
            self._text(value)
        elif isinstance(value, list):
            self._integers(_Tag.LIST, len(value))
            for item in value:
                self.value(item)
        elif isinstance(value, dict):
            self._integers(_Tag.MAP, len(value))
            for key, item in value.items():
                self._text(key)
                self.value(item)
        elif isinstance(value, Array):
            self._array(value)
        else:
            self._table(value)

    def _array(self, array: Array) -> None:
        self._integers(_Tag.ARRAY, _TYPE_CODES[array.values.dtype], array.values.ndim, *array.values.shape)
        for labels in array.labels:
            self.value(None if labels is None else unlabelled(labels))
        self._elements(array.values)

    def _table(self, table: Table) -> None:
        self._integers(_Tag.TABLE, table.rows, len(table.columns))
        for column in table.columns:
            self._text(column.name)
            self._integers(column.kind)
            if column.kind == Kind.CATEGORY:
                self._integers(len(column.categories))
                for category in column.categories:
                    self._text(category)
            self._elements(column.cells)

    def _elements(self, values: np.ndarray) -> None:
        if values.dtype == _TEXT:
            for text in values.flat:
                self._text(text)
        else:
            self._file.write(np.ascontiguousarray(values).reshape(-1).data)

    def _text(self, text: Optional[str]) -> None:
        if text is None:
            self._integers(_MISSING)
            return
        try:
            encoded = text.encode("utf-8")
        except UnicodeEncodeError:
            raise Unsendable("It has a text that is not valid Unicode. Decode the text's source with its own encoding.") from None
        self._integers(len(encoded))
        self._file.write(encoded)

    def _integers(self, *integers: int) -> None:
        self._file.write(b"".join(map(_INTEGER.pack, integers)))


class _Reader:
    def __init__(self, file: Any, size: int) -> None:
        self._file = file
        self._left = size

    def value(self, depth: int) -> Any:
        if depth > MAX_DEPTH:
            raise ValueError(f"The value file is nested more than {MAX_DEPTH} deep.")
        tag = _Tag(self._integer())
        if tag == _Tag.NULL:
            return None
        if tag == _Tag.TEXT:
            return self._text()
        if tag == _Tag.LIST:
            return [self.value(depth + 1) for _ in range(self._count())]
        if tag == _Tag.MAP:
            return {self._text(): self.value(depth + 1) for _ in range(self._count())}
        if tag == _Tag.ARRAY:
            return self._array(depth)
        rows = self._count()
        return Table(rows, [self._column(rows) for _ in range(self._count())])

    def _array(self, depth: int) -> Array:
        dtype = _TYPES.get(self._integer())
        if dtype is None:
            raise ValueError("The value file has an array of an unknown type.")
        shape = [self._count() for _ in range(self._count())]
        axes = [self.value(depth + 1) for _ in shape]
        values = self._elements(dtype, math.prod(shape)).reshape(shape)
        return Array(values, [None if axis is None else axis.values for axis in axes])

    def _column(self, rows: int) -> Column:
        name = self._text()
        kind = Kind(self._integer())
        categories = [self._text() for _ in range(self._count())] if kind == Kind.CATEGORY else []
        return Column(name, kind, self._elements(_TEXT if kind == Kind.TEXT else _TYPES[1], rows), categories)

    def _elements(self, dtype: np.dtype, count: int) -> np.ndarray:
        if dtype == _TEXT:
            return np.array([self._optional_text() for _ in range(count)], dtype)
        self._claim(count * dtype.itemsize)
        values = np.empty(count, dtype)
        self._file.readinto(values.data)
        return values

    def _text(self) -> str:
        return self._bytes(self._count()).decode("utf-8")

    def _optional_text(self) -> Optional[str]:
        length = self._integer()
        return None if length == _MISSING else self._bytes(length).decode("utf-8")

    def _count(self) -> int:
        count = self._integer()
        if count < 0:
            raise ValueError("The value file has a negative count.")
        return count

    def _integer(self) -> int:
        return int(_INTEGER.unpack(self._bytes(_INTEGER.size))[0])

    def _bytes(self, count: int) -> bytes:
        self._claim(count)
        return bytes(self._file.read(count))

    def _claim(self, count: int) -> None:
        """Checks a length against the file before any memory is allocated for it."""
        if not 0 <= count <= self._left:
            raise ValueError("The value file is truncated.")
        self._left -= count
