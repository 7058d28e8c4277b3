"""A service says why a job does not begin."""

import concurrent.futures
import contextlib
import threading

import pytest

import demofl
from demofl._command.program import ask
from parties import Stepper, leaves_nothing, patient_jobs  # noqa: F401
from test_connect import server  # noqa: F401


def await_reason(job, words):
    with contextlib.closing(job.events(60)) as events:
        return next(event["reason"] for event in events if event["event"] == "waiting" and words in event["reason"])


def approve(count):
    """Approves the requests of this many nodes, once they all wait."""
    pending = []
    while len(pending) < count:
        listed, = ask("approve", "--wait=60s", "--keys=keys")
        pending = [request for request in listed["requests"] if request["state"] == "pending"]
    for request in pending:
        ask("approve", str(request["number"]), "--keys=keys")


def test_a_job_says_what_it_waits_for_and_that_every_site_refuses(server, capsys, monkeypatch):  # noqa: F811
    service = demofl.connect(server, token_file="server/admin.token")
    with contextlib.ExitStack() as stack:
        release = threading.Event()
        for name in "abc":
            trainer = Stepper(0, lambda plan: release.wait())
            stack.enter_context(demofl.join(server, trainer, name=name, stay=True, train_unasked=True, wait=False))
        stack.callback(release.set)
        with pytest.raises(demofl.Error, match="Job 1 cannot begin: every site refuses the job; a, b, c .*no dataset 'other'"):
            service.run(start=Stepper(0), dataset="other", progress=False, timeout=60)
        service.job(1).stop()

        many = service.submit(start=Stepper(0))
        assert await_reason(many, "with parties set to 3").startswith("3 of 10 parties joined")
        many.stop()

        service.submit(start=Stepper(0), parties=3, rounds=1)
        last = service.submit(start=Stepper(0), parties=4, rounds=1, lr=0.3)
        assert await_reason(last, "job 3") == "queued behind job 3" == last.info()["waiting"]
        release.set()
        service.job(3).wait(timeout=60)
        owners = stack.enter_context(concurrent.futures.ThreadPoolExecutor()).submit(approve, 3)
        with pytest.warns(demofl.RunWarning, match="keep_model=True") as caught, pytest.raises(demofl.FailedOnWarning) as failed:
            demofl.join(server, Stepper(0), name="d", fail_on_warning=True)
        owners.result()
        assert [found.code for found in failed.value.diagnostics] == ["trainer-ignores-key", "exposed-by-jobs", "final-model-not-loaded"]
        assert sum("The job sets lr" in str(warning.message) for warning in caught) == 4  # once for each node
        result = last.wait(timeout=60, fail_on_warning=True, ignore_warnings=["jobs-expose-site"])
        assert [found.subject for found in result.diagnostics if found.code == "jobs-expose-site"] == ["d"]
        capsys.readouterr()
        monkeypatch.setattr(demofl.remote, "_QUIET_SECONDS", 0)
        with pytest.raises(demofl.Error, match="stopped"):
            many.wait(progress=False)
        assert "Job 2 is waiting: 3 of 10" in capsys.readouterr().err
