"""Finds comparisons of a table's column with a value that it cannot have. pandas and NumPy make them false in every row, in silence."""

from __future__ import annotations

import ast
import collections
import contextlib
import functools
import inspect
import textwrap
from typing import Any, Callable, Dict, Iterator, List, Mapping, Optional, Set, Tuple

from .arrays import NUMBERS, is_pandas
from .tables import require_pandas
from .value_file import Column, Kind, Table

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
        for name, value in _constants_compared_in(function):
            if name in self._columns and not _may_hold(self._columns[name], value):
                self._note(name, value)


def _may_hold(column: Column, value: Any) -> bool:
    if column.kind == Kind.CATEGORY:
        return value in list(column.categories) or not str(value).strip()
    if column.kind != Kind.BOOLEAN:
        return True
    if isinstance(value, str):
        return value.lower() not in _FLAG_WORDS
    return value in (0, 1)


def _values_in(compared: Any) -> List[Any]:
    if isinstance(compared, (Mapping, list, tuple, set, frozenset)):
        return list(compared)
    return [compared] if isinstance(compared, (str, *NUMBERS)) else []


@functools.lru_cache(maxsize=None)
def _constants_compared_in(function: Callable[..., Any]) -> List[Tuple[str, Any]]:
    """The columns that the source compares with a text or a number and never assigns, each with that constant."""
    try:
        nodes = list(ast.walk(ast.parse(textwrap.dedent(inspect.getsource(function)))))
    except (OSError, SyntaxError, TypeError):
        return []
    tables = _names_of_table(nodes, next(iter(inspect.signature(function).parameters)))
    stored = [node for node in nodes if isinstance(getattr(node, "ctx", None), ast.Store)]
    is_in_place = any(isinstance(node, ast.keyword) and node.arg == "inplace" for node in nodes)
    changed = [node for node in stored if isinstance(node, (ast.Subscript, ast.Attribute)) and _root_of(node) in tables]
    assigned = {_column_of(node, tables) for node in changed}
    if is_in_place or None in assigned:
        return []
    variables = _variables_of_columns(nodes, stored, tables)
    compared = []
    for node in nodes:
        if not isinstance(node, ast.Compare) or not isinstance(node.ops[0], (ast.Eq, ast.NotEq)):
            continue
        column = variables.get(node.left.id) if isinstance(node.left, ast.Name) else _column_of(node.left, tables)
        value = getattr(node.comparators[0], "value", None)
        if column is not None and column not in assigned and isinstance(value, (str, int, float)):
            compared.append((column, value))
    return compared


def _variables_of_columns(nodes: List[ast.AST], stored: List[ast.AST], tables: Set[str]) -> Dict[str, Optional[str]]:
    """The column of each variable that is assigned once, and whose cells are not assigned."""
    assignments = collections.Counter(map(_root_of, stored))
    variables = {}
    for node in nodes:
        if isinstance(node, ast.Assign) and isinstance(node.targets[0], ast.Name) and assignments[node.targets[0].id] == 1:
            variables[node.targets[0].id] = _column_of(node.value, tables)
    return variables


def _root_of(node: ast.AST) -> Optional[str]:
    """The variable with which an expression such as ``table.loc[rows, "name"]`` begins."""
    while isinstance(node, (ast.Attribute, ast.Subscript)):
        node = node.value
    return node.id if isinstance(node, ast.Name) else None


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
