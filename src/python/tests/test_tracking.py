"""The callbacks, read back through TensorBoard and MLflow themselves."""

import sys

import pytest

from demofl import tracking


def test_tensorboard_shows_each_round_while_the_job_runs(tmp_path):
    reader = pytest.importorskip("tensorboard.backend.event_processing.event_accumulator")
    with tracking.TensorBoard(tmp_path / "new") as callback:
        callback(1, {"val_loss": 0.5, "val_dice": 0.0})
        callback(2, {"val_loss": 0.25})
        events = reader.EventAccumulator(str(tmp_path / "new")).Reload()

    scalars = {tag: [(event.step, event.value) for event in events.Scalars(tag)] for tag in events.Tags()["scalars"]}
    assert scalars == {"val_loss": [(1, 0.5), (2, 0.25)], "val_dice": [(1, 0)]}


def test_mlflow_ends_its_own_runs_and_leaves_the_users_open(tmp_path, monkeypatch):
    monkeypatch.setenv("MLFLOW_DISABLE_TELEMETRY", "true")
    monkeypatch.setenv("MLFLOW_TRACKING_URI", (tmp_path / "mlruns").as_uri())
    monkeypatch.setenv("MLFLOW_ALLOW_FILE_STORE", "true")
    mlflow = pytest.importorskip("mlflow")
    with tracking.MLflow() as finished:
        finished(1, {"val_loss": 0.5})
        finished(2, {"val_loss": 0.25})
    with mlflow.start_run() as active:
        with pytest.raises(OSError), tracking.MLflow(run_name="second") as failed:
            raise OSError
        with tracking.MLflow() as guest:
            guest(1, {"loss": 3})
        runs = [mlflow.get_run(run) for run in (finished.run_id, failed.run_id, active.info.run_id)]

    history = mlflow.MlflowClient().get_metric_history(finished.run_id, "val_loss")
    assert [(metric.step, metric.value) for metric in history] == [(1, 0.5), (2, 0.25)]
    assert [run.info.status for run in runs] == ["FINISHED", "FAILED", "RUNNING"]
    assert (runs[1].info.run_name, runs[2].data.metrics) == ("second", {"loss": 3})


def test_a_missing_package_is_named_before_the_job_starts(monkeypatch):
    monkeypatch.setitem(sys.modules, "mlflow", None)
    with pytest.raises(ModuleNotFoundError, match="pip install mlflow"):
        tracking.MLflow()
