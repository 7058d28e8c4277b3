"""Prints the failed tests of a folder that scripts/test has written, for the end of a long log: failed_tests.py FOLDER."""

from __future__ import annotations

import itertools
import sys
from pathlib import Path
from typing import Iterator
from xml.etree import ElementTree

MOST_TESTS = 8
MOST_LINES = 12
LONGEST_LINE = 250


def of_dotnet(path: Path) -> Iterator[tuple[str, str]]:
    for result in ElementTree.parse(path).iterfind(".//{*}UnitTestResult[@outcome='Failed']"):
        message = result.findtext(".//{*}Message", "")
        stack = result.findtext(".//{*}StackTrace", "")
        yield result.attrib["testName"], f"{message}\n{stack}"


def of_junit(path: Path) -> Iterator[tuple[str, str]]:
    for case in ElementTree.parse(path).iter("testcase"):
        for fault in [*case.iter("failure"), *case.iter("error")]:
            yield case.attrib["name"], fault.get("message") or fault.text or ""


def main(folder: Path) -> None:
    dotnet = map(of_dotnet, sorted(folder.rglob("tests.trx")))
    others = map(of_junit, sorted([*folder.rglob("pytest.xml"), *folder.rglob("testthat.xml")]))
    failures = itertools.chain(*dotnet, *others)
    for name, cause in itertools.islice(failures, MOST_TESTS):
        print(f"Failed: {name}")
        for line in cause.splitlines()[:MOST_LINES]:
            print(f"    {line[:LONGEST_LINE]}")


if __name__ == "__main__":
    main(Path(sys.argv[1]))
