"""Compares linear models of public tables with and without merging rare categories: scripts/differential categories --help."""

import argparse
import json
import os
import shutil
import sys
import tempfile
from dataclasses import dataclass, field
from pathlib import Path

import pandas as pd
from sklearn.metrics import accuracy_score, roc_auc_score

import demofl
from harness.command_host import CommandHost

LARGEST_CHANGE = 0.005
DEFAULT_TABLES = Path(__file__).resolve().parents[2].parent / "shared" / "tables"


@dataclass
class Dataset:
    """The owners' files in the folder of this name, beside a test.csv."""

    name: str
    files: list[str]
    target: str
    positive: str
    missing: dict[str, list[str]] = field(default_factory=dict)
    categories: dict[str, list[str]] = field(default_factory=dict)


@dataclass
class Score:
    accuracy: float
    auc: float
    merged: list[str]

    def __str__(self) -> str:
        return f"accuracy {self.accuracy:.4f}, AUC {self.auc:.4f}, merged in: {', '.join(self.merged) or 'no column'}"


HEART = Dataset(
    "heart",
    ["cleveland.csv", "hungarian.csv", "switzerland.txt", "long-beach.csv"],
    target="disease",
    positive="1",
    missing={
        **{column: ["-9"] for column in ["fbs", "restecg", "thalach", "exang", "oldpeak", "slope", "ca", "thal"]},
        **{column: ["-9", "0"] for column in ["trestbps", "chol"]},
    },
    categories={"cp": ["1", "2", "3", "4"], "restecg": ["0", "1", "2"], "slope": ["1", "2", "3"], "thal": ["3", "6", "7"]},
)
CHURN = Dataset(
    "churn",
    ["operator-1.csv", "operator-2.csv", "operator-3.xlsx", "operator-4.tsv", "operator-5.csv.gz"],
    target="Churn",
    positive="Yes",
)


class Consortium:
    """The owners of one dataset. They work on copies, because a node writes its disclosure log beside its table."""

    def __init__(self, host: CommandHost, dataset: Dataset, tables: Path, folder: Path) -> None:
        self.host = host
        self.dataset = dataset
        self.tables = tables / dataset.name
        self.folder = folder / dataset.name
        self.schema = self.folder / "schema.json"
        self._agree()

    def score(self, name: str, level: str, *node_options: str) -> Score:
        """Trains on all the owners' rows, without earlier disclosure logs, and predicts the test rows."""
        copies = self._copy(name)
        policy = copies / "policy.yaml"
        policy.write_text("level: audited\n")
        sites = [f"{self._mapped(copies / file)},test=0" for file in self.dataset.files]
        keys = {"schema": self.schema, "model": "linear", "level": level, "heartbeat": "10s"}
        commands = self.host.federate(copies / "run", keys, sites, f"--policy={policy}", *node_options)
        if commands[0].code:
            raise RuntimeError(f"the training failed: {[line for command in commands for line in [*command.errors, *command.events[-1:]]]}")

        result = demofl.Result(copies / "run")
        risks = result.predict(self._mapped(copies / "test.csv")).iloc[:, -1]
        truth = pd.read_csv(copies / "test.csv", dtype=str)[self.dataset.target] == self.dataset.positive
        merged = [found.subject for found in result.diagnostics if found.code == "rare-categories-merged"]
        return Score(accuracy_score(truth, risks > 0.5), roc_auc_score(truth, risks), merged)

    def _agree(self) -> None:
        """Drafts the schema, declares its coded columns as categories, and accepts each file's proposed mapping."""
        copies = self._copy("draft")
        declared = self.folder / "declared.json"
        declared.write_text(json.dumps({"fields": {column: {"missing": codes} for column, codes in self.dataset.missing.items()}}))
        self._data("describe", copies / self.dataset.files[0], f"--target={self.dataset.target}", f"--out={self.schema}")
        for file in self.dataset.files[1:]:
            self._data("describe", copies / file, f"--with={self.schema}", f"--mapping={declared}", f"--out={self.schema}")

        schema = json.loads(self.schema.read_text())
        for index, column in enumerate(schema["fields"]):
            if column["name"] in self.dataset.categories:
                schema["fields"][index] = {"name": column["name"], "type": "string", "categories": self.dataset.categories[column["name"]]}
        self.schema.write_text(json.dumps(schema))
        for file in [*self.dataset.files, "test.csv"]:
            self._data("check", copies / file, f"--schema={self.schema}", f"--mapping={declared}", f"--out={self.folder / file}.json")

    def _copy(self, name: str) -> Path:
        copies = self.folder / name
        copies.mkdir(parents=True)
        for file in [*self.dataset.files, "test.csv"]:
            shutil.copyfile(self.tables / file, copies / file)
        return copies

    def _mapped(self, table: Path) -> str:
        return f"{table},mapping={self.folder / table.name}.json"

    def _data(self, *arguments: object) -> None:
        done = self.host.run("data", *arguments, "--no-accept")
        if done.code:
            raise RuntimeError(f"{arguments[:2]} ended with {done.code}: {done.errors}")


def compare(consortium: Consortium, draws: int) -> bool:
    """Prints the scores, and returns whether merging alone changes the accuracy little enough.

    Without disclosure logs, the two levels differ only in the merging. With them, level strict also adds noise to the counts, and
    changes the means and scales of columns in which a site has few values.
    """
    kept = consortium.score("kept", "audited", "--no-book")
    merged = consortium.score("merged", "strict", "--no-book")
    change = merged.accuracy - kept.accuracy
    is_close = abs(change) <= LARGEST_CHANGE
    print(f"{consortium.dataset.name}\n  without merging: {kept}\n  with merging:    {merged}")
    print(f"  Merging changes the accuracy by {change:+.4f}, which is {'within' if is_close else 'NOT within'} {LARGEST_CHANGE}.")
    for draw in range(1, draws + 1):
        noisy = consortium.score(f"noisy-{draw}", "strict")
        print(f"  all of level strict, draw {draw} ({noisy.accuracy - kept.accuracy:+.4f}): {noisy}", flush=True)
    return is_close


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/differential categories", description=__doc__.partition(":")[0] + ".")
    parser.add_argument("--host", required=True, help="DemoFl.CommandHost.dll, which the script supplies")
    parser.add_argument(
        "--tables",
        type=Path,
        default=os.environ.get("DEMOFL_TABLES", DEFAULT_TABLES),
        metavar="FOLDER",
        help="the owners' tables, in the folders heart (UCI) and churn (IBM); DEMOFL_TABLES sets the default, now %(default)s",
    )
    parser.add_argument("--draws", type=int, default=3, help="the number of further runs with the noise of level strict; 3 by default")
    options = parser.parse_args()
    for dataset in [HEART, CHURN]:
        if not (options.tables / dataset.name).is_dir():
            parser.error(f"nothing is compared, because there is no folder {options.tables / dataset.name}. Name its parent with --tables")

    with tempfile.TemporaryDirectory(prefix="demofl-") as folder, CommandHost(options.host) as host:
        verdicts = [compare(Consortium(host, dataset, options.tables, Path(folder)), options.draws) for dataset in [HEART, CHURN]]
    return 0 if all(verdicts) else 1


if __name__ == "__main__":
    sys.exit(main())
