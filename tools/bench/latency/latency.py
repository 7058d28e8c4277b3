"""The latency suites: rounds between sites that each have their own link. Linux only.

DEMOFL names the program, and DEMOFL_BASELINE an earlier release's. Flower takes part if this Python has flwr.
DEMOFL_TIMELINE=1 prints when bytes arrived in the last round of each run.
"""

import argparse
import importlib.util
import os
import signal
import sys

import numpy as np

from linked_run import PACKAGE, TRIAL_SITES, LinkedRun
from site_link import SiteLink

FLOWER = ["flower"] if importlib.util.find_spec("flwr") else []
BASELINE = ["baseline"] if os.environ.get("DEMOFL_BASELINE") else []
PARAMETERS = 2_500_000
MODEL_BYTES = 4 * PARAMETERS
ROUND_TRIP = 0.1


def row(name, unit, ours, reference=None, most=None):
    """Without a reference, the ratio that ``most`` bounds is the figure itself."""
    reference = np.ones(len(ours)) if reference is None else reference
    return {"name": name, "unit": unit, "ours": list(ours), "reference": list(reference), "most": most}


def in_turns(name, unit, references, turns, measure, most=None):
    setups = ["secure", *references]
    taken = {setup: [] for setup in setups}
    for turn in range(turns):
        for setup in setups[::-1 if turn % 2 else 1]:
            taken[setup].append(measure(setup))
    rows = [row(f"{name}-{setup}", unit, taken["secure"], taken[setup], most) for setup in references]
    return rows or [row(name, unit, taken["secure"])]


def round_trips(turns):
    """The slope of a small round's time between two delays, which alternate within one run."""
    block = 4

    def alternate(run):
        for link in run.links:
            link.set_round_trip(ROUND_TRIP * (1 + len(run.commits) // block % 2))

    for sites, most in (3, 1.2), (5, 2.2):
        run = LinkedRun("secure", [SiteLink(ROUND_TRIP) for _ in range(sites)], alternate).train(1000, block * (2 * turns + 1))
        # The first block warms up, and each block's first round has both delays.
        blocks = np.median(run.seconds()[block - 1:].reshape(-1, block)[:, 1:], axis=1)
        yield row(f"round-trips-{sites}", "trips", (blocks[::2] - blocks[1::2]) / ROUND_TRIP, most=most)

    def measure(setup):
        return np.median(LinkedRun(setup, [SiteLink(ROUND_TRIP) for _ in range(3)]).train(1000, 12).seconds())

    yield from in_turns("small-round", "s", ["plain", *FLOWER], turns, measure)


def slow_links(turns):
    def measure(setup):
        return np.median(LinkedRun(setup, [SiteLink(0.04, up=50, down=200) for _ in range(3)]).train(PARAMETERS, 4).seconds())

    return in_turns("10-mb-round", "s", ["plain", *FLOWER], turns, measure, most=1.1)


def uploads(_):
    """The busiest site's upload. Of ten sites, a party drops out halfway through its upload in round 4, and a leader in round 6."""
    def drop_out(run):
        if len(run.commits) == 3:
            run.links[-1].break_after(MODEL_BYTES // 2)
        if len(run.commits) == 5:
            run.links[0 if run.leads(0) else 1].break_after(MODEL_BYTES // 2)

    # A slow download keeps the next round's uploads apart from a commit's event.
    three = LinkedRun("secure", [SiteLink(ROUND_TRIP, down=200) for _ in range(3)]).train(PARAMETERS, 3)
    yield row("upload-3", "models", [max(three.busiest_uploads()) / MODEL_BYTES], most=1.03)
    keys = "candidates=site-0,site-1,site-2,site-3", "on-party-lost=continue"
    ten = LinkedRun("secure", [SiteLink(ROUND_TRIP, down=200) for _ in range(10)], drop_out).train(PARAMETERS, 6, *keys)
    summed = [event["intersection"] for event in ten.seen("round")]
    if summed != [10, 10, 10, 9, 9, 8]:
        raise RuntimeError(f"The sums had {summed} parties, so the dropouts were not the planned ones.")
    second, third, party_lost, fifth, leader_lost = ten.busiest_uploads() / MODEL_BYTES
    yield row("upload-10", "models", [max(second, third, fifth)], most=1.03)
    yield row("upload-party-lost", "models", [party_lost], most=2.03)
    yield row("upload-leader-lost", "models", [leader_lost], most=2.03)


def trial(task, *settings):
    def measure(setup):
        return LinkedRun(setup, [SiteLink(ROUND_TRIP) for _ in TRIAL_SITES]).analyse_trial(task, *settings)

    return lambda turns: in_turns(task, "s", BASELINE, turns, measure)


SUITES = {
    "round-trips": round_trips,
    "rate": slow_links,
    "bytes": uploads,
    "trees": trial("trees", "rounds=20", "max-depth=3"),
    "cox": trial("cox", "formula=Surv(days, died) ~ arm + age", "level=audited"),
}


def holds(measured: dict) -> bool:
    return measured["most"] is None or bool(np.median(np.divide(measured["ours"], measured["reference"])) <= measured["most"])


def text_of(name, unit, ours, reference, most):
    ratios = np.divide(ours, reference)
    text = f"{name}: {np.median(ours):.4g} {unit}, reference {np.median(reference):.4g}, ratio {np.median(ratios):.4g} of {ratios.round(3)}"
    return text if most is None else f"{text}; at most {most}: {'ok' if np.median(ratios) <= most else 'MISSED'}"


def main():
    parser = argparse.ArgumentParser(prog="scripts/bench latency", description=__doc__)
    parser.add_argument("suites", nargs="+", choices=SUITES)
    parser.add_argument("--turns", type=int, default=3, help="alternating runs of each setup")
    arguments = parser.parse_args()
    sys.path.insert(0, str(PACKAGE))
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    is_missed = False
    for suite in arguments.suites:
        for measured in SUITES[suite](arguments.turns):
            print(text_of(**measured), flush=True)
            is_missed |= not holds(measured)
    return int(is_missed)


if __name__ == "__main__":
    sys.exit(main())
