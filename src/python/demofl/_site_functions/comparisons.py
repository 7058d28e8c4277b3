"""Finds comparisons of a table's column with a value that it cannot have. pandas and NumPy make them false in every row, in silence."""

from __future__ import annotations

import ast
import contextlib
import functools
import inspect
import textwrap
from typing import Any, Callable, Dict, Iterator, List, Mapping, Optional, Set

from .arrays import NUMBERS, is_pandas
from .tables import require_pandas
from .value_file import Kind, Table

_EQUALITIES = ("__eq__", "__ne__", "eq", "ne")
_BY_VALUE = (*_EQUALITIES, "isin", "map")
_BY_LABEL = ("get", "reindex")
_FLAG_WORDS = {"yes", "no", "y", "n", "true", "false", "0", "1"}


class Comparisons:
    """Checks the code that runs on the sample. ``found`` has a sentence for each column with such a comparison."""

    def __init__(self, table: Table) -> None:
        self.found: Dict[str, str] = {}
        self._columns = {column.name: column for column in table.columns}

    @contextlib.contextmanager
    def watching(self, function: Callable[..., Any]) -> Iterator[None]:
        """Watches pandas' methods. Those of NumPy and of numbers cannot be replaced, so it also reads the function's source."""
        pandas = require_pandas()
        self.found = {}
        self._read(function)
        methods = [(pandas.Series, name) for name in (*_BY_VALUE, *_BY_LABEL)] + [(pandas.DataFrame, name) for name in _EQUALITIES]
        with contextlib.ExitStack() as patches:
            for owner, name in methods:
                method = getattr(owner, name)
                patches.callback(setattr, owner, name, method)
                setattr(owner, name, self._watched(method, name in _BY_LABEL))
            yield

    def _watched(self, method: Callable[..., Any], is_by_label: bool) -> Callable[..., Any]:
        @functools.wraps(method)
        def watched(cells: Any, *arguments: Any, **options: Any) -> Any:
            if arguments and is_pandas(cells, "DataFrame"):
                self._check_frame(cells, arguments[0])
            elif arguments and is_by_label:
                self._check(cells.index.name or cells.name, cells.index.dtype, arguments[0])
            elif arguments:
                self._check(cells.name, cells.dtype, arguments[0])
            return method(cells, *arguments, **options)

        return watched

    def _check_frame(self, frame: Any, value: Any) -> None:
        """A comparison of several columns at once may be meant for only one of them."""
        if isinstance(value, str) and all(self._is_impossible(name, dtype, value) for name, dtype in frame.dtypes.items()):
            for name in frame.columns[:1]:
                self._note(name, value)

    def _check(self, name: Any, dtype: Any, compared: Any) -> None:
        values = _values_in(compared)
        if values and all(self._is_impossible(name, dtype, value) for value in values):
            self._note(name, values[0])

    def _is_impossible(self, name: Any, dtype: Any, value: Any) -> bool:
        """False for a column that the code has converted, and for the empty text, which a test for missing values often includes."""
        column = self._columns.get(name)
        if column is None or (isinstance(value, str) and not value.strip()):
            return False
        if column.kind in (Kind.NUMBER, Kind.BOOLEAN):
            return dtype.kind in "biuf" and isinstance(value, str)
        if column.kind != Kind.CATEGORY or dtype.name != "category" or list(dtype.categories) != list(column.categories):
            return False
        return isinstance(value, (str, *NUMBERS)) and value == value and value not in list(column.categories)  # NaN is no mistake

    def _note(self, name: str, value: Any) -> None:
        column = self._columns[name]
        if column.kind == Kind.CATEGORY:
            advice = f"Its categories are these texts: {', '.join(map(repr, column.categories[:10]))}."
        elif column.kind == Kind.BOOLEAN:
            advice = "It has the numbers 1 for yes and 0 for no, so compare it with those."
        else:
            advice = "It has numbers, so compare it with a number."
        self.found.setdefault(name, f"compares the column {name!r} with {value!r}, which no row can have. {advice}")

    def _read(self, function: Callable[..., Any]) -> None:
        flags = {name for name, column in self._columns.items() if column.kind == Kind.BOOLEAN}
        for name, word in _words_compared_in(function).items():
            if name in flags:
                self._note(name, word)


def _values_in(compared: Any) -> List[Any]:
    if isinstance(compared, (Mapping, list, tuple, set, frozenset)):
        return list(compared)
    return [compared] if isinstance(compared, (str, *NUMBERS)) else []


@functools.lru_cache(maxsize=None)
def _words_compared_in(function: Callable[..., Any]) -> Dict[str, str]:
    """For each column of the table that the source compares with a word such as "yes" and never assigns, that word."""
    try:
        nodes = list(ast.walk(ast.parse(textwrap.dedent(inspect.getsource(function)))))
    except (OSError, SyntaxError, TypeError):
        return {}
    tables = _names_of_table(nodes, next(iter(inspect.signature(function).parameters)))
    stored = [node for node in nodes if isinstance(getattr(node, "ctx", None), ast.Store)]
    assigned = {_column_of(node, tables) for node in stored}
    variables = {
        target.id: _column_of(node.value, tables)
        for node in nodes if isinstance(node, ast.Assign) for target in node.targets if isinstance(target, ast.Name)}
    words = {}
    for node in nodes:
        if not isinstance(node, ast.Compare) or not isinstance(node.ops[0], (ast.Eq, ast.NotEq)):
            continue
        column = variables.get(node.left.id) if isinstance(node.left, ast.Name) else _column_of(node.left, tables)
        word = _text_of(node.comparators[0])
        if column is not None and column not in assigned and word is not None and word.lower() in _FLAG_WORDS:
            words[column] = word
    return words


def _names_of_table(nodes: List[ast.AST], parameter: str) -> Set[str]:
    """The names whose columns are still the site's own: the table's parameter unless it is replaced, and the loop variables of its rows."""
    if any(isinstance(node, ast.Name) and node.id == parameter and isinstance(node.ctx, ast.Store) for node in nodes):
        return set()
    names = {parameter}
    for node in nodes:
        if isinstance(node, (ast.For, ast.comprehension)) and isinstance(node.target, ast.Name) and isinstance(node.iter, ast.Call):
            if _column_of(node.iter.func, {parameter}) == "itertuples":
                names.add(node.target.id)
    return names


def _column_of(node: ast.AST, tables: Set[str]) -> Optional[str]:
    """The name in ``table["name"]`` or ``table.name``, also before ``.values`` or ``.to_numpy()``."""
    if isinstance(node, ast.Call) and isinstance(node.func, ast.Attribute) and node.func.attr == "to_numpy":
        return _column_of(node.func.value, tables)
    if isinstance(node, ast.Attribute) and node.attr == "values":
        return _column_of(node.value, tables)
    if not isinstance(node, (ast.Attribute, ast.Subscript)) or not isinstance(node.value, ast.Name) or node.value.id not in tables:
        return None
    return node.attr if isinstance(node, ast.Attribute) else _text_of(node.slice)


def _text_of(node: ast.AST) -> Optional[str]:
    return node.value if isinstance(node, ast.Constant) and isinstance(node.value, str) else None
