"""Prints the slowest and the failed tests of the folders that scripts/test has written, for the end of a long log: outcomes.py FOLDER."""

from __future__ import annotations

import sys
from pathlib import Path
from xml.etree import ElementTree

MOST_SLOW_TESTS = 10
MOST_FAILED_TESTS = 8
MOST_LINES = 12
LONGEST_LINE = 250


def seconds_of(case: ElementTree.Element) -> float:
    return float(case.get("time", "0"))


def print_slowest(cases: list[ElementTree.Element]) -> None:
    print("The slowest tests, which ran side by side:")
    for case in sorted(cases, key=seconds_of, reverse=True)[:MOST_SLOW_TESTS]:
        print(f"{seconds_of(case):6.0f} s  {case.attrib['name'][:LONGEST_LINE]}")


def print_failed(cases: list[ElementTree.Element]) -> None:
    faults = [(case, fault) for case in cases for fault in case if fault.tag in ("failure", "error")]
    for case, fault in faults[:MOST_FAILED_TESTS]:
        print(f"Failed: {case.attrib['name']}")
        cause = f"{fault.get('message', '')}\n{fault.text or ''}"
        for line in cause.splitlines()[:MOST_LINES]:
            print(f"    {line[:LONGEST_LINE]}")


if __name__ == "__main__":
    all_cases = [case for file in sorted(Path(sys.argv[1]).rglob("*.xml")) for case in ElementTree.parse(file).iter("testcase")]
    print_slowest(all_cases)
    print_failed(all_cases)
