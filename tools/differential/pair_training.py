"""Runs a draw of training locally and on the service."""

from __future__ import annotations

import contextlib
import shutil
import sys
import time
from pathlib import Path
from typing import Any, Dict, List

from harness.waiting import JOB_SECONDS
from pair_comparison import PATIENCE, Runs, verdict_of
from pair_data import VALIDATING, Draw
from pair_service import PATIENT, SharedService
from pair_sites import FAIL, HANG, INTERRUPTED_ROUND, WAIT, start, trainer_at, write_site

import demofl

_ENTRY = "import os, pathlib, pair_sites\ntrainer = pair_sites.trainer_at(pathlib.Path(os.environ['DEMOFL_DATA']))\n"
_CODE = ["pair_data.py", "pair_sites.py", "pair_torch.py", "pair_lightning.py"]
_NAMED_RUNTIME = {"runtimes": [f"study.python={sys.executable}", "study.memory=4G", "study.scratch=1G"]}
_TAKING_TURNS = ["pytorch", "made", "lightning", "scikit"]


def check(draw: Draw, service: SharedService) -> str:
    folders = [write_site(Path(f"data-{site}").absolute(), draw, site) for site in draw.sites]
    if draw.code:
        Path("code").mkdir()
        Path("code/trainer.py").write_text(_ENTRY)
        for name in _CODE:
            shutil.copy(Path(__file__).with_name(name), "code")
    local = verdict_of(draw, _locally(draw, folders))
    remote = verdict_of(draw, _on_service(draw, folders, service))
    assert not (local.faults or remote.faults), "\n".join([*local.faults, *remote.faults])
    return "warned" if local.is_warned or remote.is_warned else "equal"


def _training_keys(draw: Draw, is_second: bool = False) -> Dict[str, Any]:
    """The second job of a draw with turns has another rate, and ends before the round in which the first is interrupted."""
    rate = 1.5 if draw.stopping else 0.4
    keys: Dict[str, Any] = {"rounds": 12, "patience": PATIENCE} if draw.stopping else {"rounds": 4}
    if is_second:
        rate = 0.2
        keys = {"rounds": INTERRUPTED_ROUND - 1}
    keys.update({"config": {"rate": rate}} if draw.trainer == "flower" else {"lr": rate})
    if draw.trainer in VALIDATING:
        keys["batch"] = 100
    if draw.sampling:
        keys["fraction"] = 0.5
    return {**keys, "best_by": "loss", "seed": draw.seed, "code": "code" if draw.code else None}


def _evaluation_keys(draw: Draw, trained: demofl.Result) -> Dict[str, Any]:
    model = trained.folder / "best.safetensors" if draw.stopping and not draw.local else trained
    return {
        "task": "evaluate", "models": model, "curves": draw.has_curves, "by_site": draw.by_site,
        "code": "code" if draw.code else None}


def _interrupt(draw: Draw, folders: List[Path], how: str) -> List[Path]:
    """The first site trains in the interrupted round, and must undo that. A sample would not be sure to repeat its round."""
    return _marked([folder / how for folder in folders[0 if draw.sampling else 1:] if draw.resuming])


def _marked(marks: List[Path]) -> List[Path]:
    for mark in marks:
        mark.touch()
    return marks


def _remove(marks: List[Path]) -> None:
    for mark in marks:
        mark.unlink()


def _locally(draw: Draw, folders: List[Path]) -> Runs:
    parties: Dict[str, Any] = {"progress": False, **PATIENT}
    if draw.trainer == "made":
        parties.update(parties=len(folders), trainer=lambda site: trainer_at(folders[site]))
    else:
        parties["parties"] = folders if draw.code else [trainer_at(folder) for folder in folders]
    keys = {**_training_keys(draw), "start": start() if draw.trainer in ("function", "custom") else None, "folder": "local"}
    marks = _interrupt(draw, folders, FAIL)
    if draw.resuming:
        try:
            demofl.run(**parties, **keys)
        except demofl.Error as error:
            assert "interrupted" in str(error), f"the local run fails for another reason: {error}"
        else:
            raise AssertionError("the local run succeeds without the sites that fail")
    _remove(marks)
    runs = Runs("locally", demofl.run(**parties, **keys, resume=draw.resuming))
    if draw.evaluation:
        runs.evaluated = demofl.run(**parties, **_evaluation_keys(draw, runs.trained))
    return runs


def _on_service(draw: Draw, folders: List[Path], service: SharedService) -> Runs:
    names = service.new_names(len(folders))
    place: Dict[str, Any] = {"sites": names, "runtime": "study" if draw.runtime else None}
    marks = _interrupt(draw, folders, HANG)
    waits = _marked([folder / WAIT for folder in folders if draw.turns])
    takes_turns = draw.turns and draw.trainer in _TAKING_TURNS and not draw.code
    with contextlib.ExitStack() as stack:
        if draw.code:
            options = _NAMED_RUNTIME if draw.runtime else {"code_python": sys.executable}
            nodes = [service.join(stack, name, f"code:{folder}", **options) for name, folder in zip(names, folders)]
        else:
            nodes = [service.join(stack, name, trainer_at(folder)) for name, folder in zip(names, folders)]
        if draw.project:
            place["project"] = service.approved_project(names, work="training")
        common = {**place, "start": Path("local/start.safetensors")}
        first = service.submit(stack, **common, **_training_keys(draw))
        service.approve_all(names if draw.code else [], 2 if draw.project else 1)
        if draw.turns:
            _await_round(first, 1)
            second = service.submit(stack, **common, **_training_keys(draw, is_second=True))
            if takes_turns:
                _await_forecast(second)
            _remove(waits)
        if draw.resuming:
            _await_round(first, INTERRUPTED_ROUND - 1)
            first.stop()
            _remove(marks)
            first.resume()
        runs = Runs("on the service", first.wait(progress=False, timeout=JOB_SECONDS))
        if draw.turns:
            runs.second = second.wait(progress=False, timeout=JOB_SECONDS)
            assert service.events(first, "suspended") or not takes_turns, "the jobs take no turns"
        if draw.evaluation:
            keys = _evaluation_keys(draw, runs.trained)
            job = service.submit(stack, **place, **keys)
            if keys["curves"]:
                service.approve_all(names, 2 if draw.code else 1)
            runs.evaluated = job.wait(progress=False, timeout=JOB_SECONDS)
        runs.of_owners = [found for node in nodes for found in node.diagnostics]
    return runs


def _await_round(job: demofl.RemoteJob, number: int) -> None:
    with contextlib.closing(job.events(JOB_SECONDS)) as events:
        next(event for event in events if event["event"] == "round" and event["progress"]["done"] == number)


def _await_forecast(job: demofl.RemoteJob) -> None:
    """Once the server expects the job's turn, the running job yields at its next commit."""
    deadline = time.monotonic() + JOB_SECONDS
    while "its turn comes after the current round" not in (reason := job.info()["waiting"]):
        assert time.monotonic() < deadline, f"the second job gets no turn: {reason}"
