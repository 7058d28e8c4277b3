"""Projects, with a real service and nodes whose owners have allowed nothing else."""

import datetime
import json
import shutil
import sys
from pathlib import Path

import numpy as np
import pandas as pd
import pytest

import demofl
from harness.service import SITES, Service, finish
from harness.waiting import JOB_SECONDS, wait_for
from parties import leaves_nothing, patient_jobs  # noqa: F401
from test_waiting import await_reason

ENDS = datetime.date.today() + datetime.timedelta(days=30)
SCHEMA = {"target": "arm", "fields": [
    {"name": "age", "type": "number", "unit": "years", "constraints": {"minimum": 0, "maximum": 120}},
    {"name": "score", "type": "number", "constraints": {"minimum": 0, "maximum": 100}},
    {"name": "arm", "type": "string", "categories": ["placebo", "drug"]}]}

# Without declared arguments, each owner would also be asked about the job.
CODE = """
import demofl


@demofl.summed(column=demofl.one_of("age", "score"))
def total(table, column):
    return table[column].sum()
"""


@pytest.fixture
def pooled():
    draw = np.random.default_rng(1)
    age = draw.uniform(30, 80, 450)
    return pd.DataFrame({"age": age, "score": draw.normal(20 + age / 10), "arm": draw.choice(["placebo", "drug"], 450)})


@pytest.fixture
def service(pooled, request):
    with Service() as service:
        service.start_server()
        for index, site in enumerate(SITES):
            pooled[index::3].to_csv(f"{site}.csv", index=False)
            service.start_node(site, f"--data={site}.csv", *getattr(request, "param", []))
        yield service


def propose(analyst, name="trial", **keys):
    return analyst.propose(name=name, purpose="Scores, by arm", sites=SITES, schema=SCHEMA, ends=ENDS, **keys)


def decide(service, site, *options):
    listed = json.loads(service.run("approve", f"--wait={JOB_SECONDS}s", f"--keys={site}", "--json"))["requests"]
    number = next(str(request["number"]) for request in listed if request["state"] == "pending")
    service.run("approve", number, "--show", f"--keys={site}")
    service.run("approve", number, *options, f"--keys={site}")


def test_an_approved_project_supplies_sites_schema_and_cohort_and_a_denial_ends_the_wait(service, pooled, capsys):
    analyst = service.analyst
    assert len(analyst.projects()) == 0
    project = propose(analyst, where="age >= 40", work=["studies", "training"], max_questions=20)
    with pytest.raises(TimeoutError):
        project.wait(timeout=0)
    assert project.sites().questions.isna().all()
    # The server looks for waits from time to time, and would miss this one if the owners decided at once.
    await_reason(analyst.job(project.number), "approv")
    for site in SITES:
        decide(service, site)

    assert project.wait(timeout=JOB_SECONDS) is project
    assert "approv" in capsys.readouterr().out
    assert project.columns.values.tolist()[::2] == [["age", "number", [], "", "years"], ["arm", "string", ["placebo", "drug"], "", ""]]
    wait_for(lambda: (project.sites().state == "approved").all(), "the sites' next reports")
    assert analyst.projects().drop(columns="author").values.tolist() == [[1, "trial", ENDS, 3, 3, "Scores, by arm"]]

    cohort = pooled[pooled.age >= 40]
    study = finish(analyst.submit(project=project, task="study", questions={"line": {"task": "regression", "formula": "score ~ age"}}))
    expected = np.polyval(np.polyfit(cohort.age, cohort.score, 1), cohort.age[:3])
    assert list(study.predict(cohort[:3], "line")["predicted"]) == pytest.approx(expected)
    trained = finish(analyst.submit(project="trial", rounds=2))
    assert len(trained.predict(cohort[:3])) == 3
    wait_for(lambda: (project.sites().rounds < 10_000).all(), "the sites' next reports")
    assert analyst.project("trial").sites()[["state", "questions"]].values.tolist() == [["approved", 19]] * 3

    denied = propose(analyst, name="second")
    for site in SITES:
        decide(service, site, "--deny", "--note=Ask the board first.")
    with pytest.raises(demofl.Error, match="denied the project.*Ask the board first"):
        denied.wait(timeout=JOB_SECONDS)
    assert list(denied.sites().state) == ["denied"] * 3

    with Service(Path("other")) as other:
        other.start_server()
        propose(other.analyst)
        with pytest.raises(demofl.Error, match="trial is of another service"):
            other.analyst.submit(project=project, task="table-one")


@pytest.mark.skipif(not shutil.which("bwrap"), reason="needs bubblewrap")
@pytest.mark.parametrize("service", [[f"--code-python={sys.executable}"]], indirect=True, ids=["with code"])
def test_site_functions_take_a_project_and_a_sample_frame(service, pooled, real_program):
    Path("code").mkdir()
    Path("code/sites.py").write_text(CODE)
    project = propose(service.analyst, where="age >= 40", work="functions")
    for site in SITES:
        decide(service, site)

    project.wait(timeout=JOB_SECONDS)
    with service.analyst.open("code", project=project, sample=pooled, gather_deadline=f"{JOB_SECONDS}s") as sites:
        for site in SITES:
            decide(service, site)
        assert sites.total(column="age") == pytest.approx(pooled.age[pooled.age >= 40].sum())
