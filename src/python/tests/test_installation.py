"""The check of the packages that a job's code declares."""

import pytest

from demofl._installation import satisfies


@pytest.mark.parametrize("bounds, expected", [
    ("", True), ("==2.10", True), ("==2", False), (">=2.9, <3", True), (">2.10", False), ("!=2.10.0.0", False), ("~=2.9", True),
    ("~=2.9.0", False), ("~=2.11", False), ("<=2.10", True)])
def test_bounds_compare_release_numbers(bounds, expected):
    assert satisfies("2.10.0+cpu", bounds) == expected
