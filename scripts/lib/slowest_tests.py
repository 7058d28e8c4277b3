"""Prints the slowest tests of a folder that scripts/test has written: slowest_tests.py FOLDER [COUNT]."""

from __future__ import annotations

import sys
from pathlib import Path
from typing import Iterator
from xml.etree import ElementTree

LONGEST_NAME = 130


def of_dotnet(path: Path) -> Iterator[tuple[float, str]]:
    for result in ElementTree.parse(path).iterfind(".//{*}UnitTestResult"):
        hours, minutes, seconds = result.get("duration", "0:0:0").split(":")
        yield 3600 * float(hours) + 60 * float(minutes) + float(seconds), result.attrib["testName"]


def of_pytest(path: Path) -> Iterator[tuple[float, str]]:
    for case in ElementTree.parse(path).iter("testcase"):
        yield float(case.get("time", "0")), f"pytest {case.get('classname')}.{case.get('name')}"


def main(folder: Path, count: int) -> None:
    durations: list[tuple[float, str]] = []
    for name, read in (("tests.trx", of_dotnet), ("pytest.xml", of_pytest)):
        if (folder / name).exists():
            durations += read(folder / name)
    print("The slowest tests, which ran side by side:")
    for seconds, name in sorted(durations, reverse=True)[:count]:
        print(f"{seconds:6.0f} s  {name[:LONGEST_NAME]}")


if __name__ == "__main__":
    main(Path(sys.argv[1]), int(sys.argv[2]) if sys.argv[2:] else 20)
