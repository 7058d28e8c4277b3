"""Answers a node's requests with the marked functions of ``sites.py``."""

from __future__ import annotations

import importlib
import inspect
import os
import traceback
from typing import Any, Callable, Dict, Optional

from ..functions import _mark_of
from .arrays import array_of, in_order
from .sample_checks import SampleChecks
from .tables import frame_of, released_table
from .value_file import Unsendable
from .values import about, python_of, summed_result

Message = Dict[str, Any]
_OWN_FILES = (os.path.dirname(__file__) + os.sep, os.path.dirname(importlib.__file__) + os.sep, "<frozen importlib")


def fault(kind: str, detail: str) -> Message:
    """The detail may have a site's values. The node keeps it at the site."""
    return {"fault": kind, "detail": detail.encode("utf-8", "backslashreplace").decode("utf-8")}


class Runner:
    def __init__(self) -> None:
        self._functions: Dict[str, Callable[..., Any]] = {}
        self._frame: Any = None
        self._path: Optional[str] = None
        self._checks: Optional[SampleChecks] = None

    def answer(self, request: Message) -> Message:
        try:
            return self._load(request) if request["op"] == "load" else self._call(request)
        except BaseException as error:  # also the code's sys.exit()
            return fault("exception", _traceback_of(error))

    def _load(self, request: Message) -> Message:
        self._frame = None if request["table"] is None else frame_of(request["table"])
        self._path = request["path"]
        if request["table"] is not None and python_of(request.get("isSample")):
            self._checks = SampleChecks(request["table"])
        listed = []
        for name, value in list(vars(importlib.import_module("sites")).items()):
            mark = _mark_of(value)
            if mark is not None:
                self._functions[name] = value
                listed.append({"name": name, "kind": mark.kind, "maxRows": array_of(mark.max_rows)})
        return {"functions": listed}

    def _call(self, request: Message) -> Message:
        name = request["function"]
        function = self._functions.get(name)
        mark = _mark_of(function)
        if function is None or mark is None or mark.kind != request["kind"]:
            return fault("unknown-function", f"sites.py has no function {name!r} that is marked @demofl.{request['kind']}.")
        arguments = python_of(request["arguments"])
        data = self._path if self._frame is None else self._frame.copy()
        signature = inspect.signature(function, follow_wrapped=False)
        try:
            signature.bind(data, **arguments)
        except TypeError as error:
            return fault("bad-arguments", f"The arguments do not fit {name}{signature}, whose first parameter is the site's data: {error}.")
        is_summed = mark.kind == "summed"
        result = function(data, **arguments) if self._checks is None else self._checks.run(name, function, arguments, is_summed)
        try:
            reply = {"result": _summed(result, request["layout"]) if is_summed else _released(result)}
        except Unsendable as error:
            return fault("bad-result", str(error))
        return reply if self._checks is None else {**reply, "warnings": self._checks.warnings}


def _summed(result: Any, layout: Optional[Message]) -> Message:
    arrays = summed_result(result)
    if layout is None:
        return arrays
    names = layout if layout.keys() == arrays.keys() else arrays
    return {name: in_order(arrays[name], layout.get(name)) for name in names}


def _released(result: Any) -> Any:
    with about("The released table"):
        return released_table(result)


def _traceback_of(error: BaseException) -> str:
    frames = error.__traceback__
    while frames is not None and frames.tb_frame.f_code.co_filename.startswith(_OWN_FILES):
        frames = frames.tb_next
    return "".join(traceback.format_exception(type(error), error, frames)).rstrip()
