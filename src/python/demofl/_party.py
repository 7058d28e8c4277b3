"""One party's trainer process for ``demofl run --trainer``.

Arguments: FILE.py:NAME, and the start file to write or an empty one. The environment gives the rest.
"""

from __future__ import annotations

import json
import logging
import os
import signal
import sys
import threading
import time
from pathlib import Path
from typing import Any

from ._command.program import POLL_SECONDS
from ._hooks import KeepsState, SavesStart, needs_state_file, supports
from ._serving.hosting import Host
from ._serving.job_states import JobStates
from ._serving.resumed_party import ResumedParty
from ._user_code.reporting import explain, forward_warnings
from ._user_code.trainers import trainer_of
from .errors import Error

_EXIT_SECONDS = 8


def _watch_input(lifeline: int, loaded: threading.Event, closed: threading.Event) -> None:
    """The run holds the input open. Neither loading data nor a call that ignores its cancellation may outlive it."""
    os.read(lifeline, 1)
    closed.set()
    time.sleep(_EXIT_SECONDS if loaded.is_set() else 0)
    os._exit(0)


def _keep_state(trainer: Any, path: Path, resume: bool) -> None:
    if supports(trainer, KeepsState):
        trainer.keep_state(str(path), resume)
    if needs_state_file(trainer):
        JobStates.of(trainer).in_folder = ResumedParty(path.with_suffix(""), resume)


def main(spec: str, start: str) -> None:
    index = int(os.environ["DEMOFL_PARTY"])
    count = int(os.environ["DEMOFL_PARTIES"])
    loaded = threading.Event()
    closed = threading.Event()
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    threading.Thread(target=_watch_input, args=(os.dup(0), loaded, closed), daemon=True).start()
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    # The run shows standard output at once, and standard error only after a failure.
    sys.stderr = sys.stdout
    logging.basicConfig(level=logging.WARNING, format="%(levelname)s %(name)s: %(message)s")
    forward_warnings()
    trainer = trainer_of(spec, index, count)
    if start and not supports(trainer, SavesStart):
        raise Error(f"a {type(trainer).__name__} has no save_start(). Set start to a safetensors file.")
    loaded.set()
    with Host(parallel=False, accept_failures=False) as host:
        host.warnings.prints_notes = False  # the run has them from the node
        address = host.offer(trainer, spec, index, count).removeprefix("trainer:")
        if state := os.environ.get("DEMOFL_PARTY_STATE"):
            _keep_state(trainer, Path(state), resume=os.environ.get("DEMOFL_PARTY_RESUMES") == "1")
        if start:
            Path(start).parent.mkdir(parents=True, exist_ok=True)
            trainer.save_start(start)
        os.write(1, f"\ndemofl trainer at {address}\n".encode())
        while not closed.wait(POLL_SECONDS):
            for _, what, error in host.failures[:1]:
                os.write(1, f"\ndemofl trainer failed {json.dumps(f'{what}: {explain(error)}')}\n".encode())
                closed.wait()


if __name__ == "__main__":
    try:
        main(*sys.argv[1:])
    except (Exception, SystemExit) as failure:
        print(explain(failure), file=sys.__stderr__)
        sys.exit(1)
