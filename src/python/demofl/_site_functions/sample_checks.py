"""Looks for mistakes that give a wrong total without an error. It runs only on the analyst's own sample, and never at a site."""

from __future__ import annotations

import collections
import copy
from typing import Any, Callable, Dict, List, Set

from .cell_order import NUMBERS_TOGETHER, effort, reordered_names
from .comparisons import Comparisons
from .tables import frame_of
from .value_file import Table
from .values import BARE, summed_result

_MAX_ORDER_CHECKS = 8
"""For each function, so that a loop over many columns stays fast."""

_SLOW_CPU_SECONDS = 1
"""A function that takes longer is not run again for the check of its order."""


class SampleChecks:
    """Runs calls on the sample. ``warnings`` has those of the last call, for the reply."""

    def __init__(self, table: Table) -> None:
        self.warnings: List[Dict[str, str]] = []
        self._frame = frame_of(table)
        self._comparisons = Comparisons(table)
        self._checked: Dict[str, Set[str]] = collections.defaultdict(set)

    def run(self, name: str, function: Callable[..., Any], arguments: Dict[str, Any], is_summed: bool) -> Any:
        """The function's result on the whole sample."""
        def compute(rows: Any) -> Any:
            return function(rows, **copy.deepcopy(arguments))

        began = effort()
        with self._comparisons.watching(function):
            result = compute(self._frame.copy())
        is_quick = effort() - began < _SLOW_CPU_SECONDS
        self.warnings = [
            {"code": "never-equal", "subject": f"{name}: {column}", "text": f"{name} {finding}"}
            for column, finding in self._comparisons.found.items()]
        if is_summed and is_quick and self._is_new(name, arguments):
            self._check_order(name, compute)
        return result

    def _is_new(self, name: str, arguments: Dict[str, Any]) -> bool:
        """A function is checked once for each choice of texts among its arguments, such as the names of columns."""
        checked = self._checked[name]
        texts = repr(_texts_in(arguments))
        if texts in checked or len(checked) == _MAX_ORDER_CHECKS:
            return False
        checked.add(texts)
        return True

    def _check_order(self, name: str, compute: Callable[[Any], Any]) -> None:
        for array in reordered_names(lambda rows: summed_result(compute(rows)), self._frame):
            place = {BARE: "its result", NUMBERS_TOGETHER: "its counts"}.get(array, f"its result {array!r}")
            text = (
                f"In {name}, the order of {place} depends on the rows, so the sites add unlike cells. Return a pandas object with its "
                "labels instead of its values, or give it a fixed order with sort_index() or reindex().")
            self.warnings.append({"code": "order-by-site", "subject": f"{name}: {place}", "text": text})


def _texts_in(value: Any) -> List[str]:
    if isinstance(value, dict):
        value = list(value.values())
    if isinstance(value, list):
        return [text for item in value for text in _texts_in(item)]
    return [value] if isinstance(value, str) else []
