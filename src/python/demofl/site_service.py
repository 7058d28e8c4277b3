"""The data service that a node offers to a job's code."""

from __future__ import annotations

import dataclasses
import os
from typing import Optional

from .errors import Error


@dataclasses.dataclass(frozen=True)
class DataService:
    """The details of a connection to the site's database, for the code's own driver. Those that the owner has not set are None."""

    host: str
    port: int
    database: Optional[str]
    user: Optional[str]
    password: Optional[str] = dataclasses.field(repr=False)
    ca_file: Optional[str]
    """The certificates by which TLS verifies ``host``."""


def data_service() -> DataService:
    """Returns the site's data service in a job's training code. A site function gets it as its first argument."""
    service = _offered_service()
    if service is None:
        raise Error("There is no data service here. Call demofl.data_service() in a job's code, on a dataset given as service:FILE.")
    return service


def _offered_service() -> Optional[DataService]:
    variables = os.environ
    if "DEMOFL_DATA_HOST" not in variables:
        return None
    return DataService(
        variables["DEMOFL_DATA_HOST"], int(variables["DEMOFL_DATA_PORT"]), variables.get("DEMOFL_DATA_DATABASE"),
        variables.get("DEMOFL_DATA_USER"), variables.get("DEMOFL_DATA_PASSWORD"), variables.get("DEMOFL_DATA_CA_FILE"))
