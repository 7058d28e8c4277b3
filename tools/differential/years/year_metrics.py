"""The expected value of every metric. A series without an expectation is a violation, so a new metric needs one here.

Gauges come from the model. Counters of elections and rounds depend on timing, so they come from the events of nodes and jobs.
A series is named without `demofl_`, and followed by its labels' values in the order of the labels' names.
"""

import collections
import math
import re
import shutil
from dataclasses import dataclass

from harness.waiting import expect, require

STATES = ("waiting", "running", "stalled", "succeeded", "failed", "stopped")
K_MIN = 3
# The time between a command and the model's look at the clock.
CLOCK_SECONDS = 30
# The test cannot know these labels' values, and compares their sum.
SUMMED = ("leaders_lost_total", "reorganisation_duration_seconds_count", "node_crypto_duration_seconds_count")

compared = set()


@dataclass(eq=False)
class Between:
    low: float
    high: float = math.inf

    def __eq__(self, value):
        return value is not None and self.low <= value <= self.high


def near(value, tolerance):
    return Between(value - tolerance, value + tolerance)


def is_counter(series):
    return series.split()[0].endswith(("_total", "_count"))


def scrape(process):
    values = collections.defaultdict(float)
    for name, labels, value in re.findall(r"^demofl_(\w+)(\{.*\})? (\S+)$", process.fetch("/metrics")[1], re.MULTILINE):
        if not name.endswith(("_bucket", "_sum")) and "error_type" not in labels:
            values[name if name in SUMMED else " ".join([name, *re.findall(r'="([^"]*)"', labels)])] += float(value)
    for series, before in process.counters.items():
        require(values[series] >= before, f"the counter {series} of {process.name} falls from {before} to {values[series]}")
    process.counters = {series: value for series, value in values.items() if is_counter(series)}
    return values


def compare(process, expected, earlier_counters=None):
    values = scrape(process)
    for series, earlier in (earlier_counters or {}).items():
        values[series] -= earlier
    pairs = {series: (values.get(series, 0 if is_counter(series) else None), expected.get(series)) for series in {*values, *expected}}
    expect(f"metrics of {process.name} as (seen, expected)", {series: pair for series, pair in pairs.items() if pair[0] != pair[1]}, {})
    compared.update(series.split()[0] for series in values)


def by_kind(events):
    kinds = collections.defaultdict(list)
    for event in events:
        kinds[event["event"]].append(event)
    return kinds


def disk_gauges(folder):
    disk = shutil.disk_usage(folder)
    return {"disk_size_bytes": disk.total, "disk_available_bytes": near(disk.free, 2**26)}


def cluster_gauges(model, coordinates):
    return {
        "server_coordinates": int(coordinates),
        "server_votes": 1,
        "server_behind": 0,
        "servers reached": len(model.serving),
        "servers missing": len(model.servers) - len(model.serving),
    }


def run_gauges(present, keyed):
    return {"nodes present": present, "nodes keyed": keyed, "relay_mailbox_depth short": 0, "relay_mailbox_depth bulk": 0}


def round_gauges(parties, last_round):
    return {
        **run_gauges(parties, parties),
        "heartbeat_duration_seconds_count": Between(1),
        "round_selected": parties,
        "round_intersection": parties,
        "round_minimum": K_MIN,
        "clip_rate_ratio": last_round["clippedShare"],
        "model_loss": near(last_round["loss"], 1e-4),
        "model_accuracy_ratio": near(last_round["accuracy"], 1e-4),
    }


def coordinator_counters(events):
    rounds = events["round"]
    repeated = sum("overflow" in event for event in events["aborted"])
    calibrated = sum("node" not in event for event in events["calibrated"])
    outcomes = {"committed": len(rounds), "calibrated": calibrated, "evaluated": len(events["evaluated"]),
                "repeated": repeated, "aborted": len(events["aborted"]) - repeated}
    expected = {
        "elections_total": len(events["electionStarted"]),
        "election_duration_seconds_count": len(events["leadersSeated"]),
        "key_agreement_duration_seconds_count": len(events["keysReady"]),
        "leaders_lost_total": len(events["leaderLost"]),
        "reorganisation_duration_seconds_count": Between(len(events["resumed"]), len(events["reorganising"])),
        "round_dropouts_total": sum(event["parties"] - event["intersection"] for event in rounds),
        "heartbeat_duration_seconds_count": Between(0),
        "round_phase_duration_seconds_count reseal": Between(0, len(events["reorganising"])),
    }
    for outcome, count in outcomes.items():
        expected[f"rounds_total {outcome}"] = count
        expected[f"round_duration_seconds_count {outcome}"] = count
    whole = max(0, len(rounds) - len(events["roundTakenUp"]))
    begun = len(events["roundStarted"]) + len(events["roundTakenUp"]) + len(events["reorganising"])
    # A round with one possible set has no release of its own, and relays nothing.
    releases = sum(event["stage"] == "Releasing" for event in events["stageReached"])
    released = max(0, releases - (begun - whole))
    for phase in ("upload", "closing", "release", "commit"):
        expected[f"round_phase_duration_seconds_count {phase}"] = Between(released if phase == "release" else whole, begun)
    # The softmax model has 650 parameters of at least four bytes each.
    for account in ("vectors receive", "models transmit"):
        expected[f"relay_io_bytes_total {account}"] = Between(whole * 650 * 4)
    # A leader releases at least the 32 bytes of its key.
    expected["relay_io_bytes_total sums receive"] = Between(released * 32)
    for account in ("relay receive", "relay transmit"):
        expected[f"relay_io_bytes_total {account}"] = Between(released)
    for account in ("control receive", "control transmit"):
        expected[f"relay_io_bytes_total {account}"] = Between(whole)
    return expected


def node_counters(events):
    aborted = sum(event["aborted"] is not None for event in events["roundEnded"])
    committed = len(events["roundEnded"]) - aborted
    joined = len(events["roundJoined"]) + len(events["calibrating"])
    expected = {
        "node_slots_total": len(events["slotTaken"]),
        "node_rounds_total committed": committed,
        "node_rounds_total aborted": aborted,
        "node_rounds_total declined": len(events["declined"]),
        "node_crypto_duration_seconds_count": Between(committed),
        "node_step_duration_seconds_count sum": Between(0) if events["slotTaken"] else 0,
    }
    for step in ("fetch", "train", "mask", "send"):
        expected[f"node_step_duration_seconds_count {step}"] = Between(min(1, committed, joined), joined + len(events["resealed"]))
    return expected


@dataclass
class Reading:
    """A server at its last comparison."""

    failovers: int
    counters: dict
    logs: dict


def counter_increases(last, failovers, logs, coordinates):
    """Job logs are replicated, so after a start or failover they do not say which server has counted an event."""
    if last is None or last.failovers != failovers:
        return dict.fromkeys(coordinator_counters(by_kind([])), Between(0))
    news = [event for number, log in logs.items() for event in log[len(last.logs.get(number, [])):]]
    return coordinator_counters(by_kind(news if coordinates else []))


def check_server(federation, server, coordinates, listed_jobs):
    model = federation.model
    last = server.last_reading
    logs = {number: federation.job_log(server.name, number) for number in model.jobs}
    failovers = len(by_kind(server.events)["follows"])
    now = federation.calendar.now()
    expected = {
        **disk_gauges(federation.folder),
        **counter_increases(last, failovers, logs, coordinates),
        **{f"jobs {state}": len(model.numbers(state)) for state in STATES},
        "nodes_online": len(model.online) if coordinates else 0,
        "tls_certificate_expiry_seconds": near(model.expiry[server.name] - now, CLOCK_SECONDS),
    }
    if model.is_cluster:
        expected |= cluster_gauges(model, coordinates)
    if model.numbers("failed"):
        ended = max(int(listed_jobs[number]["endedUnixMs"]) for number in model.numbers("failed"))
        expected["job_failure_age_seconds"] = near(now - ended / 1000, 2)
    if coordinates:
        for number in model.numbers("stalled"):
            expected |= run_gauges(len(model.jobs[number].sites) - len(model.awaited(number)), 0)
            for site in model.awaited(number):
                expected[f"job_waits {'offline' if site in model.sites else 'roster'} {number} {site}"] = 1
        for number in model.numbers("running"):
            expected |= round_gauges(len(model.jobs[number].sites), by_kind(logs[number])["round"][-1])
    compare(server, expected, last and last.counters)
    server.last_reading = Reading(failovers, server.counters, logs)


def check_node(node):
    compare(node, node_counters(by_kind(node.events)))
