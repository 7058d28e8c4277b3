"""The README's claims about training, uploads and recovery."""

import math
import time

import numpy as np
from claims_sites import README_JOB, Sites, large_example, readme_example, steps_between, weighted_mean
from harness.processes import of_kind
from harness.service import FOUR_SITES, SITES, finish
from harness.waiting import wait_for
from scipy.optimize import brentq
from scipy.stats import norm

_ALL_ROUNDS = [len(SITES)] * README_JOB["rounds"]
_LEADERS = 3
_FAILOVER_SECONDS = 10


def same_model(federation):
    """The README's example trains, without approval or warning, and equals federated averaging."""
    model, datasets = readme_example()
    federation.start_server()
    sites = Sites(federation, model, datasets)
    result = finish(sites.submit(**README_JOB))
    sites.require_averaging(result, _ALL_ROUNDS)
    assert not result.warnings, result.warnings
    assert sites.accuracy(result, datasets) > 0.9


def upload(federation):
    """Each site uploads a large model's size once, within 1 %. A leader uploads twice as much with the layout rotating."""
    federation.start_server()
    sites = Sites(federation, *large_example(SITES), metered=True)
    sites.require_averaging(finish(sites.submit(rounds=3)), [3, 3, 3])
    for index in (1, 2):
        np.testing.assert_allclose(list(sites.uploads(index).values()), [1, 1, 1], rtol=0.01)

    sites.require_averaging(finish(sites.submit(rounds=3, layout="rotating")), [3, 3, 3])
    for index in (1, 2):
        np.testing.assert_allclose(list(sites.uploads(index).values()), [2, 2, 2], rtol=0.01)


def dropout(federation):
    """Under continue, a lost site causes a warning. Each leader uploads twice. Three sites cannot lose one, so there are four."""
    federation.start_server()
    sites = Sites(federation, *large_example(FOUR_SITES), "--allow-continue", metered=True)
    job = sites.submit_and_hold(2, rounds=4, on_party_lost="continue")
    (lost,) = set(FOUR_SITES) - set(federation.leaders())
    # A leader leaves out a party whose loss it knows of, so the site is lost after the leaders' uploads.
    sizes = {name: sites.by_name[name].link.uploaded + 4 * sites.by_name[name].calls[1].received.size for name in federation.leaders()}
    for name in sizes:
        sites.by_name[name].released.set()
    wait_for(lambda: all(sites.by_name[name].link.uploaded >= size for name, size in sizes.items()), "the leaders' uploads")
    federation.kill(lost)

    result = finish(job)
    sites.require_averaging(result, [4, 3, 3, 3])
    np.testing.assert_allclose(list(sites.uploads(2).values()), [2, 2, 2], rtol=0.01)
    np.testing.assert_allclose(list(sites.uploads(3).values()), [1, 1, 1], rtol=0.01)
    exposed = [diagnostic.text for diagnostic in result.diagnostics if diagnostic.code == "party-exposed"]
    assert any(lost in text for text in exposed), f"no warning names {lost}: {result.warnings}"


def leader_returns(federation):
    """Three sites alone repeat the round once their lost leader is back."""
    federation.start_server()
    sites = Sites(federation, *readme_example())
    job = sites.submit_and_hold(3, **README_JOB)
    leader = federation.leaders()[0]
    federation.kill(leader)
    federation.await_event(job, "aborted")
    sites.release()
    federation.await_event(job, "waitingForNodes")
    assert len(federation.events(job, "round")) == 2, "a round is committed without the leader"
    federation.restart(leader)
    sites.require_averaging(finish(job), _ALL_ROUNDS)
    assert sites.by_name[leader].trainings == [1, 2, 3, 3, 4, 5]
    assert not federation.events(job, "replaced")


def leader_replaced(federation):
    """With leaders without data, another node replaces a lost leader within the round, and no site trains twice."""
    spares = ["spare-1", "spare-2", "spare-3", "spare-4"]
    federation.require_certificates()
    federation.start_server()
    for name in spares:
        federation.start_node(name, "--no-data")
    sites = Sites(federation, *readme_example())
    job = sites.submit_and_hold(3, **README_JOB, candidates=",".join(spares))
    assert set(federation.leaders()) < set(spares), f"the leaders are {federation.leaders()}"
    for name in spares:
        wait_for(lambda: of_kind(federation.processes[name].events, "keysEstablished"), f"the keys of {name}")
    held = federation.events(job, "roundStarted")[-1]["round"]
    federation.kill(federation.leaders()[0])
    assert federation.await_event(job, "resumed")["round"] == held
    sites.release()
    sites.require_averaging(finish(job), _ALL_ROUNDS)
    assert not federation.events(job, "aborted")
    assert all(site.trainings == [1, 2, 3, 4, 5] for site in sites), "a site has trained twice"


def failover(federation):
    """Three servers fail over within seconds: from the coordinator's death until all sites have the next model."""
    federation.start_cluster(["s1", "s2", "s3"])
    sites = Sites(federation, *readme_example())
    job = sites.submit_and_hold(3, **README_JOB)
    (coordinator,) = [server["name"] for server in federation.analyst.status()["servers"] if server["coordinates"]]
    killed = time.monotonic()
    federation.kill(coordinator)
    sites.release()
    sites.require_averaging(finish(job), _ALL_ROUNDS)
    seconds = max(site.calls[4].began for site in sites) - killed
    print(f"  the next round begins {seconds:.1f} s after the coordinator is killed")
    assert seconds < _FAILOVER_SECONDS


def privacy(federation):
    """The noise that one leader adds to DP-SGD is what the job's epsilon requires."""
    epsilon = 3
    lr = 2  # this and the next three are the documented defaults
    clip = 0.5
    rate = 0.05
    delta = 1e-5
    federation.start_server()
    sites = Sites(federation, *readme_example())
    result = finish(sites.submit(epsilon=epsilon, rounds=100))
    batch = rate * sum(site.rows for site in sites)
    noise = [(before - after) * batch / lr - sum(sums.values()) for before, after, sums in sites.rounds(result)]
    multiplier = np.std(noise) / math.sqrt(_LEADERS) / clip
    measured = _epsilon_of(multiplier, rate, len(noise), delta)
    print(f"  the measured noise multiplier {multiplier:.3f} gives epsilon {measured:.2f}")
    assert abs(measured / epsilon - 1) < 0.1


def compression(federation):
    """With 8 bits a site uploads a quarter of the model, and the model stays close to federated averaging."""
    federation.start_server()
    sites = Sites(federation, *large_example(SITES, least_rows=800), metered=True)
    result = finish(sites.submit(rounds=5, compress=8))
    np.testing.assert_allclose(list(sites.uploads(2).values()), [0.25] * 3, rtol=0.02)
    rounds = list(sites.rounds(result))
    expected = sum(weighted_mean(answers) - before for before, _, answers in rounds)
    moved = sum(after - before for before, after, _ in rounds)
    error = np.linalg.norm(moved - expected) / np.linalg.norm(expected)
    print(f"  the change of the model is within {error:.1%} of averaging in float64")
    assert error < 0.1


def poisoning(federation):
    """One party ruins the mean, but not the median. A robust rule over three sites needs the layout plain."""
    model, datasets = readme_example()
    federation.start_server()
    sites = Sites(federation, model, datasets, "--allow-plain")
    sites.by_name["south"].is_poisoning = True
    mean = sites.accuracy(finish(sites.submit(**README_JOB)), datasets)
    result = finish(sites.submit(**README_JOB, rule="median", layout="plain"))
    for _, after, answers in sites.rounds(result):
        assert steps_between(after, np.median(list(answers.values()), axis=0)) <= 4
    median = sites.accuracy(result, datasets)
    print(f"  the accuracy is {mean:.0%} with the mean, and {median:.0%} with the median")
    assert mean < 0.7 and median > 0.85


def approval(federation):
    """Under require-approval, no site trains before the last owner has approved, and an identical job asks again."""
    federation.start_server()
    sites = Sites(federation, *readme_example(), "--require-approval")
    for request in (1, 2):
        job = sites.submit(**README_JOB)
        for name in SITES[:-1]:
            federation.approve(name, request)
        federation.await_approval_of(job, SITES[-1])
        assert not any(site.calls for site in sites), "a site trains before the job is approved"
        federation.approve(SITES[-1], request)
        sites.require_averaging(finish(job), _ALL_ROUNDS)


def _epsilon_of(multiplier, rate, steps, delta):
    """Gaussian differential privacy (Dong, Roth and Su, 2022) by the central limit theorem, for replacing one example."""
    mu = 2 * rate * math.sqrt(steps * math.sinh(multiplier ** -2))
    return brentq(lambda epsilon: norm.cdf(mu / 2 - epsilon / mu) - math.exp(epsilon) * norm.cdf(-mu / 2 - epsilon / mu) - delta, 0, 500)
