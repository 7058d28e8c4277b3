"""A command's warning reaches the caller before the event that the command prints after it."""

import json
import os
import sys

import pytest

from demofl._command import program
from demofl._command.ordered import OrderedProcess

WARNING = {"event": "diagnostic", "code": "total-imprecise", "severity": "warning", "subject": "f", "text": "It is imprecise."}
ANSWER = {"event": "answered"}


class Late(OrderedProcess):
    def _start_reading(self):
        """Both pipes are ready at the first look, as they are on a busy machine."""
        self._child.wait()
        super()._start_reading()


@pytest.mark.skipif(os.name == "nt", reason="Windows cannot wait for two pipes at once.")
def test_a_warning_precedes_the_answer_that_follows_it(monkeypatch):
    script = f"import sys; print({json.dumps(WARNING)!r}, file=sys.stderr, flush=True); print({json.dumps(ANSWER)!r})"
    monkeypatch.setattr(program, "command", lambda: [sys.executable, "-c", script])
    heard = []

    with Late([]) as process:
        for event in process.events(receiver=lambda notice: heard.append("warning")):
            heard.append(event["event"])

    assert heard == ["warning", "answered"]
