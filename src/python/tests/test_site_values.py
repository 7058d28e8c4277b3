"""The value files of site functions, and Python's objects in them."""

import struct
import tracemalloc

import numpy as np
import pandas as pd
import pytest

from demofl._site_functions import tables, value_file, values
from demofl._site_functions.arrays import array_of, in_order
from demofl._site_functions.value_file import Column, Kind, Table, Unsendable


@pytest.fixture
def file(tmp_path):
    return tmp_path / "value"


def sent(file, argument):
    value_file.write(file, values.arguments_of({"x": argument}))
    return values.python_of(value_file.read(file))["x"]


def test_a_labelled_matrix_has_the_bytes_of_the_format(file):
    frame = pd.DataFrame(np.asfortranarray([[1, 2], [3, 4]]), index=[0.5, 1.5], columns=["é", None])
    rows = struct.pack("<5i2d", 4, 1, 1, 2, 0, 0.5, 1.5)
    columns = struct.pack("<6i2si", 4, 4, 1, 2, 0, 2, "é".encode(), -1)

    value_file.write(file, values.summed_result({"m": frame}))

    assert file.read_bytes() == struct.pack("<3i1s5i", 3, 1, 1, b"m", 4, 2, 2, 2, 2) + rows + columns + struct.pack("<4q", 1, 2, 3, 4)


@pytest.mark.parametrize("value", [None, "é", 2**63 - 1, -0.1, True, [], ["a", "b"], {"a": [1, "b", None]}, [["a"], ["b", "c"]]])
def test_a_plain_argument_arrives_as_it_was(file, value):
    arrived = sent(file, value)

    assert arrived == value and type(arrived) is type(value)


@pytest.mark.parametrize("value, expected", [
    ([[1, 2], [3, 4]], np.array([[1, 2], [3, 4]])),
    ((1, 2.5), np.array([1, 2.5])),
    (np.arange(6, dtype=">u2").reshape(2, 3).T, np.array([[0, 3], [1, 4], [2, 5]])),
    (np.float32([0.1]), np.array([0.10000000149011612])),
    (np.ma.masked_equal([1, 2], 2), np.array([1, np.nan])),
    (np.empty((0, 3), bool), np.empty((0, 3), bool)),
])
def test_an_array_keeps_each_cell(file, value, expected):
    arrived = sent(file, value)

    np.testing.assert_array_equal(arrived, expected)
    assert (arrived.dtype, arrived.shape) == (expected.dtype, expected.shape)


def test_pandas_arguments_keep_their_labels_and_types(file):
    mixed = pd.DataFrame({
        "x": [1.5, np.nan], "arm": pd.Categorical([None, "b"], ["b", "a"]), "note": pd.Series(["é", None], dtype=object),
        "at": np.array(["1899-12-31T23:59:59.25", "NaT"], "datetime64[us]")})
    series = pd.Series([1, 2], ["b", "a"])

    pd.testing.assert_frame_equal(sent(file, mixed), mixed)
    pd.testing.assert_series_equal(sent(file, [series, series])[1], series)
    assert sent(file, pd.Series([1, None], dtype="Int64")).isna().tolist() == [False, True]


def test_bins_are_sent_only_under_labels_that_still_align(file):
    ages = pd.Series([1, 80, 90])
    bands = pd.cut(ages, [0, 70, 120], labels=["young", "old"])

    assert (sent(file, bands.value_counts()) * bands.value_counts()).sum() == 5
    with pytest.raises(Unsendable, match="labels="):
        sent(file, pd.DataFrame({"band": pd.cut(ages, [0, 70, 120])}))


def test_a_table_argument_does_not_lose_its_index(file):
    with pytest.raises(Unsendable, match="reset_index"):
        sent(file, pd.DataFrame({"name": ["a", "b"]}, [10, 20]))


def test_dates_count_days_from_1970():
    frame = tables.frame_of(Table(2, [Column("born", Kind.DATE, np.array([-1.0, 365.0]))]))

    assert frame["born"].tolist() == [pd.Timestamp("1969-12-31"), pd.Timestamp("1971-01-01")]


@pytest.mark.parametrize("result, advice", [
    (None, "returned None"),
    ({"": 1}, "empty key"),
    ({1: 1}, "keys must be texts"),
    ({"a": {"b": 1}}, "A dict is no array"),
    ([2**63, -1], "beyond 64 bits"),
    (np.uint64([2**63]), "beyond 64 bits"),
    (np.array([1j]), "complex128"),
    (["a"], "Texts cannot be summed"),
    ((np.zeros(2), np.zeros((2, 2))), "different shapes"),
    ([pd.Series([1], ["a"]), pd.Series([1], ["b"])], "lose the labels"),
    (pd.Series([1], pd.MultiIndex.from_tuples([(1, 2)])), "unstack"),
    (pd.cut(pd.Series([1]), [0, 2]).value_counts(), "labels="),
    (pd.Series([1], pd.to_datetime(["2020-01-01"])), "astype"),
    (pd.DataFrame({"id": ["p1"], "n": [1]}), "column 'id' is not numeric"),
    (np.broadcast_to(np.float32(0), 10**11), "limit is 16,777,216"),
])
def test_a_result_that_cannot_be_summed_is_refused_with_advice(result, advice):
    with pytest.raises(Unsendable, match=advice):
        values.summed_result(result)


@pytest.mark.parametrize("result, advice", [
    (pd.DataFrame({"n": [1]}, ["gene"]), "reset_index"),
    ({"a": pd.Series([1, 2], [0, 1]), "b": pd.Series([1, 2], [1, 0])}, "different indexes"),
    ({"n": pd.Series(["a", "b", "b"]).value_counts()}, "reset_index"),
    ({"a": [1, 2], "b": 1}, "different lengths"),
    ({"n": 2**53 + 1}, "would round"),
    (1.5, "not a float"),
])
def test_a_table_that_would_change_is_not_released(result, advice):
    with pytest.raises(Unsendable, match=advice):
        tables.released_table(result)


def test_only_the_same_labels_are_reordered():
    found = array_of(pd.DataFrame([[1, 2], [3, 4]], [np.nan, 1.0], ["b", "a"]))

    assert in_order(found, [array_of([1.0, np.nan]), array_of(["a", "b"])]).values.tolist() == [[4, 3], [2, 1]]
    assert in_order(found, [array_of([1.0, 1.0]), array_of(["a", "c"])]).values.tolist() == [[1, 2], [3, 4]]


def test_a_large_array_is_not_copied(file):
    large = np.arange(2_000_000, dtype=float)
    tracemalloc.start()
    try:
        arrived = sent(file, large)
        _, peak = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()

    assert np.array_equal(arrived, large) and peak < 1.1 * large.nbytes


def test_every_truncated_file_is_refused(file):
    value_file.write(file, values.arguments_of({"a": [pd.Series([1.0], ["x"]), pd.DataFrame({"t": ["y"]})]}))
    whole = file.read_bytes()
    for length in range(len(whole)):
        file.write_bytes(whole[:length])
        with pytest.raises(ValueError, match="truncated"):
            value_file.read(file)
