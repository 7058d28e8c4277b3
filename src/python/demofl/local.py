"""A whole federation on this machine."""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import json
import numbers
import os
from concurrent.futures import Executor
from typing import Any, Callable, Dict, Iterable, List, Mapping, Optional, Sequence, Tuple, Union

from ._command.history import Callback, Listener
from ._command.program import FOLLOW, ask
from ._command.settings import JobLike, PathLike, flags, is_path, job_arguments, keys_of, takes_start
from ._local.experiment import Evaluator, Experiment
from ._local.folder import has_begun, run_folder
from ._local.host import LocalHost
from ._local.job import complete_job, load_final_model, track_models
from ._local.parties import by_name, parties_of
from ._local.process import run_program
from ._local.simulated import warn_if_forking
from ._local.simulation_host import SimulationHost
from ._records import diagnostic_of
from ._serving.hosting import Host, is_table
from ._warnings import JobWarnings, Notice, sent_to
from .results import Result
from .strategy import Strategy


def run(
    parties: Union[Iterable[Any], Mapping[str, Any], int, None] = None, job: JobLike = None, *, folder: Optional[PathLike] = None,
    resume: bool = False, progress: bool = True, callbacks: Sequence[Callback] = (), on_event: Optional[Listener] = None,
    parallel: bool = False, accept_failures: bool = False, options: Optional[Mapping[str, Any]] = None, verbose: bool = False,
    evaluate: Union[Evaluator, bool, None] = None, strategy: Union[Strategy, str, None] = None,
    trainer: Optional[Callable[[int], Any]] = None, executor: Optional[Executor] = None, spares: int = 0,
    fail_on_warning: bool = False, ignore_warnings: Iterable[str] = (), **settings: Any,
) -> Result:
    """Runs a job with a server and a node for each party, and the same protocol as across machines. Raises :class:`Error`.

    parties
        A list, or a dict by name, of trainers, pandas or Polars frames, or paths of tables. With a number or None, the job's
        ``data`` is split, unless there is a ``trainer``. The nodes of trainers share a few processes, which ``processes`` sets.
    job
        A job file, or a dict of job keys.
    folder
        The run folder; by default a new one under ``runs``.
    resume
        Continue the run in ``folder`` after its last committed round. The trainers get back their ``party_state()``. Flower client
        objects and a strategy get back the numbers, arrays and PyTorch objects among their attributes that rounds have changed. All of
        these are stored with pickle, so resume only a folder that you trust.
    progress
        Print a progress bar and the metrics of each round, numbered as in :attr:`Result.history`.
    callbacks
        Functions ``callback(round, metrics)``, which get each value of :attr:`Result.history` as soon as it is known. One with a
        parameter ``model`` is called once after each training round instead, with the global model's arrays and its metrics so far.
        The parties validate a model one round later, so those figures reach only callbacks without ``model``.
    on_event
        A function that gets each event of ``demofl run --json`` as a dict.
    parallel
        Call the trainers concurrently, in threads. By default they take turns, and may share one model.
    accept_failures
        A trainer's exception only drops its party from that round, as across machines. By default it ends the run.
    options
        Other options of ``demofl run``, such as ``{"http_port": 8080}``.
    verbose
        Also print the protocol's events: terms, leaders, and each round's parties, time and bytes.
    evaluate
        A function ``evaluate(model)`` that gets the global model's arrays after each training round, and returns a dict of numbers for
        the history. It replaces the server's evaluation. True or False is the job key. Its names must differ from those that the
        parties report, such as ``train_loss``. The server never sees these numbers, so ``best_by`` cannot name one of them, and early
        stopping is refused unless ``best_by`` names a metric of the parties.
    strategy
        A :class:`Strategy`, which computes each next model in this process; or the address of one.
    trainer
        A function ``trainer(index)`` that makes a party's trainer, for a number of ``parties``; the index counts from 0. It is called
        whenever that party trains or evaluates. Only the trainer's ``party_state()`` outlives the call, in the run's folder.
        A later run with the same function continues from those states if it evaluates the final model or starts from it.
    executor
        A ``concurrent.futures.Executor`` on which the trainers work, such as :class:`demofl.ray.RayExecutor` or Dask's
        ``client.get_executor(pure=False)``. Its workers get a pickled trainer, or the function ``trainer``, and see the party's data
        and unmasked update.
    spares
        The number of nodes without data, which only lead. They take the names of the job's ``candidates`` that are not parties.
    fail_on_warning
        Raise :class:`FailedOnWarning` at the end if the run has warned. It has the result, and the trainers hold the final model.
    ignore_warnings
        The codes of warnings that you expect. They are not issued and fail nothing, but stay in :attr:`Result.diagnostics`.
    settings
        Job keys, with ``_`` for ``-``, and ``lambda_``. They override ``job``. ``schema`` may be a dict, ``data`` a DataFrame,
        ``start`` a dict of arrays, also a nested one, and ``fitted`` a :class:`Result`. By default, the first trainer's
        ``save_start(path)`` writes the start model. With ``task="evaluate"``, ``models`` is a file, a :class:`Result`, a flat dict of
        arrays or a trainer; or a list or a dict by name of several.

    With an explicit ``seed`` and no ``epsilon``, trainers that take turns get seeded global generators, so the run can be repeated.
    The generators are restored after each call. Callbacks wait meanwhile, and the threads of one executor's worker take turns.
    Persistent ``DataLoader`` workers are seeded only once, and after three aborts in a row a round draws other parties.

    With ``trainer=``, party 0's trainer supplies the start model and receives the final one. The run fails if a party's validation
    examples differ between calls, and warns if only its training examples do. It compares tensors, a ``Subset`` and scikit-learn rows, and
    no other data. Concurrent trainers may share a PyTorch module, but nothing else that training changes. After an abort or a resume, a
    party may train twice with the same ``plan.index``, and a class with ``party_state()`` must then return to its earlier state.

    With ``executor=``, a party's state returns with each result, so any worker can take its next round. If a trainer in a list has no
    ``party_state()`` of its own class, all its attributes return as copies. Your PyTorch modules among them are updated at the end, but not
    those in a function's closure. A ``PyTorchTrainer``'s data does not return, so without a ``seed`` a ``DataLoader`` with its own
    generator has the same order in every round, which gives a warning.

    Trainers and callbacks that are context managers are entered for the run. A trainer's ``load_result(parameters)`` gets the final model.
    After Ctrl-C or a failure, PyTorch and scikit-learn trainers hold the last committed model, or the start model.
    A second run continues from there, and warns unless you pass that trainer as ``start=``.
    With trainers, the job defaults to ``model: external``, ``evaluate: false`` and ``upload-deadline: 24h``.
    """
    return _play(
        LocalHost, parties, job, {**settings, "evaluate": evaluate, "strategy": strategy}, folder=folder, resume=resume, progress=progress,
        callbacks=callbacks, on_event=on_event, parallel=parallel, accept_failures=accept_failures, verbose=verbose, trainer=trainer,
        executor=executor, options={"spares": spares or None, **(options or {})}, issued=JobWarnings(fail_on_warning, ignore_warnings))


def simulate(
    parties: Union[Iterable[Any], Mapping[str, Any], int, None] = None, job: JobLike = None, *, folder: Optional[PathLike] = None,
    resume: bool = False, progress: bool = True, callbacks: Sequence[Callback] = (), on_event: Optional[Listener] = None,
    parallel: bool = False, accept_failures: bool = False, options: Optional[Mapping[str, Any]] = None, verbose: bool = False,
    evaluate: Union[Evaluator, bool, None] = None, strategy: Union[Strategy, str, None] = None,
    trainer: Optional[Callable[[int], Any]] = None, executor: Optional[Executor] = None, dropout: float = 0.0, together: bool = True,
    fail_on_warning: bool = False, ignore_warnings: Iterable[str] = (), **settings: Any,
) -> Result:
    """Computes the models of :func:`run` quickly, without a server, nodes or masks. Raises :class:`Error`.

    It protects nothing, so use it for experiments on data that you hold yourself. It takes jobs of training and trees, and the arguments
    of :func:`run` apart from ``spares``. ``options`` are those of ``demofl simulate``. A job key that only the protocol reads, such as a
    deadline, is refused. A party's trainer or table is first checked against the job when a round selects it.

    dropout
        The probability that a selected party misses a training round. The job's ``seed`` decides which ones do. A round that is left
        with fewer than ``k_min`` parties is repeated.
    together
        Let ``PyTorchTrainer`` parties that share a module take their steps as one vectorised pass, unless there is ``parallel`` or an
        ``executor``. A note says why if they cannot. The models then differ from those of :func:`run` by rounding.

    The result has each party's figures in :attr:`Result.party_history`. The bytes in its report are those that a server would have carried.
    """
    return _play(
        functools.partial(SimulationHost, together=together), parties, job, {**settings, "evaluate": evaluate, "strategy": strategy},
        folder=folder, resume=resume, progress=progress, callbacks=callbacks, on_event=on_event, parallel=parallel,
        accept_failures=accept_failures, verbose=verbose, trainer=trainer, executor=executor,
        options={"dropout": dropout or None, **(options or {})}, issued=JobWarnings(fail_on_warning, ignore_warnings))


def _play(
    make_host: Callable[..., LocalHost], parties: Any, job: JobLike, settings: Mapping[str, Any], *, folder: Optional[PathLike],
    resume: bool, progress: bool, callbacks: Sequence[Callback], on_event: Optional[Listener], parallel: bool, accept_failures: bool,
    verbose: bool, trainer: Optional[Callable[[int], Any]], executor: Optional[Executor], options: Mapping[str, Any], issued: JobWarnings,
) -> Result:
    """A run or a simulation, as the host decides."""
    issued.prints_notes = progress or verbose
    if resume and folder is None:
        raise ValueError("resume=True needs the folder= of the run to continue")
    keys = keys_of(job, settings)
    evaluator = keys["evaluate"] if callable(keys.get("evaluate")) else None
    if evaluator is not None:
        keys["evaluate"] = False
    if isinstance(parties, numbers.Integral):
        keys["parties"] = parties
        parties = None
    with sent_to(issued.add):
        all_parties = parties_of(parties, keys, trainer, executor)

    with run_folder(folder) as path:
        host = make_host(parallel=parallel, accept_failures=accept_failures, executor=executor, warnings=issued)
        # The host closes first, so no node calls a trainer any more when `afterwards` closes.
        with sent_to(issued.add), contextlib.ExitStack() as afterwards, host:
            warn_if_forking(executor)
            experiment = Experiment(progress, verbose, callbacks, on_event, evaluator, path, host.turn)
            afterwards.enter_context(experiment.entered())

            # Make the parties' trainers and tables available to their nodes.
            party_options = all_parties.offer(host, path)
            # The program refuses to resume an empty folder, or to overwrite a run. The states in such a folder must stay as they are.
            folder_fits = bool(resume) == has_begun(path)
            is_evaluation = not takes_start(job, keys)
            if folder_fits and not is_evaluation:
                all_parties.keep_states(path, resume, afterwards)
            all_parties.tell_keys(keys, afterwards)

            # Turn the job into a command line, and its objects into files in the folder.
            keys = complete_job(job, keys, host, path, resume)
            experiment.keys = {} if is_path(job) else keys
            if resume:
                experiment.catch_up()
            run_options = flags({**experiment.options(options), "folder": path, "resume": bool(resume)})
            job_options = job_arguments(job, keys, path, host.first_trainer)
            command = [host.command, *job_options, *party_options, *host.options, *run_options, *FOLLOW]

            # The program runs the server and the nodes, which call the trainers in the host's threads.
            track_models(host, keys.get("start"), path)
            result = run_program(command, host, experiment, path, accept_failures, all_parties.labels())

            experiment.check_selection(result.report.get("job", {}), "best-by" in keys)
            all_parties.finish(result)
            load_final_model(host, result)
        result._take(issued, is_local=True)
        issued.check(result, f"The run has finished in {path}")
    return result


def describe(
    tables: Any, target: Optional[str] = None, person: Optional[str] = None, *, fail_on_warning: bool = False,
    ignore_warnings: Iterable[str] = (),
) -> Dict[str, Any]:
    """Drafts a ``schema`` for a table, or a list or dict of tables, as ``demofl data describe`` does.

    ``target`` is the column to predict; by default the last. Values count as written. An ambiguous column gets a ``question``, and
    gives a warning here and in every result until you answer and remove it. ``person`` is the column that identifies a person, or
    ``"none"``. It is recorded for a table that is a file. ``fail_on_warning`` and ``ignore_warnings`` are as for :func:`run`.
    """
    issued = JobWarnings(fail_on_warning, ignore_warnings)
    with Host(warnings=issued) as host:
        out = host.folder / "schema.json"
        specs = [(name, host.table(table, name)) for name, table in _labelled(tables)]

        def draft(first_options: Dict[str, Any]) -> Dict[str, Any]:
            for index, (name, spec) in enumerate(specs):
                options = first_options if index == 0 else {"with": out}
                with sent_to(lambda notice: host.receive(_of_table(name, spec, notice))):
                    ask("data", "describe", spec, f"--out={out}", *flags({**options, "person": person}))
            return json.loads(out.read_text(encoding="utf-8"))

        schema = draft({"target": target})
        # A later table may have added all categories that were rare in an earlier one.
        if len(specs) > 1 and any(field.get("rareAs") == "(other)" for field in schema["fields"]):
            schema = draft({"with": out, "reset_other": True})
    for field in schema["fields"]:
        if "question" in field:
            text = f"Column {field['name']!r} has an open question in the schema: {field['question']}"
            issued.add(Notice(diagnostic_of("schema-question-open", field["name"], text), UserWarning))
    issued.check(schema, "The schema is drafted")
    return schema


def _labelled(tables: Any) -> List[Tuple[str, Any]]:
    """Each table, after the words by which a warning calls it."""
    if is_table(tables):
        return [(os.fspath(tables) if is_path(tables) else "the DataFrame", tables)]
    named = by_name(tables)
    if isinstance(tables, Mapping):
        return list(named.items())
    return [(os.fspath(table) if is_path(table) else f"DataFrame {number}", table) for number, table in enumerate(named.values(), 1)]


def _of_table(name: str, spec: str, notice: Notice) -> Notice:
    """Puts the table's name first, in place of the path with which the program begins some findings."""
    found = notice.diagnostic
    path = spec if os.path.exists(spec) else spec.partition(",")[0]
    subject = name if found.subject in ("", path) else f"{name}: {found.subject.removeprefix(path + ': ')}"
    text = f"{name}: {found.text.removeprefix(path + ': ')}"
    return notice._replace(diagnostic=dataclasses.replace(found, subject=subject, text=text))
