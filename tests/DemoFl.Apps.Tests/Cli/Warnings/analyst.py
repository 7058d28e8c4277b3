"""The Python side of DeliveryTests. `serve` offers a trainer for each site; `local` and `service ADDRESS` print both jobs' warnings."""

import os
import sys
import warnings

import demofl
from demofl import serving
from demofl.arrays import FunctionTrainer

SITES = ["north", "east", "south"]


def idle_trainer():
    return FunctionTrainer(lambda weights, plan: demofl.Update(weights, 1, 0.0, 0, 1, held_out=False))


def serve():
    servers = [serving.start(idle_trainer(), f"unix:{os.path.abspath(site)}.sock") for site in SITES]
    print("ready", flush=True)
    servers[0].wait()


def local():
    show(demofl.run, {site: f"{site}.csv" for site in SITES}, "local/study.yaml", folder="runs/python-study")
    show(demofl.run, {site: idle_trainer() for site in SITES}, "local/training.yaml", folder="runs/python-training")


def service(address):
    connected = demofl.connect(address, token_file="admin.token")
    for job in ["study", "training"]:
        show(connected.run, f"service/{job}.yaml", folder=f"runs/python-{job}")


def show(run, *arguments, folder):
    with warnings.catch_warnings(record=True) as caught:
        warnings.simplefilter("always")
        result = run(*arguments, folder=folder, progress=False)
    issued = [warning.message.diagnostic for warning in caught if isinstance(warning.message, demofl.RunWarning)]
    kept = [found for found in result.diagnostics if found.severity == "warning"]
    assert sorted(found.code for found in issued) == sorted(found.code for found in kept), (issued, kept)
    print(*issued, sep="\n")


{"serve": serve, "local": local, "service": service}[sys.argv[1]](*sys.argv[2:])
