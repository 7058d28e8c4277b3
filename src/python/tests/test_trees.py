import datetime
import json
from types import SimpleNamespace

import numpy as np
import pytest

from demofl import trees
from demofl._warnings import sent_to

FIELDS = [
    {"name": "dose [mg]", "type": "number", "missingValues": ["-9.00"], "constraints": {"minimum": 0, "exclusiveMaximum": 20}},
    {"name": "group", "type": "string", "categories": ["B", "A-", "A"]},
    {"name": "stage", "type": "string", "categories": ["3", "1"]},
    {"name": "smokes", "type": "boolean", "falseValues": ["2"], "trueValues": ["ja"]},
    {"name": "seen", "type": "date", "parts": ["weekday", "month", "hour", "day"]},
    {"name": "outcome", "type": "number"},
]
BOOSTER = SimpleNamespace(
    attr={"demofl_table": json.dumps({"schema": {"fields": FIELDS}})}.get,
    feature_names=["dose (mg)", "group", "stage", "smokes", "seen Weekday", "seen Month", "seen Hour", "seen Day"])
TABLE = {"seen": ["1970-02-01T12:00", None], "smokes": [True, 2], "stage": [1.0, np.nan], "group": ["A", "a-"], "dose [mg]": [1.5, -9.0]}
EXPECTED = [[1.5, 2, 1, 1, 6, 1, 12, 31.5], [np.nan, 1, np.nan, 0, *[np.nan] * 4]]


@pytest.mark.filterwarnings("error")
def test_columns_are_coded_by_the_schema():
    np.testing.assert_array_equal(trees.encode(BOOSTER, TABLE), EXPECTED)


def test_truth_values_in_a_numeric_column_are_numbers():
    assert trees.encode(BOOSTER, {**TABLE, "dose [mg]": [True, np.False_]})[:, 0].tolist() == [1, 0]


@pytest.mark.filterwarnings("error")
def test_full_width_digits_are_read():
    table = {**TABLE, "dose [mg]": ["１．５", "－９"], "stage": ["１", None], "group": ["Ａ", "a-"]}
    np.testing.assert_array_equal(trees.encode(BOOSTER, table), EXPECTED)


@pytest.mark.parametrize("note, expected", [({"durations": "unit"}, 1.5), ({}, 129600)])
def test_durations_are_read_as_the_model_was_trained(note, expected):
    task = {"schema": {"fields": [{"name": "stay", "type": "number", "unit": "days"}]}, **note}
    booster = SimpleNamespace(attr={"demofl_table": json.dumps(task)}.get, feature_names=["stay"])
    assert trees.encode(booster, {"stay": [datetime.timedelta(hours=36)]}).tolist() == [[expected]]


def test_durations_without_a_stated_unit_are_not_guessed():
    task = {"schema": {"fields": [{"name": "stay_days", "type": "number"}]}, "durations": "unit"}
    booster = SimpleNamespace(attr={"demofl_table": json.dumps(task)}.get, feature_names=["stay_days"])
    with pytest.raises(ValueError, match="states no unit"):
        trees.encode(booster, {"stay_days": [datetime.timedelta(hours=36)]})


def test_pandas_types_do_not_change_the_codes():
    frame = pytest.importorskip("pandas").DataFrame(TABLE).astype({"group": "category", "stage": "Int64", "seen": "datetime64[ns]"})
    np.testing.assert_array_equal(trees.encode(BOOSTER, frame), EXPECTED)


@pytest.mark.parametrize("column, cells, codes, message", [
    ("dose [mg]", [20, 1e39], [20, np.finfo(np.float32).max], "in 2 rows: the first has '20', beyond its maximum. Such numbers are used"),
    ("dose [mg]", [-2, "n/a"], [-2, np.nan], "in 1 row: the first has '-2', beyond its minimum"),
])
def test_cells_beyond_the_schema_are_read_as_by_the_command_with_a_warning(column, cells, codes, message):
    with pytest.warns(UserWarning, match=message) as caught:
        matrix = trees.encode(BOOSTER, {**TABLE, column: cells})
    np.testing.assert_array_equal(matrix[:, [field["name"] for field in FIELDS].index(column)], codes)
    assert len(caught) == 1


def test_cells_beyond_the_schema_reach_the_current_job():
    notices = []
    with sent_to(notices.append):
        trees.encode(BOOSTER, {**TABLE, "dose [mg]": [25, 1]})
    assert [notice.diagnostic.code for notice in notices] == ["cells-outside-schema"]


@pytest.mark.parametrize("table, message", [
    ({**TABLE, "dose [mg]": ["1,5", None]}, "Column 'dose"),
    ({**TABLE, "seen": ["02/01/2026", None]}, "Column 'seen'"),
    ({**TABLE, "dose [mg]": [np.inf, 1]}, "'inf' is not a finite number"),
    ({**TABLE, "dose [mg]": [-999, 1]}, "'-999' is far beyond its bounds"),
    ({**TABLE, "dose [mg]": [9998, 1]}, "'9998' is far beyond its bounds"),
    ({name: cells * 10 for name, cells in {**TABLE, "dose [mg]": [2000, 3000]}.items()}, "far above its maximum of 20 in most rows"),
    ({**TABLE, "group": ["AB", "A"]}, "Column 'group': 'AB' is not among the model's categories B, A-, A"),
    ({**TABLE, "stage": ["2", "3.0"]}, "Column 'stage': '2' is not among"),
    ({**TABLE, "smokes": ["oui", "ja"]}, "Column 'smokes'"),
    ({}, "no column 'dose"),
])
def test_a_table_that_does_not_fit_is_refused(table, message):
    with pytest.raises(ValueError, match=message):
        trees.encode(BOOSTER, table)


def test_a_column_in_a_smaller_unit_is_refused():
    fields = [{"name": "creatinine", "type": "number", "constraints": {"minimum": 10}}, {"name": "outcome", "type": "number"}]
    booster = SimpleNamespace(attr={"demofl_table": json.dumps({"schema": {"fields": fields}})}.get, feature_names=["creatinine"])

    with pytest.raises(ValueError, match="far below its minimum of 10 in most rows"):
        trees.encode(booster, {"creatinine": [1.1] * 20})


def test_rare_as_takes_a_rare_category_but_no_other_coding():
    fields = [{"name": "job", "type": "string", "categories": ["clerk", "other"], "rareAs": "other"}]
    booster = SimpleNamespace(attr={"demofl_table": json.dumps({"schema": {"fields": fields}})}.get, feature_names=["job"])

    with pytest.warns(UserWarning, match="count as 'other'"):
        assert trees.encode(booster, {"job": ["mayor"]}).tolist() == [[1]]
        assert trees.encode(booster, {"job": ["clerk"] * 988 + ["mayor"] * 12}).sum() == 12
    for jobs in (["clerk"] * 90 + ["C"] * 10, list("ABCDEFGHIJ")):
        with pytest.raises(ValueError, match="not among the model's categories"):
            trees.encode(booster, {"job": jobs})


def test_missing_ranges_and_a_category_none_are_read_as_by_the_command():
    fields = [
        {"name": "age", "type": "number", "missingRanges": [{"minimum": 97}]},
        {"name": "pain", "type": "string", "categories": ["mild", "none"], "missingRanges": [{"minimum": 8, "maximum": 9}]}]
    booster = SimpleNamespace(attr={"demofl_table": json.dumps({"schema": {"fields": fields}})}.get, feature_names=["age", "pain"])

    np.testing.assert_array_equal(trees.encode(booster, {"age": [96, 98], "pain": ["None", "9"]}), [[96, 1], [np.nan, np.nan]])


def test_origins_are_subtracted_before_rounding():
    attributes = {"demofl_table": "needs DemoFl release 4 or later: " + BOOSTER.attr("demofl_table"), "demofl_origins": "1000000000,0"}
    booster = SimpleNamespace(attr=attributes.get, feature_names=["dose (mg)", "group"])
    np.testing.assert_array_equal(trees.encode(booster, {"dose [mg]": [1e9 + 0.25], "group": ["A"]}), [[0.25, 2]])
