"""``python3 -m demofl my_model.py:trainer --listen unix:alice.sock``: serves the trainer that a file or module defines."""

from __future__ import annotations

import argparse
import contextlib
import logging
import sys
from typing import Iterable

from ._hooks import Enters, is_factory, supports
from ._user_code.files import load_named
from ._user_code.home import writable_home
from ._warnings import JobWarnings, sent_to
from .errors import Error
from .serving import AddressError, serve


def main() -> int:
    parser = argparse.ArgumentParser(prog="python3 -m demofl", description="Serve a trainer to a DemoFl node, or a strategy to its server, on this machine.")
    parser.add_argument("trainer", help="FILE.py:NAME or MODULE:NAME of a trainer or strategy, or of a class or function that makes one; NAME is 'trainer' without")
    parser.add_argument("--listen", required=True, metavar="ADDRESS", help="unix:PATH or http://127.0.0.1:PORT")
    parser.add_argument("--trust-users", action="store_true", help="let other users of this machine call a port, or replace a socket")
    parser.add_argument(
        "--ignore-warning", action="append", default=[], metavar="CODE", help="hide a warning that you expect; repeatable, or with commas")
    arguments = parser.parse_args()
    try:
        issued = JobWarnings(ignore_warnings=[code.strip() for codes in arguments.ignore_warning for code in codes.split(",")])
    except Error as error:
        parser.error(str(error))
    with writable_home(), sent_to(issued.add):
        return _serve(parser, arguments, issued.ignored)


def _serve(parser: argparse.ArgumentParser, arguments: argparse.Namespace, ignored: Iterable[str]) -> int:
    logging.basicConfig(level=logging.WARNING, format="%(levelname)s %(name)s: %(message)s")
    try:
        trainer = load_named(arguments.trainer)
    except (OSError, ImportError, AttributeError) as error:
        parser.error(f"{arguments.trainer}: {error}")
    try:
        trainer = trainer() if is_factory(trainer) else trainer
        with trainer if supports(trainer, Enters) else contextlib.nullcontext():
            serve(trainer, arguments.listen, trust_users=arguments.trust_users, ignore_warnings=ignored)
    except AddressError as error:
        parser.error(str(error))
    return 0


if __name__ == "__main__":
    sys.exit(main())
