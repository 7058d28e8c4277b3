"""Institutions have a fixed membership and no queue, so they have no year. This compares their metrics during one run."""

import year_metrics
from harness.waiting import eventually, expect
from year_members import DATA

NAMES = ("north", "east", "south")
DIRECT = ("vectors receive", "relay receive", "relay transmit")
FETCHES = "node_step_duration_seconds_count fetch"
# The softmax model's 650 parameters, and the most that its frames add.
MODEL_BYTES = 650 * 4
FRAME_BYTES = 100


def check_institutions(federation):
    keys = federation.folder / "keys"
    peers = federation.folder / "peers.yaml"
    for name in NAMES:
        federation.run("keys", "node", "--name", name, "--out", keys)
    addresses = [f"{keys / name}.pub=https://127.0.0.1:{federation.ports[name, 'peers']}" for name in NAMES]
    federation.run("keys", "peers", "--run=year", "--out", peers, *addresses)
    for name in NAMES:
        federation.launch(
            name, "institution", f"--name={name}", f"--peers={peers}", f"--keys={keys}", f"--folder={federation.folder / name}",
            "--listen=127.0.0.1", f"--port={federation.ports[name, 'peers']}", f"--http-port={federation.ports[name, 'http']}",
            f"--data={DATA}", f"--set=data={DATA}", "--set=model=softmax", "--set=rounds=100000", "--set=tenure=0")
    coordinator = eventually(lambda: find_coordinator(federation))
    # The other two keep their majority but cannot train, so their metrics stand still.
    federation.stop(next(name for name in NAMES if name != coordinator))
    eventually(lambda: compare(federation))


def find_coordinator(federation):
    for name, process in federation.processes.items():
        expect(f"readiness of {name}", process.fetch("/readyz")[0], 200)
    found = [name for name, process in federation.processes.items() if year_metrics.scrape(process).get("round_intersection")]
    expect("the number of coordinators that have committed a round", len(found), 1)
    return found[0]


def compare(federation):
    coordinator = find_coordinator(federation)
    fetches = sum(year_metrics.scrape(process).get(FETCHES, 0) for process in federation.processes.values())
    for name, process in federation.processes.items():
        events = year_metrics.by_kind(process.events)
        expected = {
            **year_metrics.disk_gauges(federation.folder),
            **year_metrics.coordinator_counters(events),
            **year_metrics.node_counters(events),
            "nodes_online": 2 if name == coordinator else 0,
            # An institution fetches a model from the coordinator only if the round's request overtakes its own copy.
            FETCHES: year_metrics.Between(0, len(events["roundJoined"])),
            "relay_io_bytes_total models transmit": 0,
            # Shares take the direct links between the institutions.
            **{f"relay_io_bytes_total {account}": 0 for account in DIRECT},
        }
        if name == coordinator:
            # The stopped institution's fetches are unknown, but it made at most one in a round.
            most = (fetches + len(events["roundStarted"])) * (MODEL_BYTES + FRAME_BYTES)
            expected["relay_io_bytes_total models transmit"] = year_metrics.Between(fetches * MODEL_BYTES, most)
            # Without a server's test set, the parties measure the model.
            last = events["round"][-1]
            measured = {**last, "loss": last["trainingLoss"], "accuracy": last["trainingAccuracy"]}
            expected |= year_metrics.round_gauges(3, measured) | year_metrics.run_gauges(2, year_metrics.Between(0, 2))
        year_metrics.compare(process, expected)
