"""Steps of a careless operator or a log rotation, which change the files that running servers and nodes append to."""

import os

from harness.waiting import eventually, expect, require
from year_checks import find_coordinator
from year_federation import ADMINISTRATOR
from year_job_steps import await_whole_round, can_train, check_report, is_idle
from year_steps import step


def remove(file, spare):
    file.unlink()


def rotate(file, spare):
    file.rename(spare)
    file.touch()


def empty(file, spare):
    os.truncate(file, 0)


def cut(file, spare):
    os.truncate(file, file.stat().st_size // 2)


def replace_by_earlier_copy(file, spare):
    spare.write_bytes(file.read_bytes()[:-1])
    spare.replace(file)


def damage(federation, random, logs):
    """Draws a fault for each pair of a process's name and a file. That process must restore the file, and warn."""
    expected = []
    for name, file in logs:
        process = federation.processes[name]
        expected.append((process, file, file.read_bytes(), process.errors.count(f"{file} was ")))
        fault = random.choice([remove, rotate, empty, cut, replace_by_earlier_copy])
        fault(file, federation.folder / "copies" / federation.unique(fault.__name__))
    for process, file, content, warnings in expected:
        eventually(lambda: expect(f"{process.name} warns of {file}", process.errors.count(f"{file} was ") > warnings, True))
        require(file.read_bytes().startswith(content), f"{file} has lost records")


def node_logs(federation):
    return [(name, max((federation.folder / name).glob(f"**/node-log/{name}/*.jsonl"))) for name in federation.model.online]


def verify_node_logs(federation):
    for name, file in node_logs(federation):
        federation.run("node", "log", "--verify", "--name", name, "--keys", file.parents[2])


@step(weight=4)
def damage_idle_logs(federation, random):
    logs = [(name, federation.folder / name / "run" / log) for name in federation.model.serving for log in ("audit.jsonl", "agreement")]
    logs = [(name, file) for name, file in logs if file.exists()]
    damage(federation, random, logs + node_logs(federation))
    verify_node_logs(federation)
    for _, file in logs:
        if file.name == "audit.jsonl":
            federation.run("audit", "verify", file.parent)


@step(when=lambda federation: can_train(federation) and is_idle(federation), weight=4)
def damage_logs_during_training(federation, random):
    """A crash then shows that the restored journal is the one in use."""
    model = federation.model
    number = federation.submit(ADMINISTRATOR, model.online, "rounds=100000", "tenure=0")
    await_whole_round(federation, number)
    coordinator = eventually(lambda: find_coordinator(federation))
    folder = federation.folder / coordinator / "run" / "jobs" / f"{number:04}"
    damage(federation, random, [(coordinator, folder / "journal"), (coordinator, folder / "events.jsonl"), *node_logs(federation)])
    federation.stop(coordinator)
    if random.random() < 0.5:
        (folder / "report.json").unlink(missing_ok=True)
    federation.start(coordinator)
    await_whole_round(federation, number)
    federation.run("job", "stop", number, federation.profile())
    model.jobs[number].state = "stopped"
    check_report(federation, number)
    verify_node_logs(federation)
