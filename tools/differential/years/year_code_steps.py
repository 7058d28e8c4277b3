"""Steps in which the servers lose a job while its code runs at the sites. The check after each step finds any process that is left."""

import json
from random import Random

import year_code
from harness.waiting import eventually, expect, require
from year_checks import check
from year_federation import ADMINISTRATOR, Federation
from year_job_steps import await_whole_round
from year_server_steps import restore, wipe
from year_steps import step


def approve_code(federation: Federation, site: str) -> None:
    approve = ["approve", "--config", federation.folder / site / "node.yaml"]

    def pending_request() -> str:
        requests = json.loads("".join(federation.run(*approve, "--json").events))["requests"]
        pending = [request["id"] for request in requests if request["state"] == "pending"]
        expect(f"the pending requests at {site}", len(pending), 1)
        return pending[0]

    request = eventually(pending_request)
    federation.run(*approve, request, "--show")
    federation.run(*approve, request)


def start_code_job(federation: Federation) -> None:
    """Returns when the code trains at every site. The sites opt in at the first such job, so that other years need no sandbox."""
    model = federation.model
    if not federation.accepts_code:
        federation.accepts_code = True
        federation.stop(*model.sites, gracefully=True)
    federation.start(*[site for site in model.sites if site in model.down])
    check(federation)

    keys = year_code.write_inputs(federation.folder / "copies" / federation.unique("code"))
    number = federation.submit(ADMINISTRATOR, model.online, *keys, task=[])
    for site in model.online:
        approve_code(federation, site)
    await_whole_round(federation, number)
    for site in model.online:
        running = year_code.processes_under(federation.folder / site)
        require("sleep" in running.values(), f"the search for processes misses the code's daemon at {site}: {running}")


@step(when=lambda federation: federation.backups)
def restore_while_code_runs(federation: Federation, random: Random) -> None:
    start_code_job(federation)
    restore(federation, random)


@step()
def wipe_while_code_runs(federation: Federation, random: Random) -> None:
    start_code_job(federation)
    wipe(federation, random)
