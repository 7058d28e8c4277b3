"""The analyst's side of site functions: one job, whose functions a script or a notebook calls as often as it needs."""

from __future__ import annotations

import json
import os
import sys
import weakref
from typing import Any, Callable, Dict, Iterable, List, Mapping, Optional, Sequence, Union

from ._command import settings as _settings
from ._command.drive import Drive
from ._command.history import Watcher
from ._command.program import Event
from ._command.settings import PathLike
from ._local.parties import by_name
from ._serving.hosting import Host, is_table
from ._site_functions import values as _values
from ._site_functions.arrays import array_of
from ._site_functions.tables import kept_table, released_table
from ._site_functions.value_file import Unsendable
from ._warnings import JobWarnings
from .diagnostics import Diagnostic
from .errors import Error


def open(
    parties: Union[Iterable[Any], Mapping[str, Any]], code: PathLike, *, schema: Union[PathLike, Mapping[str, Any], None] = None,
    sample: Any = None, folder: Optional[PathLike] = None, job: Optional[int] = None, progress: bool = True,
    options: Optional[Mapping[str, Any]] = None, fail_on_warning: bool = False, ignore_warnings: Iterable[str] = (), **settings: Any,
) -> Sites:
    """Rehearses site functions on this machine, with a process for each site and the same protocol as a service. Raises :class:`Error`.

    parties
        A list, or a dict by name, of pandas or Polars frames or paths of tables. Without a ``schema``, paths of any files or folders,
        or ``"service:FILE"`` for a database.
    code
        The folder with ``sites.py`` or ``sites.R``.
    schema
        A schema's file, or a dict from :func:`describe`. Each function then gets its site's table as a DataFrame, and otherwise a path.
    sample
        Data like a site's, which stays on this machine. Each function runs on it first, to find the names, shapes and labels of its
        result. By default, rows are drawn from the schema.
    folder
        A folder that keeps the rehearsal, so that it can be resumed. By default nothing is kept.
    job
        The number of a job to resume. While the calls repeat the earlier ones in order, they return the stored results.
    progress
        Print what a long call is waiting for.
    options
        Other options of ``demofl drive``, such as ``{"code_rscript": "/opt/R/bin/Rscript"}``.
    fail_on_warning
        Raise :class:`FailedOnWarning` from each call once the job has warned. It has the call's result.
    ignore_warnings
        The codes of warnings that you expect. They are not issued and fail nothing, but stay in :attr:`Sites.diagnostics`.
    settings
        Job keys, with ``_`` for ``-``, such as ``max_calls``, ``where`` and ``purpose``.
    """
    if parties is None or is_table(parties) or not isinstance(parties, Iterable):
        raise TypeError("The first argument is a list or a dict with each site's data, and the second is the folder of the code.")
    if job is not None and folder is None:
        raise ValueError("job= needs the folder= of the rehearsal to resume")
    kept = None if folder is None else _settings.path_of(folder)
    with _Opening(JobWarnings(fail_on_warning, ignore_warnings), {**settings, "schema": schema}) as opening:
        sites = [f"--party={name}={opening.data(data, name)}" for name, data in by_name(parties).items()]
        resume_with = None if kept is None else f"folder={str(kept)!r}, "
        return opening.start(code, sample, sites, {**(options or {}), "job": job, "folder": kept}, progress, resume_with)


class _Opening:
    """Prepares the command. Its temporary files and the program last as long as the :class:`Sites`, or end with a failure to open."""

    def __init__(self, warnings: JobWarnings, settings: Mapping[str, Any]) -> None:
        self.host = Host(warnings=warnings)
        self._keys = _settings.keys_of(None, settings)
        self._is_open = False

    def __enter__(self) -> _Opening:
        return self

    def __exit__(self, *_: object) -> None:
        if not self._is_open:
            self.host.close()

    def data(self, data: Any, name: str) -> str:
        has_schema = "schema" in self._keys or "project" in self._keys
        if is_table(data) and not _settings.is_path(data) and not has_schema:
            raise TypeError("A DataFrame reaches a site function through a schema. Give schema=, which demofl.describe drafts.")
        return self.host.table(data, name)

    def start(
        self, code: PathLike, sample: Any, target: Sequence[str], options: Mapping[str, Any], progress: bool, resume_with: Optional[str],
    ) -> Sites:
        """``resume_with`` has the arguments that resuming needs besides the job's number. It is None if nothing is kept."""
        if not _settings.is_path(code):
            raise TypeError(f"code takes the folder with sites.py or sites.R, not a {type(code).__name__}")
        self.host.warnings.prints_notes = progress
        exchange = self.host.folder / "exchange"
        exchange.mkdir(mode=0o700)
        keys = _settings.job_arguments(None, {**self._keys, "code": _settings.path_of(code)}, self.host.folder)
        own = {"code-python": os.environ.get("DEMOFL_PYTHON") or sys.executable, **_settings.keys_of(None, options)}
        if sample is not None:
            own["sample"] = self.data(sample, "the sample")
        drive = Drive([*keys, *target, *_settings.flags(own)], exchange, self.host.receive, progress)
        self.host.callback(drive.stop)
        sites = Sites(drive, drive.open(), self.host, self._keys.get("released", ()), resume_with)
        self._is_open = True
        self.host.warnings.check(sites, f"Job {sites.job} is open")
        return sites


class Sites:
    """An open job of site functions, from :func:`open` or :meth:`Service.open`. ``sites.NAME(**arguments)`` calls the function NAME.

    Leaving its ``with`` block closes the job. After an exception, the job stays open and can be resumed.
    """

    job: int
    """The job's number, by which it is resumed."""

    def __init__(self, drive: Drive, opened: Event, host: Host, released: Union[str, Iterable[str]], resume_with: Optional[str]) -> None:
        self.job = opened["job"]
        self._drive = drive
        self._warnings = host.warnings
        self._resume_with = resume_with
        listed = opened.get("functions")
        self._knows_functions = listed is not None
        if listed is None:
            self._kinds = dict.fromkeys([released] if isinstance(released, str) else released, "released")
        else:
            self._kinds = {function["name"]: function["kind"] for function in listed}
        self._free = weakref.finalize(self, host.close)

    @property
    def diagnostics(self) -> List[Diagnostic]:
        """The job's warnings and notes so far, also the ignored ones."""
        return self._warnings.diagnostics

    @property
    def site_versions(self) -> Dict[str, Dict[str, str]]:
        """For each site, the versions of the interpreter and the packages with which it computed the last result, as it states them."""
        return self._drive.versions

    def call(
        self, name: str, arguments: Optional[Mapping[str, Any]] = None, *, by_site: Optional[Mapping[str, Mapping[str, Any]]] = None,
        returns: Any = None, max_rows: Optional[int] = None,
    ) -> Any:
        """Calls a function at every site. Raises :class:`SiteFunctionError` if one cannot answer. Ctrl-C cancels only this call.

        A summed function gives the total, in the form of its own result. A released one gives a DataFrame of all sites' rows, whose first
        column is ``site``. A kept one gives the job's schema with the columns that this job has kept, for the ``schema`` of later jobs.

        arguments
            By name: numbers, texts, None, NumPy arrays, pandas objects, and lists and dicts of these. The server and the sites see them.
        by_site
            For a released function: further arguments for each site, by the site's name.
        returns
            An example of the result, whose values are ignored. The function then need not run on the sample.
        max_rows
            For a released function: the most rows that one site may return in this call.
        """
        if self._drive.has_ended:
            raise Error(f"This connection to job {self.job} has ended. Open a new job, or resume one that is still open with job=.", 2)
        try:
            reply = self._drive.call(name, self._request(name, {} if arguments is None else arguments, by_site, returns, max_rows))
        except Unsendable as error:
            raise Error(str(error), 2) from None
        if isinstance(reply, dict) and list(reply) == [_values.BARE]:
            reply = reply[_values.BARE]
        result = json.loads(reply["schema"]) if self._kinds.get(name) == "kept" else _values.python_of(reply)
        self._warnings.check(result, f"The call of {name} has its result")
        return result

    def close(self) -> None:
        """Ends the job as succeeded. Its results stay on the server, and it takes no further calls."""
        try:
            if not self._drive.has_ended:
                self._drive.close()
        finally:
            self.detach()

    def detach(self) -> None:
        """Disconnects, and leaves the job open until its ``idle-deadline``. Open it again with ``job=``."""
        try:
            self._drive.detach()
        finally:
            self._free()

    def __enter__(self) -> Sites:
        return self

    def __exit__(self, *failure: object) -> None:
        if failure[0] is None:
            self.close()
            return
        stays_open = not self._drive.has_ended and self._resume_with is not None
        self.detach()
        if stays_open:
            Watcher.message(f"Job {self.job} stays open. To resume it with its stored results, add {self._resume_with}job={self.job}.")

    def __getattr__(self, name: str) -> Callable[..., Any]:
        if name.startswith("_"):
            raise AttributeError(name)
        if self._knows_functions and name not in self._kinds:
            known = ", ".join(self._kinds) or "none"
            raise AttributeError(f"The code has no site function {name!r}. Mark it as summed or released. Its site functions are: {known}.")

        def function(*positional: Any, **arguments: Any) -> Any:
            if positional:
                raise TypeError(f"Give the arguments of a site function by name, as in sites.{name}(beta=beta). Each site adds its data.")
            return self.call(name, arguments)

        return function

    def __dir__(self) -> List[str]:
        return [*super().__dir__(), *self._kinds]

    def __repr__(self) -> str:
        return f"<demofl.Sites of job {self.job}{', disconnected' if self._drive.has_ended else ''}>"

    def _request(
        self, name: str, arguments: Mapping[str, Any], by_site: Optional[Mapping[str, Any]], returns: Any, max_rows: Optional[int],
    ) -> Dict[str, Any]:
        request: Dict[str, Any] = {"arguments": _values.arguments_of(arguments), "siteArguments": None, "returns": None, "maxRows": None}
        if by_site is not None:
            request["siteArguments"] = {str(site): _values.arguments_of(own) for site, own in by_site.items()}
        if max_rows is not None:
            request["maxRows"] = array_of(max_rows)
        if returns is not None:
            with _values.about("The example in returns="):
                converters: Dict[str, Callable[[Any], Any]] = {"released": released_table, "kept": kept_table}
                request["returns"] = converters.get(self._kinds.get(name, ""), _values.summed_result)(returns)
        return request
