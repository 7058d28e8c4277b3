"""demofl.connect and demofl.join, with a real service."""

import contextlib
from pathlib import Path

import numpy as np
import pandas as pd
import pytest

import demofl
from demofl._command.program import ask
from harness.service import Service
from parties import STEP, Stepper, leaves_nothing, patient_jobs  # noqa: F401


@pytest.fixture
def server():
    with Service() as service:
        service.start_server()
        yield service.address


def test_connect_uses_a_profile_but_gives_its_token_to_no_explicit_server(server, monkeypatch):
    monkeypatch.setenv("XDG_CONFIG_HOME", str(Path("config").resolve()))
    monkeypatch.delenv("DEMOFL_PROFILE", raising=False)
    ask("profile", "set", "study", f"--server={server}", "--token-file=server/admin.token")
    service = demofl.connect()
    ask("profile", "use", "none")
    assert repr(service) == "<demofl.Service study>" and len(service.jobs()) == 0
    with pytest.raises(demofl.Error) as caught:
        demofl.connect(server, profile="study")
    assert caught.value.exit_code == 3


def test_owners_join_and_an_analyst_runs_jobs(server, capsys):
    with pytest.raises(demofl.Error) as caught:
        demofl.connect(server, token="x" * 43)
    assert caught.value.exit_code == 3 and "xxx" not in str(caught.value)
    service = demofl.connect(server, token=Path("server/admin.token").read_text())
    job = service.submit(start=Stepper(0), sites=["a", "b", "c"], rounds=2, name="steps")
    with pytest.raises(TimeoutError):
        job.wait(timeout=0)
    job.stop()
    with pytest.raises(demofl.Error, match="Job 1 stopped"):
        job.wait()
    table = pd.DataFrame({"x": np.arange(200) % 50 / 10, "y": np.where(np.arange(200) % 50 < 25, "low", "high")})
    with contextlib.ExitStack() as nodes:
        for name in "abd":
            table.to_csv(f"{name}.csv", index=False)
            nodes.enter_context(demofl.join(
                server, Stepper("abd".index(name)), name=name, datasets={"trial": f"{name}.csv"}, list_dataset=["trial"], allow=["trees"],
                stay=True, train_unasked=True, wait=False))
        again = job.retry()
        own = Stepper(2)

        demofl.join(server, own, name="c", keep_model=True)

        assert again.wait().model["w"] == pytest.approx([2 * STEP] * 2, abs=1e-5) == own.result
        trees = service.run(task="trees", dataset="trial", parties=3, schema=demofl.describe(table), rounds=3, max_depth=2)
        assert list(trees.predict(table[["x"]].iloc[[0, 49]])["class"]) == ["low", "high"]
        assert list(trees.history["round"]) == [1, 2, 3] and (trees.history.loss.diff()[1:] < 0).all()
        bars = [line.split(" [")[0] for line in capsys.readouterr().out.splitlines() if line.startswith("boosting round")]
        assert list(dict.fromkeys(bars)) == [f"boosting round {step}/3" for step in (1, 2, 3)]
        assert service.nodes().set_index("name").loc["a", ["online", "datasets"]].tolist() == [True, ["trial"]]
    service.job(1).delete()
    assert service.jobs()[["number", "name", "state"]].values.tolist() == [[2, "steps", "succeeded"], [3, "trees", "succeeded"]]
    with pytest.raises(demofl.Error, match="absent.csv"):
        demofl.join(server, "absent.csv", name="e", wait=False)
    with pytest.raises(TypeError, match="disclosure log"):
        demofl.join(server, table, name="e")
