"""A service's projects, which each owner approves once."""

from __future__ import annotations

import contextlib
import datetime
from typing import TYPE_CHECKING, Any, Dict, List, Optional

from ._command.history import Watcher
from ._command.program import Event
from .errors import Error
from .results import Table, _table

if TYPE_CHECKING:
    from .remote import RemoteJob

_LIMITS = {"questions": "questions", "calls": "calls", "numbers": "numbers", "releasedRows": "released_rows", "rounds": "rounds"}


class Project:
    """A project, from :meth:`Service.propose` or :meth:`Service.project`. Give it as ``project=`` to ask within it.

    A job's ``project=`` also takes a name, which stands for the newest project of that name. This object always stands for the same one.
    """

    name: str
    """The project's name."""

    number: int
    """The number of the job that has proposed it."""

    purpose: str
    """The purpose that the owners read."""

    ends: datetime.date
    """Its last day, as proposed."""

    schema: Optional[Dict[str, Any]]
    """Its schema, which also serves for a rehearsal's ``schema=``; None if it has none."""

    def __init__(self, proposal: RemoteJob, shown: Event) -> None:
        self.name = shown["name"]
        self.number = shown["number"]
        self.purpose = shown["purpose"]
        self.ends = datetime.date.fromisoformat(shown["ends"])
        self.schema = shown["schema"]
        self._id = shown["id"]
        self._columns = shown["columns"]
        self._proposal = proposal

    @property
    def columns(self) -> Table:
        """Each column's ``name``, ``type``, ``categories``, ``title`` and ``unit``."""
        fields = {field["name"]: field for field in (self.schema or {}).get("fields", [])}
        rows = []
        for name in self._columns:
            field = fields[name]
            rows.append([name, field.get("type", ""), _categories_of(field), field.get("title", ""), field.get("unit", "")])
        return _table(["name", "type", "categories", "title", "unit"], rows)

    def info(self) -> Dict[str, Any]:
        """The fields of ``demofl project show --json``, as of now. They include all of the terms."""
        return self._proposal._client.look_up("project", "show", str(self.number))

    def sites(self) -> Table:
        """Each ``site`` with its ``state`` as of now, the ``reason`` of a refusal, and the terms that its owner has ``narrowed``.

        The state is ``approved``, ``pending``, ``denied``, ``ended``, ``refused`` by a policy, ``unasked``, ``offline``, or
        ``unavailable`` if the site has approved but cannot take part, as when it is paused. A site that has approved also has the
        ``questions``, ``calls``, ``numbers``, ``released_rows`` and ``rounds`` that remain.
        """
        rows = []
        for site in self.info()["standing"]:
            remaining = site["remaining"] or {}
            rows.append([site["site"], site["state"], *map(remaining.get, _LIMITS), site["reason"] or "", "; ".join(site["narrowed"])])
        return _table(["site", "state", *_LIMITS.values(), "reason", "narrowed"], rows)

    def wait(self, *, progress: bool = True, timeout: Optional[float] = None) -> Project:
        """Waits until every owner has approved the project, and returns it. Neither Ctrl-C nor a timeout withdraws the proposal.

        Raises :class:`Error` if every site refuses the project or its proposal has failed, and TimeoutError after ``timeout`` seconds.
        ``progress`` prints which owners it waits for, and any that have denied the project.
        """
        events = self._proposal._events(timeout, tells_waits=not progress)
        try:
            with contextlib.closing(events):
                for event in events:
                    self._take(event, progress)
        except KeyboardInterrupt:
            Watcher.message(f"The project {self.name} stays proposed. Use service.project({self.number}).wait() to wait for it again.")
            raise
        return self

    def __repr__(self) -> str:
        return f"<demofl.Project {self.name}, number {self.number}: {self.purpose}>"

    def _take(self, event: Event, progress: bool) -> None:
        if self._proposal._is_current_refusal(event):
            raise Error(f"The project {self.name} is refused: {event['reason']}.")
        if progress and event.get("event") == "waiting":
            print(event["text"], flush=True)


def _categories_of(field: Dict[str, Any]) -> List[Any]:
    """In their order; for a yes-or-no column, its no and its yes."""
    if field.get("type") == "boolean":
        return [field.get("falseValues", ["no"])[0], field.get("trueValues", ["yes"])[0]]
    return [category["value"] if isinstance(category, dict) else category for category in field.get("categories", [])]
