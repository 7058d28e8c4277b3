"""Kills a leader, a party, the coordinator and the driver, each in the middle of a call of site functions."""

import math
import multiprocessing
import os
import pathlib
import signal

import numpy as np
from function_hospitals import Hospitals, fit
from harness.service import FOUR_SITES
from harness.waiting import JOB_SECONDS, wait_for

import demofl

VICTIMS = ["a leader", "a party", "the coordinator", "the driver"]
STEPS = 2 + len(VICTIMS)


def drive(hospitals, job, results):
    sites = hospitals.open(job=job)
    results.send(fit(sites, STEPS, str(hospitals.gates)))
    sites.detach()


def start_driver(hospitals, job):
    context = multiprocessing.get_context("fork")
    receiver, sender = context.Pipe(duplex=False)
    driver = context.Process(target=drive, args=(hospitals, job, sender))
    driver.start()
    hospitals.callback(kill_driver, driver)
    return driver, receiver


def kill_driver(driver):
    """The package starts the program in a session of its own, so it is killed too."""
    if driver.is_alive():
        lists = pathlib.Path(f"/proc/{driver.pid}/task").glob("*/children")
        children = [child for file in lists for child in file.read_text().split()]
        for process in [driver.pid, *map(int, children)]:
            os.kill(process, signal.SIGKILL)
    driver.join()


def reach_mid_call(hospitals, step):
    """Lets all but one site upload their results. Returns a leader among them, and the party that is still computing."""
    wait_for(lambda: all(hospitals.starts(step, name) for name in hospitals.names), f"step {step + 1}")
    leaders = [leader.rpartition("-")[0] for leader in hospitals.status()["leaders"]]
    held = next(name for name in hospitals.names if name not in leaders)
    uploads = {name: hospitals.uploads(name) for name in leaders}
    for name in leaders:
        hospitals.hold(step, name).unlink()
    wait_for(lambda: all(hospitals.uploads(name) > before for name, before in uploads.items()), f"the uploads of step {step + 1}")
    return leaders[0], held


def chaos(servers=1):
    with Hospitals(FOUR_SITES, servers) as hospitals:
        hospitals.start_servers()
        hospitals.start_nodes()
        with hospitals.open_approved() as sites:
            undisturbed, _ = fit(sites, STEPS, str(hospitals.gates))
        hospitals.forget_steps()

        # The limit leaves no room for a second charge.
        sites = hospitals.open_approved(max_calls=STEPS)
        sites.detach()
        for step in range(1, len(VICTIMS) + 1):
            for name in hospitals.names:
                hospitals.hold(step, name).touch()
        driver, results = start_driver(hospitals, sites.job)
        for step, victim in enumerate(VICTIMS, start=1):
            leader, held = reach_mid_call(hospitals, step)
            print(f"  step {step + 1}: killing {victim}")
            if victim == "the driver":
                kill_driver(driver)
                driver, results = start_driver(hospitals, sites.job)
            elif victim == "a party":
                hospitals.crash(held)
                wait_for(lambda: hospitals.starts(step, held) > 1, f"{held} to compute again")
            else:
                hospitals.crash(leader if victim == "a leader" else hospitals.coordinator())
            hospitals.hold(step, held).unlink()

        assert results.poll(JOB_SECONDS), "the driver has not finished"
        beta, totals = results.recv()
        driver.join()
        assert np.array_equal(beta, undisturbed), f"the fit is {beta} instead of {undisturbed}"
        for step, total in enumerate(totals):
            draws = [hospitals.draws(step, name) for name in hospitals.names]
            assert all(len(own) == 1 for own in draws), f"step {step + 1} was computed more than once: {draws}"
            assert total == math.fsum(own[0] for own in draws), f"step {step + 1} has the total of other draws"

        with hospitals.open(job=sites.job) as again:
            assert fit(again, STEPS, str(hospitals.gates))[1] == totals, "the stored totals differ"
            try:
                again.call("power", {"exponent": 1}, returns=0.0)
                raise AssertionError("a call beyond max-calls was answered")
            except demofl.SiteFunctionError as error:
                assert sorted(error.faults) == sorted((name, "limit") for name in FOUR_SITES), error.faults
        print(f"  the fit equals the undisturbed one bit for bit, and each of {STEPS} calls was computed and charged once at each site")
