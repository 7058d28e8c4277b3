"""Three training jobs of two authors take turns, with a query if the nodes have tables. Each must equal that job alone."""

import json
import pathlib
import urllib.request
import warnings

import numpy as np
import pandas as pd
from harness.service import SITES, Service
from owners import LR, MODULES, PARTIES, TRAINERS, Setup, keys_of, start_of, trainer_of

import demofl
from demofl._command.program import ask

TABLE_JOBS = {
    "networks": [
        {"model": "mlp:8", "rounds": 20, "server_optimizer": "adam", "evaluate_every": 3},
        {"model": "mlp:4", "rounds": 20, "on_party_lost": "wait", "momentum": 0.5},
        {"model": "mlp:6", "rounds": 20, "ring": 64}],
    "fits": [{"model": "linear"}, {"task": "trees", "rounds": 4}, {"model": "mlp:4", "rounds": 20, "layout": "rotating"}],
    "nine sites": [
        {"model": "mlp:4", "rounds": 6, "rule": "group-median:3", "start": "earlier/best.safetensors"},
        {"model": "mlp:6", "rounds": 12},
        {"model": "mlp:8", "rounds": 12}],
}
"""With nine sites, a round could open without some of them, and a step of the groups takes several turns."""

SHORT_JOB = "short job"
IN_ORDER = ["script", "function", "flower"]
"""The trainers whose state DemoFl cannot keep."""

_QUERY = {"task": "regression", "schema": "schema.json", "formula": "age ~ arm"}
_KITS_SLICE = 600
_SHORT_SLICE = 15
_ROUND_AND_SWITCH = 2
"""In seconds. A round of these tables takes milliseconds."""

_SECONDS = 240
_ROUNDING = {"rtol": 2e-5, "atol": 2e-5}
"""Nodes round and dither their updates with secret random numbers, so two runs of one job differ in the last bits, too."""


def draws(seed):
    return [{"parties": parties, "seed": seed} for parties in [*TABLE_JOBS, SHORT_JOB, *TRAINERS]]


def quick():
    return draws(0)[:1]


def check(draw):
    kind = draw["parties"]
    if kind == SHORT_JOB:
        return _check_short_job(draw["seed"])
    with warnings.catch_warnings(record=True) as caught, Service() as service:
        warnings.simplefilter("always")
        pages = service.start_server("--time-slice=1ms", "--http-port=0")["pages"]
        jobs = (_join_tables if kind in TABLE_JOBS else _join_trainers)(service, kind, draw["seed"])
        ada, bob = (_analyst(service, name) for name in ("ada", "bob"))

        # A paused job holds the queue until all three are submitted.
        paused = ada.submit(**{**jobs[-1], "rounds": 100_000})
        service.await_event(paused, "roundStarted")
        _operate(service, pages, "hold?job=1")
        service.await_event(paused, "held")
        mixed = [author.submit(**job) for author, job in zip([ada, ada, bob], jobs)]
        _operate(service, pages, "end?job=1")
        if kind in TABLE_JOBS:
            jobs.append({**_QUERY, "parties": jobs[0]["parties"]})
            mixed.append(bob.submit(**jobs[-1]))
        results = [job.wait(progress=False, timeout=_SECONDS) for job in mixed]
        warned = _warnings_in(caught)

        alone = []
        for job, result in zip(jobs, results):
            alone.append(ada.submit(**job))
            _require_equal(result, alone[-1].wait(progress=False, timeout=_SECONDS))
        assert warned <= _warnings_in(caught), f"taking turns warns: {warned}"

    switches = sum(len(service.events(job, "suspended")) for job in mixed)
    assert (switches == 0) == (kind in IN_ORDER), f"{switches} switches"
    if switches:
        cost = (_seconds_of(service, mixed) - sum(_seconds_of(service, [job]) for job in alone)) / switches
        print(f"{switches} switches of {cost:.2f} s each, which is {cost / _KITS_SLICE:.2%} of a kit's time slice")
        assert cost <= 0.05 * _KITS_SLICE
    return "equal"


def _check_short_job(seed):
    """Another author's job of one round starts within a slice and a round."""
    with Service() as service:
        service.start_server(f"--time-slice={_SHORT_SLICE}s")
        job = _join_tables(service, "networks", seed)[2]
        ada, bob = (_analyst(service, name) for name in ("ada", "bob"))
        long = ada.submit(**{**job, "rounds": 100_000})
        service.await_event(long, "roundStarted")
        short = bob.submit(**{**job, "rounds": 1})
        short.wait(progress=False, timeout=_SECONDS)

    waited = _moment(service, short, "startedUnixMs") - _moment(service, long, "startedUnixMs")
    print(f"the short job started {waited:.2f} s after the long one, with a slice of {_SHORT_SLICE} s")
    assert _SHORT_SLICE <= waited <= _SHORT_SLICE + _ROUND_AND_SWITCH
    return "equal"


def _join_tables(service, kind, seed):
    ask("data", "example", "trial", "--out=trial")
    ask("data", "describe", "trial/north.csv", "--target=died", "--out=schema.json")
    pathlib.Path("policy.yaml").write_text("level: audited\nsubjects: [regression, trees]\n")
    parts = 1
    if kind == "nine sites":
        parts = 3
        _train_earlier_model()
    for site in SITES:
        service.start_node(site, f"--data=trial/{site}.csv", "--policy=policy.yaml", f"--count={parts}", f"--parts={parts}")
    return [{**job, "schema": "schema.json", "parties": 3 * parts, "seed": seed, "heartbeat": "30s"} for job in TABLE_JOBS[kind]]


def _train_earlier_model():
    """A robust rule takes the preprocessing from its start model."""
    parties = [f"--party=trial/{site}.csv" for site in SITES]
    ask("run", "--folder=earlier", "--set=model=mlp:4", "--set=schema=schema.json", "--set=rounds=1", *parties)


def _join_trainers(service, kind, seed):
    setup = Setup(kind, seed, local=kind in (*MODULES, "flower", "custom"))
    for party in PARTIES:
        node = demofl.join(service.address, trainer_of(setup, party), name=f"site-{party}", stay=True, train_unasked=True, wait=False)
        service.enter_context(node)
    return [{**keys_of(setup, LR * job), "start": start_of(setup._replace(start=job)), "rounds": 20, "parties": 3} for job in (1, 2, 3)]


def _analyst(service, name):
    service.operate("token", "create", name, "--role=analyst", f"--out={name}.token")
    return demofl.connect(service.address, token_file=f"{name}.token")


def _operate(service, pages, operation):
    token = service.token_file.read_text().strip()
    request = urllib.request.Request(f"{pages}operate/{operation}", method="POST", headers={"Authorization": f"Bearer {token}"})
    urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=_SECONDS).close()


def _moment(service, job, field):
    """In seconds."""
    record = json.loads((service.job_folder(job) / "job.json").read_text())
    return int(record[field]) / 1000


def _seconds_of(service, jobs):
    started = min(_moment(service, job, "startedUnixMs") for job in jobs)
    ended = max(_moment(service, job, "endedUnixMs") for job in jobs)
    return ended - started


def _warnings_in(caught):
    """Takes the codes out of the list."""
    codes = {warning.message.code for warning in caught if warning.category is demofl.RunWarning}
    caught.clear()
    return codes


def _require_equal(result, alone):
    if alone.model_path is None:
        assert alone.tables
        for name in alone.tables:
            pd.testing.assert_frame_equal(result[name], alone[name], check_exact=True)
        return
    if alone.model_path.suffix == ".json":
        assert result.model_path.read_text() == alone.model_path.read_text(), "the trees differ"
    else:
        for name in alone.model.keys() - {"solver.totals"}:  # a convex estimator counts the examples in random slots of that tensor
            np.testing.assert_allclose(result.model[name], alone.model[name], err_msg=name, **_ROUNDING)
    pd.testing.assert_frame_equal(result.history, alone.history, **_ROUNDING)
