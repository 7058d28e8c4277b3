"""Gives a trial on the sample the state of a fresh process, without the time that a start and the libraries' imports take."""

from __future__ import annotations

import contextlib
import os
import random
import sys
import tempfile
import warnings
from typing import Any, Dict, Iterator, Mapping

import numpy as np


@contextlib.contextmanager
def fresh_state(folder: str, variables: Mapping[str, str]) -> Iterator[None]:
    """Hides the modules in the code's folder, the workspace, temporary files, later environment variables and the generators' states."""
    with contextlib.ExitStack() as restore:
        restore.enter_context(warnings.catch_warnings())

        restore.callback(sys.modules.update, _remove_modules(folder))
        restore.callback(_remove_modules, folder)

        restore.callback(_set_variables, dict(os.environ))
        _set_variables(variables)

        if "DEMOFL_WORKSPACE" in variables:
            os.environ["DEMOFL_WORKSPACE"] = restore.enter_context(tempfile.TemporaryDirectory())

        empty = restore.enter_context(tempfile.TemporaryDirectory())
        restore.callback(setattr, tempfile, "tempdir", tempfile.tempdir)
        tempfile.tempdir = empty

        restore.callback(np.random.set_state, np.random.get_state())
        restore.callback(random.setstate, random.getstate())
        np.random.seed()
        random.seed()
        yield


def _remove_modules(folder: str) -> Dict[str, Any]:
    packages = {os.path.splitext(name)[0] for name in os.listdir(folder)}
    names = [name for name in sys.modules if name.partition(".")[0] in packages]
    own = [name for name in names if _is_in(folder, sys.modules[name])]
    return {name: sys.modules.pop(name) for name in own}


def _is_in(folder: str, module: Any) -> bool:
    """A package without ``__init__.py`` has only a path."""
    paths = [getattr(module, "__file__", None) or "", *getattr(module, "__path__", ())]
    return any(path.startswith(folder + os.sep) for path in paths)


def _set_variables(variables: Mapping[str, str]) -> None:
    os.environ.clear()
    os.environ.update(variables)
