"""demofl.partition on every kind of dataset. PartitionTests.cs compares its indices with the program's."""

import numpy as np
import pytest

import demofl

LABELS = np.arange(60) % 4
INDICES = demofl.partition(range(60), 5, "dirichlet:0.5", labels=LABELS, seed=3)


def split(dataset, **options):
    return demofl.partition(dataset, 5, "dirichlet:0.5", seed=3, **options)


@pytest.mark.parametrize("scheme", ["iid", "shards:2", "dirichlet:0.001", "dirichlet-equal:0.001"])
def test_every_example_is_in_one_part_and_no_part_is_empty(scheme):
    parts = demofl.partition(range(60), 7, scheme, labels=LABELS)
    assert len(parts) == 7 and all(parts) and sorted(sum(parts, [])) == list(range(60))


@pytest.mark.parametrize("scheme", ["iid", "shards:4", "dirichlet:100", "dirichlet-equal:100"])
def test_the_end_of_a_part_has_its_mix_of_classes(scheme):
    labels = np.arange(4000) // 800
    for rows in demofl.partition(range(4000), 4, scheme, labels=labels):
        whole, end = (np.bincount(labels[some], minlength=5) / len(some) for some in (rows, rows[-200:]))
        assert end == pytest.approx(whole, abs=0.15)


def test_a_least_size_fills_the_small_parts():
    free, filled = (demofl.partition(range(60), 7, scheme, labels=LABELS) for scheme in ("dirichlet:0.01", "dirichlet:0.01:5"))
    assert min(map(len, free)) < 5 == min(map(len, filled)) and sorted(sum(filled, [])) == list(range(60))


def test_arrays_and_lists_find_their_labels():
    assert [rows.tolist() for rows, _ in split((np.arange(60), LABELS))] == INDICES
    assert [[row for row, _ in part] for part in split(list(enumerate("abcd" * 15)))] == INDICES
    assert [[row["x"] for row in part] for part in split([{"label": row % 4, "x": row} for row in range(60)])] == INDICES


def test_frames_are_split_by_position():
    pd = pytest.importorskip("pandas")
    frame = pd.DataFrame({"row": range(60), "y": LABELS}, index=range(100, 160))
    assert [part.row.tolist() for part in split(frame)] == [part.row.tolist() for part in split(frame[["y", "row"]], labels="y")] == INDICES


@pytest.mark.parametrize("arguments, labels, words", [
    ((range(60), 5, "dirichlet"), LABELS, "cannot split by"), ((range(60), 5, "shards:1.5"), LABELS, "cannot split by"),
    ((range(60), 5, "dirichlet:1:0"), LABELS, "cannot split by"), ((range(60), 5, "dirichlet:1:13"), LABELS, "5 parties with 13 each"),
    ((range(60), 0), None, "1 or more"), ((range(60), 31, "shards:2"), LABELS, "too few for 62 shards"),
    ((range(60), 5, "shards:2"), None, "pass labels="), ((range(60), 5, "shards:2"), LABELS[1:], "one class for each"),
    ((range(60), 5, "shards:2"), LABELS / 3, "fractions"), (((LABELS, LABELS[1:]), 5), None, "differ in length")])
def test_wrong_arguments(arguments, labels, words):
    with pytest.raises(ValueError, match=words):
        demofl.partition(*arguments, labels=labels)
