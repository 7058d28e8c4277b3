"""Federated learning and analytics with secure aggregation.

    trainers = [PyTorchTrainer(model, dataset, loss) for dataset in datasets]
    result = demofl.run(trainers, rounds=10)

:func:`run` runs a federation on this machine. Across machines, each data owner calls :func:`join`, and an analyst submits jobs through
:func:`connect`. All three start the program ``demofl``, which does the masking and the networking.

A *trainer* holds a party's model and data. Adapters: :mod:`demofl.pytorch`, :mod:`demofl.lightning`, :mod:`demofl.scikit`,
:mod:`demofl.arrays`. :func:`serve` offers one to a node that you start yourself. :mod:`demofl.scaling` standardises columns, and a
:class:`Strategy` replaces the server's step. :func:`partition` splits a dataset for an experiment.

For a method of your own, mark *site functions* with :func:`summed` or :func:`released`, and call them through
:func:`open` or :meth:`Service.open`.
"""

import importlib as _importlib
import typing as _typing

# Each name is imported on first use, so that a process of site functions starts without gRPC.
if _typing.TYPE_CHECKING:
    from . import arrays, client, scaling, trees
    from .local import describe, run
    from .partitions import partition
    from .results import Result
    from .remote import RemoteJob, Service, connect
    from .node import Node, join
    from .functions import released, summed
    from .driver import Sites, open
    from .diagnostics import Diagnostic
    from .errors import Error, FailedOnWarning, RunWarning, SiteFault, SiteFunctionError
    from .scores import Scores
    from .site_table import table
    from .serving import AddressError, Server, serve, start
    from .strategy import Round, Strategy
    from .trainer import Evaluation, GradientSum, Job, JobRefused, Plan, Trainer, TrainingCancelled, Update

# Without ``open``, which would hide the built-in function.
__all__ = [
    "AddressError", "Diagnostic", "Error", "Evaluation", "FailedOnWarning", "GradientSum", "Job", "JobRefused", "Node", "Plan", "RemoteJob",
    "Result", "Round", "RunWarning", "Scores", "Server", "Service", "SiteFault", "SiteFunctionError", "Sites", "Strategy", "Trainer",
    "TrainingCancelled", "Update", "connect", "describe", "join", "partition", "released", "run", "scaling", "serve", "start", "summed",
    "table", "trees",
]

_EXPORTS = {
    "local": ("describe", "run"),
    "partitions": ("partition",),
    "results": ("Result",),
    "remote": ("RemoteJob", "Service", "connect"),
    "node": ("Node", "join"),
    "functions": ("released", "summed"),
    "driver": ("Sites", "open"),
    "diagnostics": ("Diagnostic",),
    "errors": ("Error", "FailedOnWarning", "RunWarning", "SiteFault", "SiteFunctionError"),
    "scores": ("Scores",),
    "site_table": ("table",),
    "serving": ("AddressError", "Server", "serve", "start"),
    "strategy": ("Round", "Strategy"),
    "trainer": ("Evaluation", "GradientSum", "Job", "JobRefused", "Plan", "Trainer", "TrainingCancelled", "Update"),
}
_MODULE_OF = {name: module for module, names in _EXPORTS.items() for name in names}
_MODULES = (*_EXPORTS, "arrays", "client", "flower", "safetensors", "scaling", "trees")
_FRAMEWORK_MODULES = ("lightning", "pytorch", "scikit", "tracking")


def __getattr__(name: str):
    if name in _MODULES or name in _FRAMEWORK_MODULES:
        return _importlib.import_module(f".{name}", __name__)
    if name not in _MODULE_OF:
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    globals()[name] = getattr(_importlib.import_module(f".{_MODULE_OF[name]}", __name__), name)
    return globals()[name]


def __dir__():
    return sorted({*globals(), *_MODULE_OF, *_MODULES})
