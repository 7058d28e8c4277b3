"""Asks a drawn study plan in a rehearsal and on real nodes, whose owners approve it. Both must give the same report."""

from __future__ import annotations

import contextlib
import math
from pathlib import Path
from typing import Any, Dict, Iterator, List, NamedTuple

import numpy as np
from pair_service import PATIENT, SharedService, warnings_in
from studies import KINDS, draw_question
from study_sites import StudySites
from study_tables import draw_study_table

import demofl

_RELATIVE_ERROR = 1e-9
_LARGE_SITE = 100


class Plan(NamedTuple):
    """The seed draws the table and the ``drawn`` questions as `scripts/differential studies` does.

    With ``fewer_sites``, one question leaves out a site if there are more than three. With ``cohort``, the plan has a filter.
    With ``project``, it is asked within one, and with ``settling``, it goes on without its small sites if three large ones remain.
    """

    seed: int
    by_site: bool = False
    cohort: bool = False
    fewer_sites: bool = False
    project: bool = False
    settling: bool = False
    drawn: int = 4

    def __str__(self) -> str:
        return ", ".join(["plan", *(name.replace("_", " ") for name, value in self._asdict().items() if value is True)])


def check(plan: Plan, service: SharedService) -> str:
    sites = StudySites(service.host, draw_study_table(plan.seed), plan.seed, Path("sites").absolute())
    names = service.new_names(len(sites.data))
    settles = plan.settling and len(names) > 3 and sum(len(rows) >= _LARGE_SITE for rows in sites.table.sites) >= 3
    keys = {
        "task": "study", "schema": sites.folder / "schema.json", "sites": names, "questions": _questions_of(plan, sites, names),
        "by_site": plan.by_site, "where": "age >= 45" if plan.cohort else None, "settle_after": "1h" if settles else None}
    rehearsed = demofl.run(dict(zip(names, sites.data)), progress=False, **keys, **PATIENT)
    with contextlib.ExitStack() as stack:
        for name, data in zip(names, sites.data):
            service.join(stack, name, data)
        if plan.project:
            keys["project"] = service.approved_project(names, schema=keys["schema"])
        real = service.finish_with_owners(service.submit(stack, **keys), names)

    faults = list(_differences("", _content_of(rehearsed), _content_of(real)))
    assert not faults, "\n".join(faults[:10])
    if len(real.questions) < len(keys["questions"]):
        return "refused"
    return "warned" if real.warnings else "equal"


def _questions_of(plan: Plan, sites: StudySites, names: List[str]) -> Dict[str, Dict[str, Any]]:
    """The first question is one that always has figures by site."""
    questions: Dict[str, Dict[str, Any]] = {"usual": {"task": "table-one", "columns": "age, exposure"}}
    numbers = np.random.default_rng([plan.seed, 14]).permutation(len(KINDS))
    drawn = (draw_question(sites, plan.seed, number) for number in numbers)
    for question in drawn:
        if not question.only and len(questions) <= plan.drawn:
            questions[f"q{len(questions)}"] = {key: str(value) for key, value in sites.keys_of(question).items()}
    if plan.fewer_sites:
        questions["q1"]["sites"] = names[:max(3, len(names) - 1)]
    return questions


def _content_of(result: demofl.Result) -> Dict[str, Any]:
    """All that the analyst reads, apart from the date."""
    files = sorted(path.name for path in result.folder.glob("result*"))
    stored = warnings_in(demofl.Result(result.folder).diagnostics)
    return {"warnings": sorted(map(str, stored)), "questions": result.json["questions"], "files": files}


def _differences(path: str, rehearsed: Any, real: Any) -> Iterator[str]:
    if isinstance(rehearsed, dict) and isinstance(real, dict):
        for key in {**rehearsed, **real}:
            yield from _differences(f"{path}/{key}", rehearsed.get(key), real.get(key))
    elif isinstance(rehearsed, list) and isinstance(real, list) and len(rehearsed) == len(real):
        for index, items in enumerate(zip(rehearsed, real)):
            yield from _differences(f"{path}/{index}", *items)
    elif not _are_equal(rehearsed, real):
        yield f"{path} is {str(rehearsed)[:400]} in the rehearsal, and {str(real)[:400]} on real nodes"


def _are_equal(rehearsed: Any, real: Any) -> bool:
    if isinstance(rehearsed, float) and isinstance(real, float):
        return math.isclose(rehearsed, real, rel_tol=_RELATIVE_ERROR)
    return rehearsed == real
