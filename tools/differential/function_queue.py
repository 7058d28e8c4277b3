"""A job of site functions in a service's queue: other jobs, two drivers, a changed program, its idle-deadline, a backup and a failover."""

import math
import shutil

from function_hospitals import Hospitals
from harness.service import finish
from harness.waiting import wait_for

import demofl
from demofl._command.program import ask


def powers(hospitals, sites, *exponents):
    for exponent in exponents:
        total = sites.call("power", {"exponent": exponent}, returns=0.0)
        assert math.isclose(total, hospitals.total_power(exponent), rel_tol=1e-12), f"the total for the exponent {exponent} is {total}"


def refusal_of(action):
    try:
        action()
    except demofl.Error as error:
        return str(error)
    raise AssertionError("it was not refused")


def queue():
    with Hospitals() as hospitals:
        hospitals.start_servers()
        hospitals.start_nodes("--allow=statistics")
        north = hospitals.names[0]
        first = hospitals.open_approved()
        powers(hospitals, first, 1, 2, 2)
        assert hospitals.uploads(north) == 3, "equal arguments at another position have reused a total"

        finish(hospitals.analyst.submit(task="statistics", schema="schema.json"))
        powers(hospitals, first, 3)
        print("  an idle job gives way to a query, and then answers its next call")

        before = hospitals.uploads(north)
        second = hospitals.open(job=first.job)
        powers(hospitals, second, 1, 2)
        assert hospitals.uploads(north) == before, "a stored call was computed again"
        powers(hospitals, second, 4, 3)
        assert hospitals.uploads(north) == before + 2, "a call after the first mismatch has reused a total"
        assert "another driver" in refusal_of(lambda: powers(hospitals, first, 5)).lower()
        first.detach()
        second.close()
        print("  a second driver gets the stored totals until its calls differ, and displaces the first")

        sleepy = hospitals.open_approved(idle_deadline="1s")
        powers(hospitals, sleepy, 1)
        sleepy.detach()
        wait_for(lambda: hospitals.analyst.job(sleepy.job).state == "stopped", "the idle-deadline")
        print("  a job without calls stops at its idle-deadline")

        ask("backup", "create", "server", "backup.tar")
        hospitals.kill("server")
        shutil.rmtree("server/jobs")
        ask("backup", "restore", "backup.tar", "restored")
        shutil.move("restored/jobs", "server/jobs")
        hospitals.restart("server")
        hospitals.status()
        with hospitals.open(job=first.job) as restored:
            powers(hospitals, restored, 1, 2, 4, 3)
            assert "closed" in refusal_of(lambda: powers(hospitals, restored, 5))
        print("  a backup has every stored total")


def failover():
    with Hospitals(servers=3) as hospitals:
        hospitals.start_servers()
        hospitals.start_nodes()
        sites = hospitals.open_approved()
        powers(hospitals, sites, 0)
        exponents = [0]
        for lost in hospitals.servers:
            hospitals.kill(lost)
            later = range(len(exponents), len(exponents) + 3)
            powers(hospitals, sites, *later)
            exponents += later
            hospitals.restart(lost)
            wait_for(lambda: all(s["reached"] and int(s["behind"]) == 0 for s in hospitals.status()["servers"]), f"{lost} to catch up")
        sites.detach()

        before = hospitals.uploads(hospitals.names[0])
        hospitals.kill(hospitals.coordinator())
        hospitals.status()
        with hospitals.open(job=sites.job) as again:
            powers(hospitals, again, *exponents)
        assert hospitals.uploads(hospitals.names[0]) == before, "a stored call was computed again"
        print("  each server has missed three calls, and a new coordinator still has every total")
