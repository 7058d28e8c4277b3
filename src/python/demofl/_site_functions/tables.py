"""Converts between DataFrames and the tables of a value file."""

from __future__ import annotations

from typing import Any, List, Mapping

import numpy as np

from .arrays import elements_of, is_pandas
from .value_file import Column, Kind, Table, Unsendable

_EXACT_INTEGERS = 2**53
_MICROSECONDS = 1e6
_SECONDS_A_DAY = 86_400
_WITHOUT_INDEX = "A table is sent without its index. Make it a column with reset_index(), or drop it with reset_index(drop=True)."


def require_pandas() -> Any:
    try:
        import pandas
    except ImportError:
        raise ImportError("Tables and labelled arrays of site functions need pandas. Install it with `pip install pandas`.") from None
    return pandas


def frame_of(table: Table) -> Any:
    """Dates and timestamps become datetime64 in UTC without a time zone, so that one can be subtracted from the other."""
    pandas = require_pandas()
    columns = {column.name: _cells_of(pandas, column) for column in table.columns}
    return pandas.DataFrame(columns, index=pandas.RangeIndex(table.rows))


def _cells_of(pandas: Any, column: Column) -> Any:
    if column.kind in (Kind.NUMBER, Kind.BOOLEAN):
        return column.cells
    if column.kind == Kind.TEXT:
        return pandas.Series(column.cells, dtype=object)
    is_missing = np.isnan(column.cells)
    if column.kind == Kind.CATEGORY:
        return pandas.Categorical.from_codes(np.where(is_missing, -1, column.cells).astype(np.int64), column.categories)
    seconds = np.where(is_missing, 0, column.cells).astype(float) * (_SECONDS_A_DAY if column.kind == Kind.DATE else 1)
    whole = np.floor(seconds)
    times = whole.astype(np.int64).astype("datetime64[s]") + np.round((seconds - whole) * _MICROSECONDS).astype("timedelta64[us]")
    times[is_missing] = np.datetime64("NaT", "us")
    return times


def argument_table(frame: Any) -> Table:
    """Keeps categories and times. It arrives with the index 0, 1, 2 and so on, by which a function may look rows up."""
    _require_plain_index(frame)
    if not np.array_equal(frame.index, np.arange(len(frame))):
        raise Unsendable(_WITHOUT_INDEX)
    return _table_of([_argument_column(name, cells) for name, cells in frame.items()])


def _argument_column(name: Any, cells: Any) -> Column:
    if cells.dtype.name == "category":
        categories = list(cells.cat.categories)
        if not all(isinstance(category, str) for category in categories):
            raise Unsendable(f"The categories of its column {name!r} are not texts. Give pandas.cut labels=, or use astype(str).")
        codes = cells.cat.codes.to_numpy()
        return Column(_name_of(name), Kind.CATEGORY, np.where(codes < 0, np.nan, codes), categories)
    if cells.dtype.kind == "b":
        return Column(_name_of(name), Kind.BOOLEAN, elements_of(cells).astype("<f8"))
    if cells.dtype.kind == "M":
        utc = cells if cells.dt.tz is None else cells.dt.tz_convert(None)
        times = utc.to_numpy().astype("datetime64[us]")
        return Column(_name_of(name), Kind.TIMESTAMP, (times - np.datetime64(0, "us")) / np.timedelta64(1, "s"))
    return _plain_column(name, cells)


def released_table(result: Any) -> Table:
    """Has only columns of numbers and of texts. A dict or Series of single values is one row."""
    if is_pandas(result, "DataFrame"):
        _require_plain_index(result)
    elif not isinstance(result, Mapping) and not is_pandas(result, "Series"):
        raise Unsendable(
            f"A released function returns a DataFrame, a dict of columns or a dict of single values, not a {type(result).__name__}.")
    vectors = [cells for _, cells in result.items() if is_pandas(cells, "Series")]
    if any(not cells.index.equals(vectors[0].index) for cells in vectors):
        raise Unsendable("Its columns are Series with different indexes. Align them in a DataFrame.")
    if vectors:
        _require_plain_index(vectors[0])
    return _table_of([_plain_column(name, cells) for name, cells in result.items()])


def kept_table(result: Any) -> Table:
    """Has the rows in the order of the function's table. A column with an index is put back into that order, as pandas would."""
    if not is_pandas(result, "DataFrame") and not isinstance(result, Mapping):
        raise Unsendable(f"A kept function returns a DataFrame or a dict of columns, not a {type(result).__name__}.")
    return _table_of([_kept_column(name, _in_row_order(name, cells)) for name, cells in result.items()])


def _kept_column(name: Any, cells: Any) -> Column:
    """A missing value turns booleans into objects, and the column's kind must not depend on that."""
    is_missing = cells.isna()
    if cells.dtype == object and cells[~is_missing].infer_objects().dtype == bool:
        return Column(_name_of(name), Kind.BOOLEAN, cells.mask(is_missing, np.nan).to_numpy("<f8"))
    return _argument_column(name, cells)


def _in_row_order(name: Any, cells: Any) -> Any:
    if not is_pandas(cells, "Series"):
        return require_pandas().Series(cells).infer_objects()
    cells = cells.sort_index()
    if not np.array_equal(cells.index, np.arange(len(cells))):
        raise Unsendable(f"Its column {name!r} lacks rows of the table, or has another index. Use reindex(table.index).")
    return cells


def _plain_column(name: Any, cells: Any) -> Column:
    if cells is None or isinstance(cells, str):
        cells = [cells]
    if is_pandas(cells, "Series") and _is_text(cells):
        texts = [None if is_missing else str(cell) for cell, is_missing in zip(cells, cells.isna())]
        return Column(_name_of(name), Kind.TEXT, np.array(texts, object))
    values = np.atleast_1d(elements_of(cells))
    if values.ndim > 1:
        raise Unsendable(f"Its column {name!r} has {values.ndim} axes. Give each column one value for each row.")
    if values.dtype == object:
        return Column(_name_of(name), Kind.TEXT, values)
    if values.dtype.kind == "i" and ((values > _EXACT_INTEGERS) | (values < -_EXACT_INTEGERS)).any():
        raise Unsendable(f"Its column {name!r} has an integer beyond 2^53, which a table would round. Convert it to text or to float.")
    return Column(_name_of(name), Kind.NUMBER, values.astype("<f8", copy=False))


def _is_text(cells: Any) -> bool:
    """A column of Python objects is numeric only if it has numbers, so that a site without rows keeps a text column's kind."""
    if cells.dtype == object:
        return bool(cells.isna().all())
    return cells.dtype.kind not in "biufcm"


def _name_of(name: Any) -> str:
    if isinstance(name, tuple):
        raise Unsendable("It has a MultiIndex. Join its levels into one name for each column.")
    return str(name)


def _require_plain_index(frame: Any) -> None:
    if frame.index.names != [None] or (len(frame) and frame.index.dtype.kind not in "iu"):
        raise Unsendable(_WITHOUT_INDEX)


def _table_of(columns: List[Column]) -> Table:
    if not columns:
        raise Unsendable("It has no columns. A table without rows still needs them.")
    if len({column.name for column in columns}) < len(columns):
        raise Unsendable("Two of its columns have the same name. Rename one.")
    if len({len(column.cells) for column in columns}) > 1:
        raise Unsendable("Its columns have different lengths. Give each column one value for each row.")
    return Table(len(columns[0].cells), columns)
