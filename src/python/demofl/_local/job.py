"""Completes a local run's job with the things that only this process has, and passes its models from and to the trainers."""

from __future__ import annotations

from pathlib import Path
from typing import Any, Dict

from .._command import settings
from .._command.settings import JobLike
from .._hooks import HasPartyState, LoadsResult, SavesStart, supports
from .._migration import without_unused_rate
from ..results import Result
from .folder import has_begun
from .host import LocalHost


def complete_job(job: JobLike, given: Dict[str, Any], host: LocalHost, folder: Path, resume: bool) -> Dict[str, Any]:
    """The keys with the first trainer's defaults, a file for a DataFrame, and an address for a strategy. Saves the default start model."""
    trainer = host.first_trainer
    keys = dict(given) if trainer is None else _with_defaults(trainer, job, given, folder)
    if "data" in keys:
        keys["data"] = host.table(keys["data"])
    if not isinstance(keys.get("strategy", ""), str):
        has_stepped = resume and (folder / "report.json").exists() and any(step > 0 for step in Result(folder)._checkpoints())
        keys["strategy"] = host.offer_strategy(keys["strategy"], folder, has_stepped)
    lacks_model = "start" not in keys and keys.get("model", "external") == "external"
    if trainer is not None and lacks_model and settings.takes_start(job, given) and not has_begun(folder):
        _save_default_start(trainer, job, folder)
    return keys


def track_models(host: LocalHost, start: Any, folder: Path) -> None:
    """Tells the host where the run's committed models are, and which trainer has written its start."""
    host.held.checkpoints = lambda: Result(folder)._checkpoints()
    writer = host.first_trainer if start is None else start
    start_file = folder / settings.START
    if supports(writer, SavesStart) and start_file.exists() and not has_begun(folder):
        host.held.recognise(writer, start_file, is_meant=start is not None)


def load_final_model(host: LocalHost, result: Result) -> None:
    """Reads the model only if a trainer takes it, or has a state that belongs to it."""
    is_needed = any(supports(trainer, LoadsResult) or supports(trainer, HasPartyState) for trainer in host.trainers)
    if is_needed and result.model is not None:
        host.load_result(result.model)


def _with_defaults(trainer: Any, job: JobLike, keys: Dict[str, Any], folder: Path) -> Dict[str, Any]:
    complete = settings.with_defaults(trainer, job, keys)
    if "lr" in complete and "lr" not in keys and (folder / "report.json").exists():
        return without_unused_rate(complete, Result(folder).report)
    return complete


def _save_default_start(trainer: Any, job: JobLike, folder: Path) -> None:
    """The program takes this file unless the job names a start or a built-in model."""
    if supports(trainer, SavesStart):
        settings.save_start(trainer, folder)
    elif not settings.is_path(job):
        raise ValueError(f"a {type(trainer).__name__} has no save_start(); pass the initial model as start={{name: array}}")
