"""Answers a node's requests with the marked functions of ``sites.py``."""

from __future__ import annotations

import contextlib
import importlib
import inspect
import os
import traceback
from typing import Any, Callable, Dict, Optional

from .. import functions
from ..functions import _mark_of
from ..site_service import DataService, _offered_service
from .arrays import array_of, in_order
from .chained import ADVICE, ChainedAssignments
from .comparisons import Comparisons
from .declarations import parameters_of
from .fresh import fresh_state
from .seeds import Seeds
from .tables import frame_of, kept_table, released_table
from .value_file import Unsendable
from .values import about, python_of, summed_result

Message = Dict[str, Any]
Functions = Dict[str, Callable[..., Any]]
_OWN_FILES = (os.path.dirname(__file__) + os.sep, os.path.dirname(importlib.__file__) + os.sep, "<frozen importlib")


def fault(kind: str, detail: str) -> Message:
    """The detail may have a site's values. The node keeps it at the site."""
    return {"fault": kind, "detail": detail.encode("utf-8", "backslashreplace").decode("utf-8")}


class Runner:
    def __init__(self) -> None:
        self._folder = os.getcwd()
        self._variables = dict(os.environ)
        self._functions: Functions = {}
        self._frame: Any = None
        self._path: Optional[str] = None
        self._service: Optional[DataService] = _offered_service()
        self._is_sample = False
        self._comparisons: Optional[Comparisons] = None

    def answer(self, request: Message) -> Message:
        functions._site_key = python_of(request["siteKey"])
        try:
            if request["op"] == "load":
                return self._load(request)
            return self._on_sample(request) if self._is_sample else self._call(self._functions, request)
        except BaseException as error:  # also the code's sys.exit()
            return fault("exception", _traceback_of(error))

    def _load(self, request: Message) -> Message:
        self._frame = None if request["table"] is None else frame_of(request["table"])
        self._path = request["path"]
        self._is_sample = bool(python_of(request.get("isSample")))
        if request["table"] is not None and self._is_sample:
            self._comparisons = Comparisons(request["table"])
        marked = _marked_functions()
        descriptions = [_description_of(name, function) for name, function in marked.items()]
        self._functions = marked
        return {"functions": descriptions}

    def _on_sample(self, request: Message) -> Message:
        return self._try(request) if request["op"] == "try" else self._call_watched(request)

    def _call_watched(self, request: Message) -> Message:
        name = request["function"]
        if self._comparisons is None or name not in self._functions:
            return self._call(self._functions, request)
        with self._comparisons.watching(self._functions[name]):
            reply = self._call(self._functions, request)
        return {**reply, "neverEqual": list(self._comparisons.found.values())}

    def _try(self, request: Message) -> Message:
        """Calls the function in a newly loaded copy of the code, and leaves the state of the job's own calls alone."""
        salt = python_of(request["salt"])
        seeds = Seeds(self._folder, salt or 0, request["saltedSeeds"])
        with fresh_state(self._folder, self._variables), contextlib.nullcontext() if salt is None else seeds.watching():
            try:
                loaded = _marked_functions()
            except Exception as error:
                return fault("unknown-function", _traceback_of(error))
            seeds.own.clear()
            reply = self._call(loaded, request)
        return {**reply, "seeds": seeds.found, "ownSeeds": seeds.own}

    def _call(self, loaded: Functions, request: Message) -> Message:
        name = request["function"]
        function = loaded.get(name)
        mark = _mark_of(function)
        if function is None or mark is None or mark.kind != request["kind"]:
            return fault("unknown-function", f"sites.py has no function {name!r} that is marked @demofl.{request['kind']}.")
        arguments = python_of(request["arguments"])
        data = self._data_for(request)
        signature = inspect.signature(function, follow_wrapped=False)
        try:
            signature.bind(data, **arguments)
        except TypeError as error:
            return fault("bad-arguments", f"The arguments do not fit {name}{signature}, whose first parameter is the site's data: {error}.")
        chains = ChainedAssignments(self._folder)
        with chains.watching(self._is_sample):
            result = function(data, **arguments)
        if chains.without_effect:
            return fault("chained-assignment", f"{ADVICE}\nThe chained assignment in {chains.without_effect[0]} has no effect.")
        try:
            reply = {"result": _summed(result, request["layout"]) if mark.kind == "summed" else _table(result, mark.kind)}
        except Unsendable as error:
            return fault("bad-result", str(error))
        if self._is_sample:
            reply["warnings"] = [_warning_of_chain(name, statement) for statement in dict.fromkeys(chains.with_effect)]
        return reply

    def _data_for(self, request: Message) -> Any:
        if request.get("table") is not None:
            return frame_of(request["table"]).copy()
        if self._frame is not None:
            return self._frame.copy()
        return self._service if self._path is None else self._path


def _marked_functions() -> Functions:
    defined = dict(vars(importlib.import_module("sites")))
    return {name: value for name, value in defined.items() if _mark_of(value) is not None}


def _description_of(name: str, function: Callable[..., Any]) -> Message:
    mark = _mark_of(function)
    assert mark is not None
    return {
        "name": name, "kind": mark.kind, "maxRows": array_of(mark.max_rows), "bySite": list(mark.by_site),
        "parameters": parameters_of(function, mark.declared)}


def _warning_of_chain(function: str, statement: str) -> Message:
    finding = f"has a chained assignment in {statement}. At a site with pandas 3, that has no effect and fails the call. {ADVICE}"
    return {"code": "chained-assignment", "subject": f"{function}: {statement}", "text": f"{function} {finding}"}


def _summed(result: Any, layout: Optional[Message]) -> Message:
    arrays = summed_result(result)
    if layout is None:
        return arrays
    names = layout if layout.keys() == arrays.keys() else arrays
    return {name: in_order(arrays[name], layout.get(name)) for name in names}


def _table(result: Any, kind: str) -> Any:
    with about(f"The {kind} table"):
        return kept_table(result) if kind == "kept" else released_table(result)


def _traceback_of(error: BaseException) -> str:
    frames = error.__traceback__
    while frames is not None and frames.tb_frame.f_code.co_filename.startswith(_OWN_FILES):
        frames = frames.tb_next
    return "".join(traceback.format_exception(type(error), error, frames)).rstrip()
