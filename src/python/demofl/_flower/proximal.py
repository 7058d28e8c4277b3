"""Notices a Flower client that ignores the job's ``proximal``.

Flower copies a config into records of its own before the client gets it. Those copies keep the key objects, so the keys record their use.
"""

from __future__ import annotations

import contextlib
import importlib
from typing import Any, Dict, Iterator, List, Tuple

from .._warnings import warn_if_set
from ..trainer import Plan

PROXIMAL_KEYS = ("proximal-mu", "proximal_mu")
"""As Flower's two FedProx strategies spell it."""


class _TrackedKey(str):
    """A lookup compares the stored key with the client's own text, whereas copying a dict does not. Any other use counts as a read."""

    def __init__(self, _: str) -> None:
        self.uses: List[str] = []

    def __eq__(self, other: object) -> bool:
        is_equal = str.__eq__(self, other)
        if is_equal is True:
            self.uses.append("lookup")
        return is_equal

    __hash__ = str.__hash__

    def __getattribute__(self, name: str) -> Any:
        if name not in ("uses", "__class__"):
            self.uses.append(name)
        return super().__getattribute__(name)

    def __str__(self) -> str:
        self.uses.append("text")
        return str.__str__(self)

    def __reduce__(self) -> Tuple[Any, ...]:
        return str, (str(self),)


def _register_with_yaml() -> None:
    """PyYAML knows a text only by its exact type, and a client may log its config with it."""
    with contextlib.suppress(ImportError):
        yaml = importlib.import_module("yaml")
        for dumper in (yaml.SafeDumper, yaml.Dumper):
            dumper.add_representer(_TrackedKey, lambda writer, key: writer.represent_str(str(key)))


@contextlib.contextmanager
def watching_proximal(config: Dict[str, Any], plan: Plan) -> Iterator[Dict[str, Any]]:
    """Yields the config for the client, and then warns if it has read neither key."""
    # A client may keep the value that it read in the first round.
    if not plan.proximal or plan.index != 1:
        yield config
        return
    _register_with_yaml()
    tracked = {key: _TrackedKey(key) for key in PROXIMAL_KEYS}
    yield {tracked.get(key, key): value for key, value in config.items()}
    if not any(key.uses for key in tracked.values()):
        warn_if_set(
            "trainer-ignores-key", "proximal",
            "The job sets proximal, which the Flower client ignores in its first round, so this may be FedAvg and not FedProx. "
            "Read config['proximal_mu'] and add that term to the client's loss, or leave proximal out of the job.")
