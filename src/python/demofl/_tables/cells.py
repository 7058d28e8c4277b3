"""Reads a column's cells by a schema's field, with the rules of the program's own reader."""

import collections
import datetime
import math
import re
import unicodedata
from typing import Any, Dict, List, Optional, Tuple

import numpy as np

from .._records import diagnostic_of
from .._warnings import Notice, deliver

_Field = Dict[str, Any]
_Cell = Tuple[Any, Optional[str]]
"""A value, or None for a missing one, and the way in which the cell violates the schema."""

_MARKERS = {"", "?", "-", ".", "na", "n/a", "#n/a", "<na>", "nan", "null", "none"}
_ANSWERS = ({"no", "n", "false", "f", "0"}, {"yes", "y", "true", "t", "1"})
_SEPARATORS = re.compile(r"(?:(?<=[^\W_])-(?=[^\W_])|(?<=[ _])-(?=[ _])|\.(?!\d)|(?<=[^\W\d_])\.|[\s_])+")
_FULL_WIDTH = {code: code - 0xFEE0 for code in range(0xFF01, 0xFF5F)}
_SECONDS = {
    "minutes min mins": 60, "hours hour hrs h": 3600, "days day d": 86400, "weeks week": 604800, "months month mo": 2629800,
    "years year yrs yr y": 31557600}
_USED = "Such numbers are used as they are; blank those that stand for a missing value."
_CODES = {
    -1, -7, -8, -9, -77, -88, -98, -99, -777, -888, -998, -999, -9999, -99999, -999999, -99.9, -999.9, -9999.9, -32768,
    9, 77, 88, 99, 777, 888, 997, 998, 999, 7777, 8888, 9998, 9999, 99999, 999999, 9999999, 99999999, 99.9, 999.9, 9999.9}
_OTHER_UNIT_RATIO = 10
_SMALLER_UNIT_RATIO = 3
_FEW_ROWS = 10
_LARGEST_SHARE_OF_ONE_RARE = 0.05
_LARGEST_SHARE_OF_ALL_RARE = 0.9


def read_column(table: Any, field: _Field) -> List[Any]:
    """Returns numbers, category indices or datetimes, with None for missing values. Warns once for each kind of violation.

    Raises ValueError for a cell of which the model would take another value than the table means.
    """
    name = field["name"]
    if name not in table:
        raise ValueError(f"The table has no column {name!r}, which the model needs. Add or rename it.")
    if "parts" in field:
        read = _date
    elif field["type"] == "boolean" or "categories" in field:
        read = _category
    else:
        read = _number
    # A truth value in a numeric column is 0 or 1, as in NumPy.
    values = [int(value) if read is _number and isinstance(value, (bool, np.bool_)) else value for value in table[name]]
    values = [value / _time_unit(field) if isinstance(value, datetime.timedelta) else value for value in values]
    # Only text can be in a local notation.
    cells = [None if _is_null(value) else _text(_plain(value, field) if isinstance(value, str) else value) for value in values]
    try:
        known = {cell: (None, None) if cell is None else read(cell, field) for cell in dict.fromkeys(cells)}
        if read is _category:
            _require_rare([cell for cell in cells if known[cell][1]], len(cells), field)
    except (TypeError, ValueError) as error:
        raise ValueError(f"Column {name!r}: {error}. Correct the value, or mark it as missing.") from error
    if read is _number:
        _require_same_unit([known[cell][0] for cell in cells], field)
    violations: Dict[str, List[Any]] = {}
    for cell in cells:
        if violation := known[cell][1]:
            violations.setdefault(violation, []).append(cell)
    for violation, found in violations.items():
        rows = "1 row" if len(found) == 1 else f"{len(found)} rows"
        text = f"{name!r} does not fit the schema in {rows}: the first has {found[0]!r}, {violation}"
        deliver(Notice(diagnostic_of("cells-outside-schema", name, text), UserWarning))
    return [known[cell][0] for cell in cells]


def _time_unit(field: _Field) -> datetime.timedelta:
    """The unit in which a field counts durations."""
    if "unit" not in field:
        raise ValueError(f"Column {field['name']!r} has durations, and the model's schema states no unit for it. Give numbers instead.")
    unit = str(field["unit"]).lower()
    return datetime.timedelta(seconds=next((seconds for names, seconds in _SECONDS.items() if unit in names.split()), 1))


def _number(text: str, field: _Field) -> _Cell:
    if _is_marker(text, field):
        return None, None
    value = float(text.translate(_FULL_WIDTH))
    bounds = field.get("constraints", {})
    if not math.isfinite(value):
        raise ValueError(f"{text!r} is not a finite number")
    if any(value == _parse(_plain(code, field)) or value == _parse(code) for code in field.get("missingValues", [])):
        return None, None
    if _is_in_missing_range(value, field):
        return None, None
    if field["type"] == "integer" and not value.is_integer():
        return value, f"which is not an integer. {_USED}"
    if _is_missing_code(value, bounds):
        raise ValueError(f"{text!r} is far beyond its bounds, like a code for a missing value")
    if value < bounds.get("minimum", -math.inf) or value <= bounds.get("exclusiveMinimum", -math.inf):
        return value, f"beyond its minimum. {_USED}"
    if value > bounds.get("maximum", math.inf) or value >= bounds.get("exclusiveMaximum", math.inf):
        return value, f"beyond its maximum. {_USED}"
    return value, None


def _is_missing_code(value: float, bounds: Dict[str, float]) -> bool:
    """A common code beyond a bound, which has an impossible sign, or more than twice the size of either bound."""
    low, high = _range_of(bounds)
    if low <= value <= high or value not in _CODES:
        return False
    return value < 0 <= low or abs(value) > 2 * max(abs(bound) for bound in (low, high) if math.isfinite(bound))


def _range_of(bounds: Dict[str, float]) -> Tuple[float, float]:
    return bounds.get("minimum", bounds.get("exclusiveMinimum", -math.inf)), bounds.get("maximum", bounds.get("exclusiveMaximum", math.inf))


def _is_in_missing_range(value: float, field: _Field) -> bool:
    return any(low <= value <= high for low, high in map(_range_of, field.get("missingRanges", [])))


def _require_same_unit(numbers: List[Optional[float]], field: _Field) -> None:
    low, high = _range_of(field.get("constraints", {}))
    largest = max(abs(high), abs(low) if math.isfinite(low) else 0)
    far = sum(number is not None and number > _OTHER_UNIT_RATIO * largest for number in numbers)
    if far >= _FEW_ROWS and 2 * far > len(numbers):
        raise ValueError(f"Column {field['name']!r} lies far above its maximum of {high:g} in most rows. Convert it to the model's unit.")
    small = sum(number is not None and 0 < number < low / _SMALLER_UNIT_RATIO for number in numbers)
    if small >= _FEW_ROWS and 2 * small > len(numbers):
        raise ValueError(f"Column {field['name']!r} lies far below its minimum of {low:g} in most rows. Convert it to the model's unit.")


def _require_rare(unknown: List[Any], rows: int, field: _Field) -> None:
    """Only rareAs accepts unknown categories, and only as long as they cannot be another coding of the column."""
    if not unknown:
        return
    commonest, count = collections.Counter(unknown).most_common(1)[0]
    is_frequent = count >= _FEW_ROWS and count > _LARGEST_SHARE_OF_ONE_RARE * rows
    fill_column = len(unknown) >= _FEW_ROWS and len(unknown) > _LARGEST_SHARE_OF_ALL_RARE * rows
    if "rareAs" not in field or is_frequent or fill_column:
        raise ValueError(f"{commonest!r} is not among the model's categories {_listed([own[0] for own in _spellings(field)])}")


def _spellings(field: _Field) -> List[List[str]]:
    return [[name] for name in field["categories"]] if "categories" in field else [field["falseValues"], field["trueValues"]]


def _listed(names: List[str]) -> str:
    return ", ".join(names[:8]) + (", ..." if len(names) > 8 else "")


def _category(text: str, field: _Field) -> _Cell:
    spellings = _spellings(field)
    names = [own[0] for own in spellings]
    if exact := [code for code, own in enumerate(spellings) if text in own]:
        return exact[0], None
    alike = [code for code, name in enumerate(names) if _key(name) == _key(text)]
    is_category_none = text.lower() == "none" and len(alike) == 1 and text not in field.get("missingValues", [])
    if (_is_marker(text, field) and not is_category_none) or _is_in_missing_range(_parse(text), field):
        return None, None
    if len(alike) == 1:
        return alike[0], None
    for code, words in enumerate(_ANSWERS if field["type"] == "boolean" else ()):
        if text.lower() in words and (len(text) > 1 or text.isdigit() or names[code].lower() in words):
            return code, None
    if equal := [code for code, name in enumerate(names) if _parse(name) == _parse(text)]:
        return equal[0], None
    listed = f"but its categories are {_listed(names)}."
    if (rare := field.get("rareAs")) in names:
        return names.index(rare), f"{listed} Such cells count as {rare!r}."
    return None, f"{listed} Such cells count as missing."


def _date(text: str, field: _Field) -> _Cell:
    # Before Python 3.11, fromisoformat takes no nanoseconds.
    iso = re.sub(r"(?<=\.\d{6})\d+", "", text)
    return None if _is_marker(text, field) else datetime.datetime.fromisoformat(iso).replace(tzinfo=None), None


def _is_marker(text: str, field: _Field) -> bool:
    return text.lower() in _MARKERS or text in field.get("missingValues", [])


def _is_null(value: Any) -> bool:
    try:
        return value is None or bool(value != value)
    except TypeError:  # pandas.NA has no truth value.
        return True


def _text(value: Any) -> str:
    # pandas reads a column of integer codes as floats if any is missing.
    is_integer = isinstance(value, (float, np.floating)) and float(value).is_integer()
    return unicodedata.normalize("NFC", str(int(value) if is_integer else value)).strip()


def _plain(text: str, field: _Field) -> str:
    """A number's text without the field's groupChar, and with a decimal point."""
    plain = text.replace(field.get("groupChar", ""), "").replace(field.get("decimalChar", "."), ".")
    return text if math.isnan(_parse(plain)) else plain


def _parse(text: str) -> float:
    try:
        return float(text.translate(_FULL_WIDTH))
    except ValueError:
        return math.nan


def _key(name: str) -> str:
    """Ignores case and word separators. Signs and decimal points count: A- is not A."""
    return _SEPARATORS.sub(" ", re.sub("[\u2212\u2010-\u2014]", "-", name.translate(_FULL_WIDTH))).strip().lower() or name
