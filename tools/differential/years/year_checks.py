"""Compares a federation with its model after a step. Access and the list of jobs must be right at once; the rest may take a moment."""

import shutil

import year_code
import year_metrics
from harness.waiting import NotYet, eventually, expect, require
from year_members import fetch

CONSOLE_STATES = {"done": "succeeded", "failed": "failed", "stopped": "stopped", "runs": "open", "waits": "open"}


def check(federation):
    """Returns the coordinator's name."""
    federation.model.run_jobs()
    coordinator = eventually(lambda: check_views(federation))
    eventually(lambda: expect("the processes that jobs have left", year_code.processes_under(federation.folder), {}))
    check_revoked_keys(federation)
    return coordinator


def check_views(federation):
    model = federation.model
    servers = [federation.processes[name] for name in model.serving]
    for server in servers:
        check_revoked_tokens(model, server)
    for name in model.serving + model.online:
        expect(f"readiness of {name}", federation.processes[name].fetch("/readyz"), (200, "ready\n"))
    coordinator = find_coordinator(federation)
    for server in servers:
        check_console(model, server, server.name == coordinator)
        for name, token in [*model.named_tokens.items(), *[(name, federation.token(name)) for name in model.people]]:
            expect(f"the answer of {server.name} to {name}", server.fetch("/results.json", token)[0], 200)
    jobs = check_jobs(federation)
    check_status(federation)
    for server in servers:
        year_metrics.check_server(federation, server, server.name == coordinator, jobs)
    for name in model.online:
        year_metrics.check_node(federation.processes[name])
    return coordinator


def find_coordinator(federation):
    if not federation.model.is_cluster:
        return federation.model.servers[0]
    views = [federation.processes[name].json("/console.json").get("servers", []) for name in federation.model.serving]
    named = [[row["name"] for row in view if row["coordinates"]] for view in views]
    expect("the number of coordinators", len(named[0]), 1)
    expect("each server's coordinator", named, [named[0]] * len(named))
    expect("the coordinator runs", named[0][0] in federation.model.serving, True)
    return named[0][0]


def check_revoked_tokens(model, server):
    for token, name in model.revoked_tokens.items():
        require(server.fetch("/results.json", token)[0] in (401, 503), f"{server.name} accepts a revoked token of {name}")


def check_revoked_keys(federation):
    """Starts each removed node from a copy of its folder, which knows nothing of the removal."""
    servers = ",".join(f"https://127.0.0.1:{federation.ports[name, 'grpc']}" for name in federation.model.serving)
    for original, name in federation.model.revoked_keys.items():
        folder = federation.copy(original)
        port = federation.ports["revoked", "http"]
        shutil.copy(federation.office / "organiser" / "ca.crt", folder)
        node = federation.host.start(*federation.node_command(folder, port), f"--server={servers}", "--json", "--exit-with-input")
        try:
            eventually(lambda: expect_refusal(name, fetch(port, "/readyz")))
        finally:
            node.end_input()
            node.wait()
        shutil.rmtree(folder)


def expect_refusal(name, readiness):
    status, reason = readiness
    if status != 503 or not ("roster" in reason or "revoked" in reason):
        raise NotYet(f"the revoked key of {name} is not refused: its node says {status} {reason}")


def listed_jobs(model):
    return {number: (job.name, "open" if job.state in ("stalled", "running") else job.state) for number, job in model.jobs.items()}


def check_jobs(federation):
    model = federation.model
    jobs = {job["number"]: job for job in federation.ask("job", "list")}
    names = {number: job["name"] for number, job in jobs.items()}
    require(names == {number: job.name for number, job in model.jobs.items()}, f"`job list` has {names}, expected {model.jobs}")
    for number, job in jobs.items():
        state = job["state"].removeprefix("JOB_STATE_").lower()
        expect(f"job {number}", "open" if state in ("waiting", "running") else state, listed_jobs(model)[number][1])
    for number in model.numbers("succeeded"):
        expect(f"the rounds of job {number}", jobs[number]["roundsCommitted"], 2)
    for number in model.numbers("stalled"):
        waiting = jobs[number]["waiting"]
        expect(f"the sites in '{waiting}'", [name for name in model.jobs[number].sites if name in waiting], model.awaited(number))
    return jobs


def check_members(model, subject, members):
    expect(subject, {row["name"]: row["online"] for row in members}, {name: name in model.online for name in model.sites})


def check_servers(model, subject, servers):
    expected = {name: name in model.serving for name in model.servers} if model.is_cluster else {}
    expect(subject, sorted((row["name"], row["reached"]) for row in servers), sorted(expected.items()))
    expect(f"{subject} that join or leave", [row["words"] for row in servers if "joins" in row["words"] or "leaves" in row["words"]], [])


def check_status(federation):
    model = federation.model
    [status] = federation.ask("status")
    expect("the roster's version in `status`", int(status["rosterVersion"]), model.roster_version)
    check_members(model, "the members in `status`", status["members"])
    check_servers(model, "the servers in `status`", status["servers"])
    expect("the nodes in `status`", sorted(node["name"] for node in status["nodes"] if not node.get("left")), sorted(model.online))
    expect("the warnings in `status`", status["warnings"], [])
    waiting = [line.split(":")[0] for line in status["waiting"]]
    expect("the waiting jobs in `status`", waiting, [f"job {n}" for n in model.numbers("stalled")])
    if model.serving == model.servers:
        expect("the advice in `status`", status["advice"], "")


def check_console(model, server, coordinates):
    console = server.json("/console.json")
    jobs = {job["number"]: (job["name"], CONSOLE_STATES[job["state"]]) for job in console.get("jobs", [])}
    expect(f"the jobs in the console of {server.name}", jobs, listed_jobs(model))
    check_servers(model, f"the servers in the console of {server.name}", console.get("servers", []))
    members = server.json("/results.json")["members"]
    if coordinates or members:
        check_members(model, f"the members in the console of {server.name}", members)
