"""The job queue of a server that runs with ``--service``."""

from __future__ import annotations

import contextlib
import dataclasses
import datetime
import math
import os
import time
from typing import Any, Dict, Generator, Iterable, Iterator, List, Mapping, Optional, Sequence, Union

from ._command import settings as _settings
from ._command.history import Callback, Listener, Watcher
from ._command.local_only import check_callbacks, service_keys
from ._command.program import FOLLOW, Event, Process, ask
from ._command.progress import Progress
from ._command.settings import JobLike, PathLike
from ._hooks import KeepsPenalty, NamesMetrics, NamesUnusedKeys, resolve_again, supports
from ._records import FIT_INTERRUPTED, known_codes
from ._serving.hosting import Host
from ._serving.summary import warn_of_unlisted
from ._warnings import JobWarnings, Notice, Notices, deliver, sent_to, warn
from .diagnostics import Diagnostic
from .driver import Sites, _Opening
from .errors import Error
from .projects import Project
from .results import Result, Table, _table

_QUIET_SECONDS = 5
_PROGRESS = ("leadersSeated", "roundStarted", "round", "evaluated", "finished")


class _Default(str):
    """An address that the caller has not given, so that a profile may replace it."""


def connect(
    server: Union[str, Sequence[str]] = _Default("http://127.0.0.1:7070"), *, token: Optional[str] = None,
    token_file: Optional[PathLike] = None, tls_ca: Optional[PathLike] = None, tls_cert: Optional[PathLike] = None,
    tls_key: Optional[PathLike] = None, proxy: Optional[str] = None, profile: Optional[str] = None, ignore_warnings: Iterable[str] = (),
) -> Service:
    """Connects to a service, or to all servers of a cluster. Raises :class:`Error` if it is unreachable or rejects the token.

    The arguments are the options of ``demofl job``. ``token`` is the token itself; it never appears on a command line.
    Without ``server``, ``profile`` or credentials, it uses ``DEMOFL_PROFILE`` or the default profile, if there is one.
    The codes in ``ignore_warnings`` are ignored in every call of this service.
    """
    issued = JobWarnings(ignore_warnings=ignore_warnings)
    if token is not None and token_file is not None:
        raise ValueError("give token= or token_file=, not both")
    files = {"token_file": token_file, "tls_ca": tls_ca, "tls_cert": tls_cert, "tls_key": tls_key}
    paths = {name: _settings.path_of(path) for name, path in files.items() if path is not None}
    if isinstance(server, _Default) and profile is None and token is None and token_file is None and tls_cert is None:
        # Chosen once, so that a later change of the default cannot send this service's calls to another federation.
        profile = os.environ.get("DEMOFL_PROFILE") or next((p["name"] for p in ask("profile", "list")[0]["profiles"] if p["default"]), None)
    named = None if isinstance(server, _Default) and profile is not None else server
    service = Service(_Client({"server": named, "profile": profile, "proxy": proxy, **paths}, token))
    service._warnings = issued
    service._ask("job", "list")
    return service


class _Client:
    def __init__(self, options: Dict[str, Any], token: Optional[str]) -> None:
        self.options = options
        self._token = token

    @contextlib.contextmanager
    def flags(self) -> Iterator[List[str]]:
        with Host() as host:
            options = dict(self.options)
            if self._token is not None:
                file = host.folder / "token"
                options["token_file"] = file
                file.touch(mode=0o600)
                file.write_text(self._token, encoding="utf-8")
            yield _settings.flags(options)

    def ask(self, *arguments: str) -> List[Event]:
        with self.flags() as flags:
            return ask(*arguments, *flags)

    def look_up(self, *arguments: str) -> Event:
        """Issues no warning, because the caller cannot name any to ignore. ``wait()`` and ``status()`` issue them."""
        with sent_to(lambda _: None):
            return self.ask(*arguments)[0]


class Service:
    """A service, from :func:`connect`. Every call connects anew, so there is nothing to close."""

    def __init__(self, client: _Client) -> None:
        self._client = client
        self._warnings = JobWarnings()

    def status(self, *, fail_on_warning: bool = False, ignore_warnings: Iterable[str] = ()) -> Dict[str, Any]:
        """The fields of ``demofl status --json``. Its warnings are issued as in :func:`run`."""
        issued = self._new_warnings(fail_on_warning, ignore_warnings)
        with sent_to(issued.add):
            status = self._client.ask("status")[0]
        issued.check(status, "The service has given its status")
        return status

    def nodes(self) -> Table:
        """Each node's ``name``, whether it is ``online`` and ``in_run``, its listed ``datasets``, and why it keeps jobs ``waiting``."""
        nodes = self._client.look_up("status")["nodes"]
        return _table(["name", "online", "in_run", "datasets", "waiting"], (
            [node["name"], node["inRun"] or not node["left"], node["inRun"], node["datasets"],
             "; ".join(f"job {hold['job']}: {hold['reason']}" for hold in node["holds"])] for node in nodes))

    def jobs(self) -> Table:
        """Each job's ``number``, ``name``, ``state``, ``author``, time ``submitted``, and the ``reason`` why it ended or waits."""
        return _table(["number", "name", "state", "author", "submitted", "reason"], (
            [job["number"], job["name"], _state_of(job), job["author"],
             datetime.datetime.fromtimestamp(int(job["submittedUnixMs"]) // 1000, datetime.timezone.utc), job["reason"] or job["waiting"]]
            for job in self._ask("job", "list")))

    def job(self, number: int) -> RemoteJob:
        """An earlier job."""
        return RemoteJob(self._client, self._client.look_up("job", "show", str(number))["number"], self._new_warnings())

    def propose(self, file: Optional[PathLike] = None, **settings: Any) -> Project:
        """Asks the owners of some sites to approve a project, for which :meth:`Project.wait` waits.

        ``settings`` are the keys of ``demofl project propose``, with ``_`` for ``-``, and override those of a project ``file``. A project
        needs a ``name``, a ``purpose``, its ``sites`` and the date on which it ``ends``. ``schema`` is a file, or a dict from
        :func:`describe`. Proposing the same terms again returns the earlier project, and asks nobody.
        """
        with Host() as host:
            arguments = _settings.job_arguments(file, _settings.keys_of(file, settings), host.folder)
            return self._new_project(self._ask("project", "propose", *arguments)[0])

    def projects(self) -> Table:
        """Each project's ``number``, ``name``, ``author``, ``ends``, how many ``sites`` it has and have ``approved``, and ``purpose``."""
        rows = []
        for shown in self._ask("project", "list")[0]["projects"]:
            ends = datetime.date.fromisoformat(shown["ends"])
            approved = sum(site["state"] in ("approved", "unavailable") for site in shown["standing"])
            rows.append([shown["number"], shown["name"], shown["author"], ends, len(shown["sites"]), approved, shown["purpose"]])
        return _table(["number", "name", "author", "ends", "sites", "approved", "purpose"], rows)

    def project(self, name: Union[str, int]) -> Project:
        """The newest project of a name, or the project of a number."""
        return self._new_project(self._client.look_up("project", "show", str(name)))

    def submit(
        self, job: JobLike = None, *, name: Optional[str] = None, fail_on_warning: bool = False, ignore_warnings: Iterable[str] = (),
        sample_data: Optional[PathLike] = None, **settings: Any,
    ) -> RemoteJob:
        """Uploads and queues a job. ``job`` and ``settings`` are as for :func:`run`.

        ``start`` may be a dict of arrays, or a trainer, whose own settings apply as in :func:`run` and which is not changed. ``model``
        then defaults to ``external``. With a job file or a start file, it does so unless the job names ``data`` or a ``schema``.

        With the job key ``code``, ``sample_data`` can replace ``start``: the code starts here on that file or folder, which is not sent,
        and writes the start model.

        ``project`` is a :class:`Project`, or its name or number. It supplies the job's sites, schema, cohort, dataset and purpose.

        An argument that needs the trainers or the server in this process raises :class:`Error`, with the reason.

        ``fail_on_warning`` and ``ignore_warnings`` also hold when you wait for the job. If submitting warns, the job is queued all the
        same, and is the ``result`` of :class:`FailedOnWarning`.
        """
        issued = self._new_warnings(fail_on_warning, ignore_warnings)
        with sent_to(issued.add):
            keys = service_keys(job, self._with_project_number(_settings.keys_of(job, settings)))
            resolve_again(keys.get("start"))
            entry = self._submit(job, name, _settings.with_defaults(keys.get("start"), job, keys), sample_data)
        with sent_to(lambda notice: issued.add(_for_analyst(notice))):
            _warn_for(keys.get("start"), keys, entry["settings"])
        submitted = RemoteJob(self._client, entry["number"], issued)
        issued.check(submitted, f"Job {submitted.number} is queued")
        return submitted

    def _new_warnings(self, fail_on_warning: bool = False, ignore_warnings: Iterable[str] = ()) -> JobWarnings:
        return JobWarnings(fail_on_warning, self._warnings.ignored | known_codes(ignore_warnings))

    def _new_project(self, shown: Event) -> Project:
        return Project(RemoteJob(self._client, shown["number"], self._new_warnings()), shown)

    def _with_project_number(self, keys: Dict[str, Any]) -> Dict[str, Any]:
        """Every service has its own numbers, so the program could not tell that a project was found at another one."""
        project = keys.get("project")
        if not isinstance(project, Project):
            return keys
        is_own = project._proposal._client is self._client or self.project(project.number)._id == project._id
        if not is_own:
            raise Error(f"The project {project.name} is of another service. Propose it to this one, or give its name.", 2)
        return {**keys, "project": project.number}

    def _ask(self, *arguments: str) -> List[Event]:
        with sent_to(self._warnings.add):
            return self._client.ask(*arguments)

    def _submit(self, job: JobLike, name: Optional[str], keys: Dict[str, Any], sample_data: Optional[PathLike]) -> Event:
        if not _settings.is_path(job):
            name = name or keys.get("task")
            if not _settings.is_path(keys.get("start", "")):
                keys.setdefault("model", "external")
        if keys.get("model") == "external":
            keys.setdefault("evaluate", False)
        if not _settings.is_path(keys.get("data", "")):
            raise TypeError("data= is a path on the server, and is never uploaded; choose the owners' data with dataset=")
        with Host() as host:
            flags = _settings.flags({"name": name, "for_trainers": "start" in keys and "model" not in keys, "sample_data": sample_data})
            return _queue(self._client, "submit", *_settings.job_arguments(job, keys, host.folder), *flags)

    def run(
        self, job: JobLike = None, *, name: Optional[str] = None, folder: Optional[PathLike] = None, progress: bool = True,
        callbacks: Sequence[Callback] = (), on_event: Optional[Listener] = None, timeout: Optional[float] = None, verbose: bool = False,
        fail_on_warning: bool = False, ignore_warnings: Iterable[str] = (), **settings: Any,
    ) -> Result:
        """:meth:`submit`, then :meth:`RemoteJob.wait`. With ``fail_on_warning``, it raises only once it has the result."""
        with sent_to(lambda _: None):  # wait() gives the warnings
            check_callbacks(callbacks)
        _require_empty(folder)
        submitted = self.submit(job, name=name, ignore_warnings=ignore_warnings, **settings)
        return submitted.wait(
            folder=folder, progress=progress, callbacks=callbacks, on_event=on_event, timeout=timeout, verbose=verbose,
            fail_on_warning=fail_on_warning)

    def open(
        self, code: PathLike, *, schema: Union[PathLike, Mapping[str, Any], None] = None, sites: Optional[Sequence[str]] = None,
        sample: Any = None, job: Optional[int] = None, name: Optional[str] = None, progress: bool = True,
        options: Optional[Mapping[str, Any]] = None, fail_on_warning: bool = False, ignore_warnings: Iterable[str] = (), **settings: Any,
    ) -> Sites:
        """Submits a job of site functions, or with ``job`` resumes one. The first call waits until every owner has approved the job.

        ``sites`` names the sites, all of which answer every call. The other arguments are as for :func:`open`, which rehearses the job.
        With ``project``, as for :meth:`submit`, the job needs neither ``sites`` nor a ``schema``.
        """
        keys = self._with_project_number({**settings, "schema": schema, "sites": sites})
        with _Opening(self._new_warnings(fail_on_warning, ignore_warnings), keys) as opening:
            connection = opening.host.enter_context(self._client.flags())
            return opening.start(code, sample, connection, {**(options or {}), "job": job, "name": name}, progress, resume_with="")

    def __repr__(self) -> str:
        return f"<demofl.Service {self._client.options['server'] or self._client.options['profile']}>"


class RemoteJob:
    """A job in a service's queue, from :meth:`Service.submit` or :meth:`Service.job`."""

    number: int
    """The job's number, as ``demofl job list`` shows it."""

    def __init__(self, client: _Client, number: int, warnings: Optional[JobWarnings] = None) -> None:
        self._client = client
        self.number = number
        self._warnings = warnings or JobWarnings()
        self._has_told_refusal = False

    @property
    def state(self) -> str:
        """``waiting``, ``running``, ``succeeded``, ``failed`` or ``stopped``, as of now."""
        return _state_of(self.info())

    @property
    def diagnostics(self) -> List[Diagnostic]:
        """The warnings and notes that submitting and following the job have given so far, also the ignored ones."""
        return self._warnings.diagnostics

    def info(self) -> Dict[str, Any]:
        """The fields of ``demofl job show --json``."""
        return self._client.look_up("job", "show", str(self.number))

    def events(self, timeout: Optional[float] = None) -> Generator[Event, None, None]:
        """Yields the events from the job's start to its end, across failovers.

        Raises :class:`Error` at the end unless the job succeeded, and TimeoutError after ``timeout`` seconds.
        """
        return self._events(timeout, tells_waits=False)

    def _events(self, timeout: Optional[float], tells_waits: bool) -> Generator[Event, None, None]:
        deadline = time.monotonic() + (math.inf if timeout is None else timeout)
        waiting = ""
        tell_at = math.inf
        interruptions: List[Notice] = []

        def receive(notice: Notice) -> None:
            # The events are replayed from the job's start, and only its end shows whether an interruption still matters.
            if notice.diagnostic.code == FIT_INTERRUPTED:
                interruptions.append(notice)
            else:
                self._warnings.add(notice)

        def check() -> None:
            nonlocal tell_at
            if tells_waits and waiting and time.monotonic() >= tell_at:
                Watcher.message(f"Job {self.number} is waiting: {waiting}.")
                tell_at = math.inf
            if time.monotonic() >= deadline:
                last = f" (waiting: {waiting})" if waiting else ""
                raise TimeoutError(f"job {self.number} has not ended within {timeout} s; it stays in the queue{last}")

        with self._client.flags() as flags, Process(["job", "logs", str(self.number), *flags, *FOLLOW], Watcher.message) as process:
            for event in process.events(check, receive):
                if event.get("event") == "waiting":
                    waiting = event["reason"]
                    tell_at = time.monotonic() + _QUIET_SECONDS
                elif event.get("event") in _PROGRESS:
                    waiting = ""
                yield event
            try:
                process.check()
            except Error as error:
                for notice in interruptions:
                    self._warnings.add(notice)
                if error.exit_code == 1 and _state_of(job := self.info()) in ("failed", "stopped"):
                    raise Error(f"Job {self.number} {_state_of(job)}: {job['reason'].rstrip('.')}.") from None
                raise

    def wait(
        self, *, folder: Optional[PathLike] = None, progress: bool = True, callbacks: Sequence[Callback] = (),
        on_event: Optional[Listener] = None, timeout: Optional[float] = None, verbose: bool = False,
        fail_on_warning: bool = False, ignore_warnings: Iterable[str] = (),
    ) -> Result:
        """Follows :meth:`events` as :func:`run` does, then downloads the result. Neither Ctrl-C nor a timeout stops the job.

        If every site refuses the job, this raises :class:`Error` at once. The job stays queued, and a second call waits for the owners.
        ``fail_on_warning`` and ``ignore_warnings`` are as for :func:`run`, and add to those of earlier calls about this job.
        """
        self._warnings.choose(fail_on_warning, ignore_warnings)
        self._warnings.prints_notes = progress or verbose
        watcher = Progress(progress, verbose, callbacks, on_event)
        events = self._events(timeout, tells_waits=not (progress or verbose))
        try:
            with sent_to(self._warnings.add), watcher.entered(), contextlib.closing(events):
                check_callbacks(callbacks)
                for event in events:
                    watcher.event(event)
                    self._check_refusal(event)
        except KeyboardInterrupt:
            watcher.message(f"Job {self.number} continues. Use service.job({self.number}) to wait for it or stop it.")
            raise
        return self.download(folder)

    def download(self, folder: Optional[PathLike] = None, *, fail_on_warning: bool = False, ignore_warnings: Iterable[str] = ()) -> Result:
        """Fetches a finished job into a new or empty folder; by default a new one under ``runs``."""
        self._warnings.choose(fail_on_warning, ignore_warnings)
        place = _settings.new_folder(f"job-{self.number}") if folder is None else _settings.path_of(folder)
        try:
            result = Result(self._ask("download", f"--out={place}")["folder"])
        finally:
            if folder is None and place.is_dir() and not any(place.iterdir()):
                place.rmdir()
        result._take(self._warnings)
        self._warnings.check(result, f"The result of job {self.number} is in {result.folder}")
        return result

    def stop(self) -> None:
        """Ends the job, and keeps its committed rounds."""
        self._ask("stop")

    def resume(self) -> None:
        """Continues a failed or stopped job from its last committed round."""
        self._ask("resume")

    def retry(self) -> RemoteJob:
        """Runs a finished job again, under a new number."""
        issued = JobWarnings(self._warnings.fails, self._warnings.ignored)
        with sent_to(issued.add):
            return RemoteJob(self._client, _queue(self._client, "retry", str(self.number))["number"], issued)

    def delete(self) -> None:
        """Removes a finished job and its results from every server."""
        self._ask("delete")

    def __repr__(self) -> str:
        return f"<demofl.RemoteJob {self.number}>"

    def _is_current_refusal(self, event: Event) -> bool:
        """Events are replayed from the job's start, so the job's record says whether a refusal still holds."""
        if event.get("event") != "waiting" or not event.get("refused"):
            return False
        return bool(self.info()["waiting"] == event["reason"])

    def _check_refusal(self, event: Event) -> None:
        if not self._has_told_refusal and self._is_current_refusal(event):
            self._has_told_refusal = True
            raise Error(
                f"Job {self.number} cannot begin: {event['reason']}. It stays queued in case the owners allow it. "
                f"Wait for it again then, or end it with service.job({self.number}).stop().")

    def _ask(self, command: str, *arguments: str) -> Event:
        with sent_to(self._warnings.add):
            return self._client.ask("job", command, str(self.number), *arguments)[0]


def _queue(client: _Client, *arguments: str) -> Event:
    """No filter makes the command's warnings raise, because the caller would lose the queued job's number."""
    notices = Notices()
    try:
        with sent_to(notices.add):
            return client.ask("job", *arguments)[0]
    finally:
        deliver(*(notice._replace(may_raise=False) for notice in notices))


def _for_analyst(notice: Notice) -> Notice:
    return notice._replace(diagnostic=dataclasses.replace(notice.diagnostic, audience="analyst"))


def _warn_for(trainer: Any, keys: Dict[str, Any], stored: Dict[str, str]) -> None:
    """The warnings of the sites' trainers stay with their owners, so the analyst gets those that the trainer of ``start`` can foresee."""
    can_list = stored.get("rule") == "mean" and stored.get("epsilon") == "0"
    if can_list and stored.get("metrics") == "none" and "metrics" not in keys and supports(trainer, NamesMetrics):
        warn_of_unlisted(trainer._metric_names())
    if keys.get("weight-decay") == 0 and supports(trainer, KeepsPenalty):
        trainer._warn_of_kept_penalty()
    unused = [key for key in trainer._unused_keys() if key in keys] if supports(trainer, NamesUnusedKeys) else []
    if unused:
        warn(
            "trainer-ignores-key", ", ".join(unused),
            f"The job sets {', '.join(unused)}, which this {type(trainer).__name__} does not use. Leave that out.")


def _require_empty(folder: Optional[PathLike]) -> None:
    if folder is not None and any(_settings.path_of(folder).glob("*")):
        raise Error(f"{folder} is not empty. Name a new folder, or continue a service's job with service.job(NUMBER).resume().", 2)


def _state_of(job: Event) -> str:
    return job["state"].removeprefix("JOB_STATE_").lower()
