"""Ledgers with default settings on drawn tables, beside scikit-learn on the pooled rows: scripts/differential ledgers --help."""

import argparse
import collections
import contextlib
import json
import socket
import sys
import tempfile
from pathlib import Path

import numpy as np

import table_references as references
from harness.command_host import CommandHost
from table_generator import draw_table, write_csv
from table_owners import FAILURES, OWNERS, shortfall_of, skill, tally, verdict_of, with_owner
from table_runs import Refusal, TableRun

Outcome = collections.namedtuple("Outcome", "shortfall verdict group text")

# So many seeds of each follow each other.
LINEAR = 60
NETWORKS = 12


class LocalLedger(TableRun):
    """`demofl run` splits the pooled rows. `messages` has the warnings."""

    @property
    def model_path(self):
        return self.folder / "run" / "model.safetensors"

    def _train(self, keys, data):
        pooled = write_csv(self.table.rows, self.folder / "pooled.csv")
        split = data[0].rpartition(",")[2]
        settings = _settings({**keys, "data": f"csv:{pooled},{split}"})
        return _warnings(self.command("run", f"--folder={self.folder / 'run'}", *settings, "--diagnostics=json"))


class InstitutionsLedger(LocalLedger):
    """Each site is an institution with its own table."""

    def _train(self, keys, data):
        names = [f"site-{i}" for i in range(len(data))]
        folder = self.folder
        for name in names:
            self.command("keys", "node", f"--name={name}", f"--out={folder / name}-keys")
        with contextlib.ExitStack() as stack:
            ports = [stack.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in names]
        addresses = [f"{folder / name}-keys/{name}.pub=https://127.0.0.1:{port}" for name, port in zip(names, ports)]
        self.command("keys", "peers", "--run=drawn", f"--out={folder / 'peers.yaml'}", *addresses)
        common = [
            *_settings(keys), f"--peers={folder / 'peers.yaml'}", "--listen=127.0.0.1", "--allow-ledger", "--no-log",
            "--stay=2s", "--json", "--diagnostics=json", "--exit-with-input"]
        if float(keys["epsilon"]):
            (folder / "policy.yaml").write_text("max-epsilon: 1000\n")
            common.append(f"--policy={folder / 'policy.yaml'}")
            # The tables are synthetic, so their bounds are public.
            schema = json.loads(keys["schema"].read_text())
            for field in schema["fields"]:
                field.pop("drafted", None)
            keys["schema"].write_text(json.dumps(schema))
        commands = [
            self.host.start(
                "institution", f"--name={name}", f"--keys={folder / name}-keys", f"--data={table}", f"--folder={folder / place}", *common)
            for name, table, place in zip(names, data, ["run", *names[1:]])]
        try:
            for command in commands:
                if command.wait().code:
                    raise Refusal(f"an institution ended with {command.code}: {' '.join(command.errors)}")
        finally:
            for command in commands:
                command.end_input()
        return [warning for command in commands for warning in _warnings(command)]


def _settings(keys):
    return [f"--set={key}={value}" for key, value in keys.items()]


def _warnings(command):
    """The warning about drafted bounds concerns privacy, and excuses no model."""
    diagnostics = [json.loads(line) for line in command.errors if line.startswith("{")]
    return [found["text"] for found in diagnostics if found["severity"] == "warning" and found["code"] != "bounds-drafted"]


def check(host, seed, folder, overrides):
    """Every other draw runs among institutions, where the kinds of owners take turns. Every fifth has noise."""
    random = np.random.default_rng([seed, 11])
    target = str(random.choice(["binary", "classes", "rare"]))
    rows = int(random.choice([300, 1000, 2500, 12000])) * (3 if target == "rare" else 1)
    is_local = seed % 2 == 0
    owner = "alike" if is_local else OWNERS[seed % 3]
    table, odd_site = with_owner(draw_table(seed, target=target, rows=rows, fresh=10000), owner, seed)
    keys = {"layout": "ledger", "epsilon": int(random.choice([1, 10, 100])) if seed % 5 == 4 else 0}
    if is_local:
        keys.update(parties=int(random.choice([3, 3, 5])), partition=str(random.choice(["iid", "iid", "dirichlet:1"])))
    if seed % (LINEAR + NETWORKS) >= LINEAR:
        keys["model"] = str(random.choice(["mlp:8", "mlp:32", "mlp:16,8"]))
    keys.update(overrides)
    is_network = keys.get("model", "softmax") != "softmax"
    group = "of a network" if is_network else "without noise"
    if float(keys["epsilon"]):
        group = "with noise"
    place = "local" if is_local else f"institutions, {'alike' if odd_site is None else owner}"
    text = f"seed {seed}: {table}; {place}; {' '.join(f'{key}={value}' for key, value in keys.items() if key != 'layout')}"
    # A network's warning of overfitting needs held-out rows.
    held_out = 0.2 if is_network else 0
    reference = skill(table, (references.network if is_network else references.linear)(table, keys, seed, held_out))
    if is_network:
        reference = max(reference, skill(table, references.linear(table, keys, seed, held_out)))
    try:
        run = (LocalLedger if is_local else InstitutionsLedger)(host, table, folder, keys, test_share=held_out)
        run.command("ledger", "verify", folder / "run")
        shortfall = shortfall_of(skill(table, run.predict(table.fresh)[0]), reference)
    except Refusal as refusal:
        return Outcome(np.inf, "faulty", group, f"{text}\n    {refusal}")
    messages = list(dict.fromkeys(run.messages))
    verdict = verdict_of(shortfall, is_warned=bool(messages), has_mistake=odd_site is not None)
    return Outcome(shortfall, verdict, group, "\n    ".join([text, *messages]))


def show(outcome):
    print(f"{outcome.verdict}, shortfall {outcome.shortfall:.3f}, {outcome.text}", flush=True)


def summarise(title, outcomes):
    print(f"\n{len(outcomes)} ledgers {title}: {tally(outcomes)}. The worst:")
    for outcome in sorted(outcomes, reverse=True)[:3]:
        show(outcome)


def main():
    parser = argparse.ArgumentParser(prog="scripts/differential ledgers", description="Compares drawn ledgers with scikit-learn.")
    parser.add_argument("--host", required=True, help="DemoFl.CommandHost.dll, which the script supplies")
    parser.add_argument("--first", type=int, default=0, help="the first seed")
    parser.add_argument("--draws", type=int, default=LINEAR + NETWORKS, help="the number of ledgers")
    parser.add_argument("--local", action="store_true", help="skip the draws among institutions")
    parser.add_argument("--set", action="append", default=[], metavar="KEY=VALUE", help="a job key for every draw, such as garbage=1")
    parser.add_argument("--keep", type=Path, metavar="FOLDER", help="keep the tables, schemas and runs here")
    options = parser.parse_args()
    overrides = dict(setting.split("=", 1) for setting in options.set)
    outcomes = []
    with CommandHost(options.host) as host:
        for seed in range(options.first, options.first + options.draws):
            if options.local and seed % 2:
                continue
            with tempfile.TemporaryDirectory(prefix="demofl-") as temporary:
                outcomes.append(check(host, seed, (options.keep or Path(temporary)).absolute() / str(seed), overrides))
            show(outcomes[-1])
    for group in dict.fromkeys(outcome.group for outcome in outcomes):
        summarise(group, [outcome for outcome in outcomes if outcome.group == group])
    return int(any(outcome.verdict in FAILURES for outcome in outcomes))


if __name__ == "__main__":
    sys.exit(main())
