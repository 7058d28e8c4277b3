"""Turns keyword arguments into the program's options. The program alone knows and validates the keys."""

from __future__ import annotations

import datetime
import itertools
import json
import os
import re
from pathlib import Path
from typing import Any, Dict, Iterable, List, Mapping, Union

import numpy as np

from .. import safetensors
from .._hooks import HasJobDefaults, HasStartBuffers, HasStartMetadata, SavesStart, resolve_again, supports
from .._nested import BRANCHES, flatten
from .._serving.held_models import TRAINED
from .._vectors import sha256_of

PathLike = Union[str, "os.PathLike[str]"]
JobLike = Union[PathLike, Mapping[str, Any], None]
START = "start.safetensors"


def path_of(path: PathLike) -> Path:
    return Path(os.path.abspath(os.path.expanduser(path)))


def new_folder(stem: str) -> Path:
    """Creates runs/STEM, or runs/STEM-2 and so on if it exists."""
    parent = path_of("runs")
    parent.mkdir(exist_ok=True)
    numbers = itertools.count(2)
    folder = parent / stem
    while True:
        try:
            folder.mkdir()
            return folder
        except FileExistsError:
            folder = parent / f"{stem}-{next(numbers)}"


def keys_of(job: JobLike, settings: Mapping[str, Any]) -> Dict[str, Any]:
    """The keys that are set, as a job file spells them."""
    given = [*(job.items() if isinstance(job, Mapping) else ()), *settings.items()]
    return {key.rstrip("_").replace("_", "-"): value for key, value in given if value is not None}


def with_defaults(trainer: Any, job: JobLike, keys: Mapping[str, Any]) -> Dict[str, Any]:
    """Adds the trainer's ``job_defaults()``. They would override a job file, which gets them from the start file instead."""
    defaults = trainer.job_defaults() if supports(trainer, HasJobDefaults) and not is_path(job) else {}
    return {**keys_of(None, defaults if takes_start(job, keys) else {}), **keys}


def takes_start(job: Any, keys: Mapping[str, Any]) -> bool:
    """False for a job that names finished models. A job file in another style than a key on each line only gets a needless start file."""
    text = path_of(job).read_bytes() if is_path(job) and path_of(job).is_file() else b""
    file_names_models = re.search(rb"(?m)^models *:(?! *[\"']?none\b)", text) is not None
    return not (keys.get("task") == "evaluate" or "models" in keys or file_names_models)


def job_arguments(job: JobLike, keys: Mapping[str, Any], folder: Path, trainer: Any = None) -> List[str]:
    """Writes a schema or start model that is given as an object to ``folder``. A run that is there keeps its own."""
    keys = dict(keys)
    is_new = not (folder / "journal").exists()
    if isinstance(keys.get("schema"), Mapping):
        schema = keys["schema"]
        keys["schema"] = folder / "job-schema.json"
        if is_new:
            keys["schema"].write_text(_json(schema), encoding="utf-8")
    if not is_path(keys.get("start", "")):
        start = keys["start"]
        keys["start"] = folder / START
        if is_new:
            save_start(start, folder, trainer)
    if hasattr(keys.get("fitted"), "fitted"):
        keys["fitted"] = keys["fitted"].fitted()
    if "models" in keys:
        keys["models"] = _model_files(keys["models"], folder, trainer, is_new)
    file = [] if job is None or isinstance(job, Mapping) else [str(path_of(job))]
    return file + [
        f"--set={key}={_json([_text(item) for item in value]) if _is_list(value) else _text(value)}" for key, value in keys.items()]


def _model_files(models: Any, folder: Path, trainer: Any, is_new: bool) -> List[str]:
    """The items of the key ``models``, from one model, a list, or a dict by name."""
    if not isinstance(models, (Mapping, list, tuple)) or _has_arrays(models):
        models = [models]
    named = models.items() if isinstance(models, Mapping) else [(None, model) for model in models]
    items = []
    for number, (name, model) in enumerate(named, 1):
        if hasattr(model, "fitted"):
            name = name or model.folder.name
            model = model.fitted()
        elif not is_path(model):
            file = f"model-{number}.safetensors"
            if not (isinstance(model, BRANCHES) or supports(model, SavesStart)):
                raise TypeError(f"models= takes safetensors files, results, dicts of arrays or trainers, not a {type(model).__name__}")
            if is_new:
                save_start(model, folder, trainer, file)
            model = folder / file
        items.append(os.fspath(model) if name is None else f"{name}={os.fspath(model)}")
    return items


def _has_arrays(branch: Any) -> bool:
    return any(hasattr(value, "shape") for value in (branch.values() if isinstance(branch, Mapping) else branch))


def save_start(start: Any, folder: Path, trainer: Any = None, file: str = START) -> None:
    """Arrays get the fingerprint of the frozen weights of ``trainer``, so that the parties still compare theirs."""
    resolve_again(start)
    if isinstance(start, BRANCHES):
        arrays = flatten(start)
        metadata = trainer._start_metadata(arrays) if supports(trainer, HasStartMetadata) else {}
        if file == START and TRAINED and sha256_of(arrays) in TRAINED:
            metadata = {**metadata, "trained": "true"}
        buffers = trainer._start_buffers(arrays) if file == START and supports(trainer, HasStartBuffers) else {}
        safetensors.save(str(folder / file), {**arrays, **buffers}, buffers=list(buffers) or None, metadata=metadata)
    elif supports(start, SavesStart):
        start.save_start(str(folder / file))
    else:
        raise TypeError(f"start= takes a safetensors file, a dict of arrays, or a trainer with save_start(), not a {type(start).__name__}")


def flags(options: Mapping[str, Any]) -> List[str]:
    """True is a bare flag, False and None are left out, and a list repeats its option."""
    return [
        f"--{name}" if item is True else f"--{name}={_text(item)}"
        for name, value in keys_of(None, options).items() for item in (value if _is_list(value) else [value]) if item is not False]


def is_path(value: Any) -> bool:
    return isinstance(value, (str, os.PathLike))


def _is_list(value: Any) -> bool:
    return isinstance(value, Iterable) and not isinstance(value, (str, Mapping)) and getattr(value, "ndim", 1) > 0


def _text(value: Any) -> str:
    if isinstance(value, (bool, np.bool_)):
        return "true" if value else "false"
    if isinstance(value, datetime.timedelta):
        return f"{round(value.total_seconds() * 1000)}ms"
    if isinstance(value, Mapping):
        return _json(value)
    if isinstance(value, os.PathLike):
        return os.fspath(value)
    return ",".join(map(_text, value)) if _is_list(value) else str(value)


def _json(value: Any) -> str:
    def plain(item: Any) -> Any:
        if isinstance(item, (np.generic, np.ndarray)):
            return item.tolist()
        if isinstance(item, (Mapping, os.PathLike)):
            return dict(item) if isinstance(item, Mapping) else os.fspath(item)
        raise TypeError(f"a job's settings are sent as JSON, which cannot hold a {type(item).__name__}")

    return json.dumps(value, ensure_ascii=False, allow_nan=False, default=plain)
