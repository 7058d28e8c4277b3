"""Score rows in XGBoost with a DemoFl tree model.

    booster = xgboost.Booster(model_file="trees/model.json")
    predictions = booster.predict(demofl.trees.dmatrix(booster, pandas.read_csv("new.csv")))

The model knows a category by its position in the schema. pandas' ``astype("category")`` numbers categories differently, which XGBoost
does not notice.
"""

import datetime
import json
from typing import Any, Callable, Dict

import numpy as np

from ._tables.cells import read_column
from ._tables.frames import collected

__all__ = ["dmatrix", "encode"]

# XGBoost rejects these characters in feature names.
_FEATURE_NAME = str.maketrans("[]<", "()(")

_DATE_PARTS: Dict[str, Callable[[datetime.datetime], float]] = {
    "weekday": lambda date: date.weekday(),
    "month": lambda date: date.month - 1,
    "hour": lambda date: date.hour,
    "day": lambda date: (date - datetime.datetime(1970, 1, 1)) / datetime.timedelta(days=1),
}


def dmatrix(booster: Any, table: Any) -> Any:
    """Return :func:`encode` of the rows as an ``xgboost.DMatrix``."""
    import xgboost

    return xgboost.DMatrix(
        encode(booster, table), feature_names=booster.feature_names, feature_types=booster.feature_types, enable_categorical=True)


def encode(booster: Any, table: Any) -> np.ndarray:
    """Return the model's features as a float32 matrix, with NaN for missing values.

    ``table`` is a pandas or Polars frame or a dict of columns, with the schema's names, units and categories. Other columns are ignored.
    Dates are date objects or ISO 8601 text. Raises ValueError for an absent column or an unusable value.

    As in ``demofl model predict``, an unknown category or a code such as -999 is refused. Any other number beyond the schema's bounds is
    used as it is, with a warning.
    """
    task = booster.attr("demofl_table")
    if task is None:
        raise ValueError("The model has no DemoFl schema. Load the model.json or model.ubj of a run.")
    table = collected(table)
    features = {}
    # In a model with origins, a note may precede the JSON.
    stored = json.loads(task[task.index("{"):])
    for field in stored["schema"]["fields"]:
        parts: Dict[str, Any] = {f"{field['name']} {part.capitalize()}": _DATE_PARTS[part] for part in field.get("parts", [])}
        coders = {name.translate(_FEATURE_NAME): coder for name, coder in (parts or {field["name"]: float}).items()}
        if any(name in booster.feature_names for name in coders):
            # A model that does not say otherwise was trained on durations in seconds.
            values = read_column(table, field if "durations" in stored else {**field, "unit": "s"})
            features.update({name: [np.nan if value is None else coder(value) for value in values] for name, coder in coders.items()})
    # XGBoost rejects the infinity that a number beyond float32 would become.
    most = np.finfo(np.float32).max
    # A column that float32 cannot resolve is measured from an origin.
    origins = np.array((booster.attr("demofl_origins") or "0").split(","), dtype=np.float64)
    matrix = np.array([features[name] for name in booster.feature_names], dtype=np.float64).T - origins
    return matrix.clip(-most, most).astype(np.float32)
