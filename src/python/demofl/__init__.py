"""Federated learning and analytics with secure aggregation.

    trainers = [PyTorchTrainer(model, dataset, loss) for dataset in datasets]
    result = demofl.run(trainers, rounds=10)

:func:`run` runs a federation on this machine. Across machines, each data owner calls :func:`join`, and an analyst submits jobs through
:func:`connect`. All three start the program ``demofl``, which does the masking and the networking. :func:`simulate` leaves both out.

A *trainer* holds a party's model and data. Adapters: :mod:`demofl.pytorch`, :mod:`demofl.lightning`, :mod:`demofl.scikit`,
:mod:`demofl.arrays`. :func:`serve` offers one to a node that you start yourself. :mod:`demofl.scaling` standardises columns, and a
:class:`Strategy` replaces the server's step. :func:`partition` splits a dataset for an experiment, and :func:`run_alone` is its baseline.

For a method of your own, mark *site functions* with :func:`summed` or :func:`released`, and call them through
:func:`open` or :meth:`Service.open`.
"""

import importlib as _importlib

from . import arrays, client, scaling, trees
from .local import describe, run, simulate
from .baseline import run_alone
from .partitions import partition
from .projects import Project
from .results import Result
from .remote import RemoteJob, Service, connect
from .node import Node, join
from .arguments import category, column, formula, numbers, one_of, plain_name, unchecked
from .functions import kept, released, rng, summed, workspace
from .driver import Sites, open
from .diagnostics import Diagnostic
from .errors import Error, FailedOnWarning, RunWarning, SiteFault, SiteFunctionError
from .scores import Scores
from .site_service import DataService, data_service
from .site_table import table
from .serving import AddressError, Server, serve, start
from .strategy import Round, Strategy
from .trainer import Evaluation, GradientSum, Job, JobRefused, Plan, Trainer, TrainingCancelled, Update

# Without ``open``, which would hide the built-in function.
__all__ = [
    "AddressError", "Diagnostic", "Error", "Evaluation", "FailedOnWarning", "GradientSum", "Job", "JobRefused", "Node", "Plan", "Project",
    "RemoteJob", "Result", "Round", "RunWarning", "Scores", "Server", "Service", "SiteFault", "SiteFunctionError", "Sites", "Strategy",
    "Trainer", "TrainingCancelled", "Update", "category", "column", "connect", "describe", "formula", "join", "kept", "numbers",
    "one_of", "partition", "plain_name", "released", "rng", "run", "run_alone", "scaling", "serve", "simulate", "start", "summed",
    "table", "trees", "unchecked", "workspace", "DataService", "data_service",
]


def __getattr__(name: str):
    """Imports the modules for optional frameworks on first use."""
    if name in ("lightning", "pytorch", "ray", "scikit", "tracking"):
        return _importlib.import_module(f".{name}", __name__)
    raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
