"""pandas and Polars frames keep their types on the way to the real program."""

import csv
import datetime
import decimal
import json
from pathlib import Path
from types import SimpleNamespace

import numpy as np
import pandas as pd
import pytest

import demofl
from demofl import trees
from demofl._command import program
from demofl._serving.hosting import Host
from demofl._tables import frames
from parties import patient_jobs  # noqa: F401

FLOATS = [0.1 + 0.2, 5e-324, 1.304]
MOMENT = datetime.datetime(2026, 1, 31, 8, 30)


@pytest.fixture
def polars():
    return pytest.importorskip("polars")


def as_read(frame, folder):
    """The program's reading of each column, from the copy that `data make` writes. The last column numbers the rows."""
    with Host() as host:
        program.ask("data", "make", f"--spec={host.table(frame)},test=0", f"--out={folder / 'copy'}")
    with Path(folder, "copy", "train.csv").open(encoding="utf-8", newline="") as file:
        names, *rows = csv.reader(file)
    return dict(zip(names[:-1], map(list, zip(*sorted(rows, key=lambda row: int(row[-1]))))))


def typed_frame():
    return pd.DataFrame({
        "float": FLOATS, "single": np.array([0.1, np.nan, 2], np.float32), "count": pd.array([2**53 + 1, None, -7], "Int64"),
        "huge": np.array([2**64 - 1, 0, 1], np.uint64), "flag": pd.array([True, None, False], "boolean"), "code": ["007", "NA", None],
        "grade": pd.Categorical(["低", None, "high"], ["低", "unused", "high"], ordered=True), "none": [None] * 3,
        "seen": pd.to_datetime([MOMENT, None, MOMENT]).tz_localize("Asia/Tokyo"), "born": [MOMENT.date(), None, MOMENT.date()],
        "mixed": [1, True, decimal.Decimal("2.50")], 7: pd.array([1.5, None, 2], "Float64"), "a,b": ["x\ny", '"', ""],
        "month": pd.period_range("2026-01", periods=3, freq="M"), "row": range(3),
    }, index=pd.Index(["p", "q", "r"], name="patient"))


def test_pandas_cells_arrive_unchanged(tmp_path):
    columns = as_read(typed_frame(), tmp_path)
    assert [float(cell) for cell in columns.pop("float")] == FLOATS
    assert columns == {
        "patient": ["p", "q", "r"], "single": ["0.1", "", "2"], "count": ["9007199254740993", "", "-7"],
        "huge": ["18446744073709551615", "0", "1"], "flag": ["True", "", "False"], "code": ["007", "NA", ""], "grade": ["低", "", "high"],
        "none": ["", "", ""], "seen": ["2026-01-31 08:30:00+09:00", "", "2026-01-31 08:30:00+09:00"],
        "born": ["2026-01-31", "", "2026-01-31"], "mixed": ["1", "True", "2.50"], "7": ["1.5", "", "2"], "a,b": ["x\ny", '"', ""],
        "month": ["2026-01", "2026-02", "2026-03"]}


@pytest.mark.filterwarnings("ignore:Column")
@pytest.mark.parametrize("library", ["pandas", "polars"])
def test_drafts_and_nodes_see_orders_durations_and_codes(library, tmp_path):
    stays = [datetime.timedelta(days=20 + 7 * i) for i in range(60)]
    columns = {"ward": ["east", "west", "NA"] * 20, "stay": stays, "code": ["007", "120"] * 30, "died": [0, 1] * 30}
    order = ["west", "NA", "east"]
    if library == "pandas":
        frame = pd.DataFrame(columns).astype({"ward": pd.CategoricalDtype(order, ordered=True)})
    else:
        polars = pytest.importorskip("polars")
        frame = polars.LazyFrame(columns).cast({"ward": polars.Enum(order)})
    schema = demofl.describe(frame, target="died")
    ward, stay, code, _ = schema["fields"]
    assert (ward["categories"], code["categories"]) == (order, ["007", "120"])

    stay.update(unit="days", constraints={"minimum": 0, "maximum": 1000})
    result = demofl.run(
        [frame] * 3, task="table-one", level="audited", columns="stay", schema=schema, folder=tmp_path / "run", progress=False)
    assert result["numbers"]["mean"][0] == pytest.approx(226.5)


def test_a_drafts_warnings_name_their_table_once(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    frame = pd.DataFrame({"ward": ["east", "west"] * 30 + ["Total"], "beds": [*range(60), 1770], "y": [1, 2] * 30 + [90]})
    frame.to_csv("north.csv", index=False)
    for tables, name in [("north.csv", "north.csv"), ({"ada": "north.csv"}, "ada")]:
        with pytest.warns(demofl.RunWarning) as caught:
            demofl.describe(tables)
        for text in (str(warning.message) for warning in caught if warning.category is demofl.RunWarning):
            assert text.startswith(f"{name}: ") and "north.csv" not in text.removeprefix(name)


def test_a_draft_has_the_category_other_only_if_a_table_needs_it():
    north = pd.DataFrame({"ward": ["a"] * 37 + ["b"] * 3, "stage": ["x"] * 20 + ["y"] * 20, "y": [0, 1] * 20})
    south = pd.DataFrame({"ward": ["a"] * 20 + ["b"] * 20, "stage": ["x"] * 37 + ["z"] * 3, "y": [0, 1] * 20})
    with pytest.warns(UserWarning, match="'stage' has an open question") as caught:
        ward, stage, _ = demofl.describe([north, south], target="y")["fields"]

    assert (ward["categories"], stage["categories"], len(caught)) == (["a", "b"], ["x", "y", "(other)"], 1)
    assert "rareAs" not in ward


def test_a_copy_is_named_after_its_party():
    with Host() as host:
        assert Path(host.table(typed_frame(), "node-002").partition(",")[0]).match("dataframe-*/node-002.parquet")


def test_copied_durations_keep_their_unit(tmp_path):
    frame = pd.DataFrame({"stay": pd.to_timedelta(["20 days", "-1 hour", None, "08:30:01.000000001"]), "row": range(4)})
    assert as_read(frame, tmp_path) == {"stay": ["20 days 00:00:00", "-1 days +23:00:00", "", "08:30:01.000000001"]}


def test_pyarrow_reads_the_file_of_a_pandas_frame(tmp_path):
    parquet = pytest.importorskip("pyarrow.parquet")
    frame = pd.concat([typed_frame()] * 99)
    frames.save(frame, tmp_path / "frame.parquet")
    table = parquet.read_table(tmp_path / "frame.parquet", read_dictionary=["grade"])
    assert table["float"].to_pylist() == FLOATS * 99
    assert table["count"].to_pylist() == [2**53 + 1, None, -7] * 99
    assert table["grade"].to_pylist() == ["低", None, "high"] * 99
    assert table["grade"].chunk(0).dictionary.to_pylist() == ["低", "unused", "high"]


@pytest.mark.parametrize("lazy", [False, True])
def test_polars_cells_arrive_unchanged(polars, lazy, tmp_path):
    frame = polars.DataFrame({
        "float": FLOATS, "count": [2**53 + 1, None, -7], "flag": [True, None, False], "code": ["007", "NA", None],
        "grade": polars.Series(["low", None, "high"], dtype=polars.Enum(["low", "high"])), "seen": [MOMENT, None, MOMENT], "row": range(3)})
    columns = as_read(frame.lazy() if lazy else frame, tmp_path)
    assert [float(cell) for cell in columns.pop("float")] == FLOATS
    assert columns == {
        "count": ["9007199254740993", "", "-7"], "flag": ["True", "", "False"], "code": ["007", "NA", ""], "grade": ["low", "", "high"],
        "seen": ["2026-01-31 08:30:00", "", "2026-01-31 08:30:00"]}


def test_polars_frames_are_described_as_pandas_frames_are(polars):
    columns = {"age": list(range(30, 90)), "ward": ["east", "west", "south"] * 20, "died": [0, 1] * 30}
    expected = demofl.describe(pd.DataFrame(columns), target="died")
    assert demofl.describe(polars.DataFrame(columns), target="died") == expected
    assert demofl.describe({"a": polars.LazyFrame(columns)}, target="died") == expected


def test_polars_frames_are_encoded_for_xgboost(polars):
    fields = [{"name": "grade", "type": "string", "categories": ["low", "high"]}, {"name": "dose", "type": "number"}]
    booster = SimpleNamespace(attr={"demofl_table": json.dumps({"schema": {"fields": fields}})}.get, feature_names=["grade", "dose"])
    frame = polars.LazyFrame({"dose": [1.5, None], "grade": ["high", "low"]}).cast({"grade": polars.Enum(["high", "low"])})
    np.testing.assert_array_equal(trees.encode(booster, frame), [[1, 1.5], [0, np.nan]])


def test_polars_frames_are_examples_for_scikit_learn(polars):
    ridge = pytest.importorskip("sklearn.linear_model").Ridge
    from demofl.scikit import SklearnTrainer

    frame = polars.LazyFrame({"age": [1, 2], "smokes": [True, False], "seen": [MOMENT.date()] * 2})
    features = frame.drop("seen")
    labels = frame.select("age")
    trainer = SklearnTrainer(ridge(), features, labels, holdout=(features.select("smokes", "age"), labels))
    assert trainer._data.features.tolist() == trainer._holdout.features.tolist() == [[1, 1], [2, 0]]
    with pytest.raises(ValueError, match="not a dense table of numbers .column 'seen'"):
        SklearnTrainer(ridge(), frame, labels)
