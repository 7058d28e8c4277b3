"""A training script in a child process, as a trainer."""

from __future__ import annotations

import contextlib
import dataclasses
import multiprocessing
import os
import pickle
import select
import socket
import subprocess
import sys
import threading
from typing import Any, Callable, FrozenSet, Mapping, Optional, Sequence, Union

from ._hooks import Lifetime
from ._warnings import Notices, deliver
from .trainer import Evaluation, Job, Parameters, Plan, Shape, Update

CANCEL, FINISH, RESTART = "cancel", "finish", "restart"
_SOCKET_VARIABLE = "DEMOFL_SCRIPT_SOCKET"
_POLL_SECONDS = 0.1
_GRACE_SECONDS = 5


class ScriptError(RuntimeError):
    """A training script ended early or failed. Its traceback is on standard error."""


class Channel:
    """Pickled messages over a socket pair. It has no address, so only the script and its parent can use it."""

    def __init__(self, end: socket.socket) -> None:
        end.setblocking(True)  # regardless of socket.setdefaulttimeout()
        self._socket, self._reader = end, end.makefile("rb", buffering=1)  # no read-ahead, which poll() would miss
        self.notices = Notices()
        """The script's warnings, which travel with its next reply."""

    @staticmethod
    def inherited() -> Channel:
        """The script's end. It can be taken once."""
        handle = os.environ.pop(_SOCKET_VARIABLE, None)
        if handle is None and multiprocessing.current_process().name != "MainProcess":
            raise RuntimeError(
                "a worker process, such as a DataLoader's, has imported this script and reached rounds(); "
                'put the loop over rounds() under if __name__ == "__main__":')
        if handle is None:
            raise RuntimeError(
                "this script is not part of a federation; call rounds() once, and start the script by passing "
                f"demofl.client.Script({sys.argv[0]!r}) to demofl.run() or demofl.join()")
        if sys.platform == "win32":
            return Channel(socket.fromshare(sys.stdin.buffer.read()))
        os.set_inheritable(int(handle), False)
        return Channel(socket.socket(fileno=int(handle)))

    def send(self, message: Any) -> None:
        """Does nothing once the other side has left; the next :meth:`receive` reports that."""
        with contextlib.suppress(ConnectionError), self._socket.makefile("wb") as writer:
            pickle.dump(message, writer, protocol=5)  # streams arrays without copying them

    def reply(self, answer: Any) -> None:
        """Sends the script's answer to a request."""
        self.send((answer, self.notices))
        self.notices.clear()

    def receive(self) -> Any:
        """The next message, or None once the other side has left."""
        try:
            return pickle.load(self._reader)
        except (EOFError, ConnectionError, pickle.UnpicklingError):
            return None

    def poll(self, seconds: float = 0) -> bool:
        """Whether a message, or the end of the stream, arrives in time."""
        return bool(select.select([self._socket], [], [], seconds)[0])

    def shutdown(self) -> None:
        """Ends the stream for both sides, even if forked workers hold copies of the socket."""
        with contextlib.suppress(OSError):
            self._socket.shutdown(socket.SHUT_RDWR)

    def close(self) -> None:
        self.shutdown()
        self._reader.close()
        self._socket.close()


class Script:
    """A trainer that runs ``python path arguments...``, a script that loops over :func:`rounds`.

    ``env`` adds environment variables, such as ``CUDA_VISIBLE_DEVICES``. As a context manager it starts the script and waits until it
    reaches its loop. On exit it ends the loop and waits for the rest of the script; after an exception it terminates the script.
    ``demofl.run`` and ``demofl.join`` enter and exit it themselves.

    On a node that stays, the script is started again for each further job, so that its optimiser and other variables start afresh.
    """

    _state_lifetime = Lifetime.PROCESS

    def __init__(self, path: Union[str, os.PathLike], *arguments: object, env: Optional[Mapping[str, str]] = None) -> None:
        if not os.path.isfile(path):
            raise FileNotFoundError(f"there is no script '{path}'; give its path, then each of its arguments separately")
        self._name = os.fspath(path)
        self._arguments = [os.path.abspath(path), *map(str, arguments)]
        self._env = dict(env or {})
        self._turn = threading.Lock()
        self._running = self._failed = False
        self.evaluates = False
        self._ignored: FrozenSet[str] = frozenset()
        self._job: Optional[Job] = None
        self._next_state: Optional[bytes] = None  # for the process of the next job, until its first round starts that
        self._has_worked = False

    def __enter__(self) -> Script:
        if self._running:
            raise ValueError(f"{self._name} is already running; make one Script for each party")
        self._start()
        try:
            self.evaluates, self._ignored = self._reply("before it reached demofl.client.rounds()")
        except BaseException:
            self._stop(patiently=False)
            raise
        return self

    def __exit__(self, kind: Optional[type], *_: object) -> None:
        code = self._stop(patiently=kind is None)
        if code != 0 and kind is None and not self._failed:
            raise ScriptError(f"{self._name} exited with code {code} after its last round; see its output")

    def describe(self, job: Job) -> Mapping[str, Shape]:
        """The shapes of the script's model."""
        self._job = job
        return self._call("describe", job)

    def train(self, parameters: Parameters, plan: Plan) -> Update:
        """Runs the body of the script's loop once."""
        return self._round("train", parameters, plan)

    def evaluate(self, parameters: Parameters, plan: Plan) -> Evaluation:
        """Calls the script's ``evaluate`` function."""
        return self._round("evaluate", parameters, plan)

    def save_start(self, path: str) -> None:
        """Writes the script's model as a job's ``start:`` file."""
        self._call("save_start", os.path.abspath(path))

    def keep_state(self, path: Optional[str], resume: bool) -> None:
        """Keeps the local tensors and integer buffers of the script's module in a file, unless it has a ``local_path``."""
        if path is not None:  # the script ends with its run
            self._call("keep_state", os.path.abspath(path), resume)

    def load_result(self, parameters: Parameters) -> None:
        """Loads the final model into the script's, unless the script has failed in a round."""
        if not self._failed:
            self._call("load_result", parameters)

    def _ignored_warnings(self) -> FrozenSet[str]:
        return self._ignored

    def _job_state(self) -> Optional[bytes]:
        """Pickled, because this process may lack PyTorch."""
        return None if self._failed else self._next_state or self._call("export_state")

    def _load_job_state(self, state: bytes) -> None:
        """Leaves the restart to the first round, because loading the data may take longer than a node waits for ``describe``."""
        if self._has_worked:
            self._next_state = state
        else:
            self._call("adopt_state", state)

    def _restart(self, state: bytes) -> None:
        self._channel.send((RESTART, ()))
        with contextlib.suppress(subprocess.TimeoutExpired):
            self._process.wait(_GRACE_SECONDS)
        self._stop(patiently=False)
        self.__enter__()
        self._call("adopt_state", state)
        self._call("describe", self._job)

    def _start(self) -> None:
        ours, theirs = socket.socketpair()
        with theirs:
            environment = {**os.environ, **self._env, _SOCKET_VARIABLE: str(theirs.fileno())}
            if sys.platform == "win32":
                self._process = _start_on_windows(self._arguments, environment, theirs)
            else:
                # In a session of its own, so that Ctrl-C reaches only the parent, which stops everything in order.
                self._process = subprocess.Popen(
                    [sys.executable, *self._arguments], env=environment, stdin=subprocess.DEVNULL, pass_fds=[theirs.fileno()],
                    start_new_session=True)
        self._channel, self._running, self._failed = Channel(ours), True, False
        self._next_state = None
        self._has_worked = False

    def _stop(self, patiently: bool) -> int:
        try:
            if patiently:
                self._channel.send((FINISH, ()))
                self._process.wait()
        finally:
            self._process.terminate()
            try:
                self._process.wait(_GRACE_SECONDS)
            except subprocess.TimeoutExpired:
                self._process.kill()
            self._channel.shutdown()
            with self._turn:
                self._channel.close()
                self._running = False
        return self._process.wait()

    def _round(self, method: str, parameters: Parameters, plan: Plan) -> Any:
        if self._next_state is not None and self._running:
            state = self._next_state
            try:
                self._restart(state)
            except BaseException:
                self._next_state = state  # the next round must not train in a process that has refused the job
                raise
        self._has_worked = True
        try:
            return self._call(method, parameters, dataclasses.replace(plan, cancelled=_never), cancelled=plan.cancelled)
        finally:
            plan.check()  # a cancelled round may end without a report

    def _call(self, method: str, *arguments: Any, cancelled: Optional[Callable[[], bool]] = None) -> Any:
        with self._turn:
            if not self._running:
                raise ScriptError(f"{self._name} is not running; use the Script in a with block")
            self._channel.send((method, arguments))
            return self._reply("before the job ended", cancelled)

    def _reply(self, when: str, cancelled: Optional[Callable[[], bool]] = None) -> Any:
        while not self._channel.poll(_POLL_SECONDS):
            if self._process.poll() is not None:
                self._channel.shutdown()
            elif cancelled is not None and cancelled():
                self._channel.send((CANCEL, ()))
                cancelled = None
        message = self._channel.receive()
        if message is None:
            self._failed = True
            try:
                ending = f"exited with code {self._process.wait(_GRACE_SECONDS)}"
            except subprocess.TimeoutExpired:
                ending = "left its loop"
            raise ScriptError(f"{self._name} {ending} {when}; see its output")
        reply, notices = message
        for notice in notices:
            deliver(notice.ignoring(self._ignored))
        if isinstance(reply, Exception):
            raise reply
        return reply


def _start_on_windows(arguments: Sequence[str], environment: Mapping[str, str], end: Any) -> subprocess.Popen:
    """Windows shares a socket with one process id, so the child must be the interpreter itself."""
    # A virtual environment's python.exe only launches the base interpreter. Bypass it, as multiprocessing does (bpo-35797).
    interpreter = getattr(sys, "_base_executable", sys.executable)
    if interpreter != sys.executable:
        environment = {**environment, "__PYVENV_LAUNCHER__": sys.executable}
    # In a group of its own, so that Ctrl-C reaches only the parent.
    process = subprocess.Popen(
        [interpreter, *arguments], env=environment, stdin=subprocess.PIPE, creationflags=getattr(subprocess, "CREATE_NEW_PROCESS_GROUP", 0))
    assert process.stdin is not None
    with process.stdin as handover:
        handover.write(end.share(process.pid))
    return process


def _never() -> bool:
    return False
