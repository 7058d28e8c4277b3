"""The service that all draws of `scripts/differential pairs` share. Each draw has nodes of its own."""

from __future__ import annotations

import contextlib
import datetime
import itertools
import json
from pathlib import Path
from typing import Any, Iterable, List

from harness.command_host import CommandHost
from harness.service import Service, finish
from harness.waiting import wait_for

import demofl

PATIENT = {"heartbeat": "30s", "key-deadline": "10m", "close-deadline": "10m", "election-window": "0ms"}
"""Job keys with which a busy machine loses no leader."""

_OF_THE_SETUP = ["trust-on-first-use"]


class SharedService(Service):
    """Its commands run in the open command host."""

    def __init__(self, host: CommandHost, folder: Path) -> None:
        super().__init__(folder)
        self.host = host
        self._numbers = itertools.count(1)

    def new_names(self, count: int) -> List[str]:
        """In alphabetical order. No earlier draw has used them."""
        number = next(self._numbers)
        return [f"site-{number}-{site}" for site in range(count)]

    def submit(self, stack: contextlib.ExitStack, **keys: Any) -> demofl.RemoteJob:
        """A failed draw's job is stopped with the stack, so that it does not hold up the next draw."""
        job = self.analyst.submit(**keys, **PATIENT)
        stack.push(lambda failure, *_: failure and _stop(job))
        return job

    def join(self, stack: contextlib.ExitStack, name: str, data: Any, **options: Any) -> demofl.Node:
        """A node at the default level, strict, whose owner consents to figures by site."""
        policy = Path(f"{name}.yaml")
        policy.write_text("by-site: true\n")
        node = demofl.join(
            self.address, data, name=name, keys=name, policy=policy, stay=True, train_unasked=True, wait=False,
            ignore_warnings=_OF_THE_SETUP, **options)
        return stack.enter_context(node)

    def approved_project(self, names: List[str], **terms: Any) -> demofl.Project:
        """It is the first request of each of these nodes, which have joined."""
        ends = datetime.date.today() + datetime.timedelta(days=30)
        project = self.analyst.propose(name=f"of-{names[0]}", purpose="A draw", sites=names, min_sites=3, ends=str(ends), **terms)
        self.approve_all(names, 1)
        return project

    def finish_with_owners(self, job: demofl.RemoteJob, names: List[str]) -> demofl.Result:
        """The owners approve whatever the job asks of them."""
        def has_ended() -> bool:
            for keys in (Path(name).absolute() for name in names):
                requests = json.loads(self.run("approve", f"--keys={keys}", "--json"))["requests"]
                for number in (request["number"] for request in requests if request["state"] == "pending"):
                    self.approve(keys, number)
            return job.state not in ("waiting", "running")

        wait_for(has_ended, f"the end of job {job.number}")
        return finish(job)

    def approve_all(self, names: Iterable[str], request: int) -> None:
        """A draw's nodes have their keys in its working directory."""
        for name in names:
            self.approve(Path(name).absolute(), request)


def warnings_in(diagnostics: Iterable[demofl.Diagnostic]) -> List[demofl.Diagnostic]:
    return [found for found in diagnostics if found.severity == "warning" and not found.ignored]


def _stop(job: demofl.RemoteJob) -> None:
    with contextlib.suppress(demofl.Error):  # it has ended
        job.stop()
