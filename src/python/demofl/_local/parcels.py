"""The values that many calls on an executor share."""

from __future__ import annotations

import functools
import hashlib
import pickle
import uuid
from typing import Any


class Parcel:
    """A pickled value, which an executor may send to each worker once. Any other executor sends it with every call.

    A worker may give the same unpickled value to all of its calls if ``is_reusable`` is true.
    """

    def __init__(self, content: Any, is_reusable: bool = False) -> None:
        self.content = content
        self.is_reusable = is_reusable

    @functools.cached_property
    def key(self) -> str:
        """Equal for equal contents, except that calls may have changed a reusable value, which a later run must therefore not get."""
        return uuid.uuid4().hex if self.is_reusable else hashlib.sha256(self.content).hexdigest()

    def open(self) -> Any:
        return pickle.loads(self.content)
