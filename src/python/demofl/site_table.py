"""The table that a node hands over to a job's training code."""

from __future__ import annotations

import os
from pathlib import Path
from typing import Any

from ._site_functions import tables, value_file
from .errors import Error


def table() -> Any:
    """Returns the site's table as a pandas DataFrame, in the training code of a job that sets ``schema``.

    The node has read it through the schema, the owner's mapping and the job's ``where``. Numbers and booleans are float64 with NaN for
    missing values, and categories have the schema's order. The key and free text are withheld.
    """
    path = os.environ.get("DEMOFL_TABLE")
    if path is None:
        raise Error("There is no table here. Call demofl.table() in a job's training code, and set schema in that job.")
    return tables.frame_of(value_file.read(Path(path)))
