"""Steps of the analysts. At most one job waits at a time, because the model does not know the schedule."""

import json

from harness.waiting import eventually, expect, require
from year_checks import check, find_coordinator
from year_federation import ADMINISTRATOR
from year_metrics import by_kind
from year_steps import step


def can_train(federation):
    return len(federation.model.online) >= 3


def is_idle(federation):
    return not federation.model.numbers("stalled")


@step(when=can_train, weight=4)
def submit(federation, random):
    federation.submit(random.choice(federation.model.people), federation.model.online)


@step(when=lambda federation: is_idle(federation) and federation.model.online != federation.model.sites, weight=6)
def submit_for_absent_site(federation, random):
    federation.submit(random.choice(federation.model.people), list(federation.model.sites))


@step(when=is_idle)
def submit_with_mistyped_site(federation, random):
    fails = random.random() < 0.5
    number = federation.submit(ADMINISTRATOR, [*federation.model.sites, "mistyped"], f"gather-deadline={int(fails)}s")
    if fails:
        federation.model.jobs[number].state = "failed"


@step(when=lambda federation: not is_idle(federation), weight=2)
def stop_job(federation, random):
    [number] = federation.model.numbers("stalled")
    federation.refused("or stop it", "job", "delete", number, federation.profile())
    federation.run("job", "stop", number, federation.profile())
    federation.model.jobs[number].state = "stopped"


@step(when=lambda federation: federation.model.numbers("succeeded", "failed", "stopped"))
def delete_job(federation, random):
    """Deletes the newest one, whose number is the most likely to be used again."""
    number = max(federation.model.numbers("succeeded", "failed", "stopped"))
    federation.run("job", "delete", number, federation.profile())
    del federation.model.jobs[number]


@step(when=lambda federation: federation.model.numbers("succeeded"))
def download_results(federation, random):
    for number in federation.model.numbers("succeeded"):
        folder = federation.folder / "copies" / federation.unique("results")
        federation.run("job", "download", number, "--out", folder, federation.profile())
        require((folder / "model.safetensors").exists(), f"job {number} has no model")


def check_report(federation, number):
    """The report of a stopped job has every committed round, or says that it does not."""
    def stopped_job():
        [job] = [job for job in federation.ask("job", "list") if job["number"] == number]
        expect(f"job {number}", job["state"], "JOB_STATE_STOPPED")
        return job

    committed = eventually(stopped_job)["roundsCommitted"]
    folder = federation.folder / "copies" / federation.unique("results")
    federation.run("job", "download", number, "--out", folder, federation.profile())
    report = json.loads((folder / "report.json").read_text())
    rows = len(report["rounds"])
    codes = [found["code"] for found in report["diagnostics"]]
    require(("report-incomplete" in codes) == (rows < committed), f"the report has {rows} of {committed} rounds, and says {codes}")


def operate(federation, operation):
    server = federation.processes[find_coordinator(federation)]
    expect(f"the answer to '{operation}'", server.fetch(f"/operate/{operation}", federation.token(ADMINISTRATOR), "POST")[0], 202)


def await_whole_round(federation, number):
    """Waits for a round that begins from now on, and that every site of the job is in."""
    def rounds():
        return [event for name in federation.model.serving for event in by_kind(federation.job_log(name, number))["round"]]

    def has_continued():
        return any(event["round"] > last + 2 and event["intersection"] == len(federation.model.online) for event in rounds())

    last = max((event["round"] for event in rounds()), default=-2)
    eventually(lambda: expect("the training continues", has_continued(), True))


@step(when=lambda federation: can_train(federation) and is_idle(federation), weight=2)
def crash_during_training(federation, random):
    """Pauses the training afterwards, so that the gauges of a running job stand still for the comparison."""
    model = federation.model
    number = federation.submit(ADMINISTRATOR, model.online, "rounds=100000", "tenure=0")
    model.jobs[number].state = "running"
    await_whole_round(federation, number)
    victim = random.choice([eventually(lambda: find_coordinator(federation)), random.choice(model.online)])
    federation.stop(victim)
    federation.start(victim)
    await_whole_round(federation, number)
    eventually(lambda: operate(federation, "hold"))
    eventually(lambda: expect("the phase", federation.ask("status")[0]["phase"], "Held"))
    check(federation)
    federation.run("job", "stop", number, federation.profile())
    model.jobs[number].state = "stopped"
    check_report(federation, number)
