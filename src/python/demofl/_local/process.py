"""Runs the command ``demofl run``, which starts the server and the nodes, and follows it to its end."""

from __future__ import annotations

import re
from pathlib import Path
from typing import List, Mapping

from .._command.history import Watcher
from .._command.program import Process
from .._warnings import Notice
from ..errors import Error
from ..results import Result
from .host import LocalHost

# No filter of warnings makes these findings end a run.
_NEVER_RAISED = ("answer-failed", "update-not-finite", "metrics-missing", "metrics-unlisted", "job-path-ambiguous", "job-input-changed")
_DEFAULT_NAME = re.compile(r"(?<!\S)node-\d+(?![\w/.-])")


def run_program(
    arguments: List[str], host: LocalHost, watcher: Watcher, folder: Path, accept_failures: bool, labels: Mapping[str, str],
) -> Result:
    """Raises :class:`Error` if the program, a trainer or the strategy fails. ``labels`` replace parties' names in the program's reason."""
    def receive(notice: Notice) -> None:
        host.receive(notice._replace(may_raise=notice.diagnostic.code not in _NEVER_RAISED))

    with Process(arguments, watcher.message) as process:
        has_finished = False
        for event in process.events(host.check, receive):
            watcher.event(event)
            if event.get("event") == "dropped" and event.get("cause") == "notFinite" and not accept_failures:
                raise Error(f"{event['name']} failed in round {event.get('jobRound', event['round'])}: {event['reason']}.")
            has_finished |= event.get("event") == "finished"
        host.check()
        # The report adds the last refusal to the server's reason.
        reason = Result(folder).report["reason"] if has_finished and (folder / "report.json").exists() else ""
        reason = _DEFAULT_NAME.sub(lambda name: labels.get(name[0], name[0]), reason)
        # The server never learns why an owner's answer failed.
        causes = [found.text for found in host.warnings.diagnostics if found.code == "answer-failed"]
        process.check(reason, causes[-1] if causes else "")
    return Result(folder)
