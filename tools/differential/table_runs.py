"""Takes a drawn table through `describe`, training, `evaluate` and `predict`, as its owners would."""

import functools
import json
import warnings

import numpy as np
import pandas as pd

import demofl
from harness.command_host import using_program
from table_generator import write_csv
from table_references import classes_of


class Refusal(Exception):
    """A command ended with a message and without a result."""


class TableRun:
    """A trained model. `messages` has everything that the run said beside its progress."""

    def __init__(self, host, table, folder, keys, test_share=None, in_processes=False):
        folder.mkdir(parents=True)
        self.host = host
        self.table = table
        self.folder = folder
        sites = [write_csv(rows, folder / f"site-{i}.csv") for i, rows in enumerate(table.sites)]
        schema = folder / "schema.json"
        for i, site in enumerate(sites):
            self.command("data", "describe", site, f"--out={schema}", f"--with={schema}" if i else f"--target={table.target}")
        draft = json.loads(schema.read_text())
        self.fields = {field["name"]: field for field in draft["fields"]}
        drafted = json.dumps(draft)
        self._name_rare_categories()
        is_edited = json.dumps(draft) != drafted
        for field in draft["fields"]:
            field.pop("question", None)  # The drawn values are all meant as written.
        schema.write_text(json.dumps(draft, indent=1))
        for site in sites if is_edited else []:
            self.command("data", "check", site, f"--schema={schema}")  # Each owner accepts the added categories.
        self._classes = [str(name) for name in classes_of(table)]
        keys = {**keys, "schema": schema}
        if "class-weights" in keys:
            weights = dict(zip(self._classes, keys["class-weights"].split("/")))
            keys["class-weights"] = "/".join(weights[name] for name in self.fields[table.target].get("categories", self._classes))
        data = [f"{site}" if test_share is None else f"{site},test={test_share}" for site in sites]
        self.messages = self._train_in_processes(keys, data) if in_processes else self._train(keys, data)

    @functools.cached_property
    def result(self):
        return demofl.Result(self.folder / "run")

    @property
    def model_path(self):
        return self.result.model_path

    def command(self, *arguments):
        done = self.host.run(*arguments, "--json")
        if done.code:
            raise Refusal(f"{' '.join(arguments[:2])} ended with {done.code}: {' '.join(done.errors)}")
        return done

    def predict(self, frame):
        """The command's predictions and warnings."""
        data = write_csv(frame, self.folder / "new.csv")
        out = self.folder / "predictions.csv"
        done = self.command("model", "predict", self.model_path, f"--data={data}", "--all", f"--out={out}")
        return self._predictions(pd.read_csv(out, float_precision="round_trip")), "\n".join(done.errors)

    def refuses(self, frame, column):
        """Whether the command refuses to predict these rows, and names the column."""
        try:
            self.predict(frame)
        except Refusal as refusal:
            return column in str(refusal)
        return False

    def predict_in_python(self, frame):
        with warnings.catch_warnings(record=True) as caught:
            warnings.simplefilter("always")
            predictions = self._predictions(self.result.predict(frame))
        return predictions, "\n".join(str(warning.message) for warning in caught)

    def evaluate(self, frame):
        data = write_csv(frame, self.folder / "labelled.csv")
        return json.loads(self.command("model", "evaluate", self.result.model_path, f"--data={data}").events[-1])

    def in_table_order(self, probabilities):
        """Reorders columns from the schema's order of classes to the generator's."""
        order = self.fields[self.table.target].get("categories", self._classes)
        return probabilities[:, [order.index(name) for name in self._classes]]

    def _name_rare_categories(self):
        """A draft leaves out the categories with under ten rows at a site, and asks for those that may be public."""
        for name, field in self.fields.items():
            if "fewer than 10 rows" in field.get("question", ""):
                values = self.table.rows[name].dropna().unique()
                known = [name for name in field.get("categories", []) if name != field.get("rareAs")]
                field.pop("rareAs", None)
                field["categories"] = known + sorted({value if isinstance(value, str) else f"{value:g}" for value in values} - set(known))

    def _predictions(self, frame):
        if not self._classes and "class" in frame:
            raise Refusal("describe drafted a numeric target as classes")
        # A number is written with the fewest digits that identify its float32.
        if not self._classes:
            return np.array(frame["predicted"], np.float32).astype(float)
        return np.array(frame[[f"probability {name}" for name in self._classes]], float)

    def _train(self, keys, data):
        # An epsilon that leaves little noise exceeds the budget in a disclosure log.
        allowed = ["--allow=trees", "--allow=joint-trees", "--no-log", *(["--no-book"] if "epsilon" in keys else [])]
        commands = self.host.federate(self.folder / "run", keys, data, *allowed)
        server, *nodes = commands
        events = [json.loads(line) for line in server.events]
        said = _messages(events) + [line for command in commands for line in command.errors if "[trust-on-first-use]" not in line]
        if server.code or not any(event["event"] == "finished" and event.get("checkpoint") for event in events):
            raise Refusal(f"training ended with {server.code}: {' '.join(said[-3:])}")
        return said

    def _train_in_processes(self, keys, data):
        events = []
        try:
            with using_program(self.host.program):
                result = demofl.run(data, keys, folder=self.folder / "run", progress=False, on_event=events.append)
        except demofl.Error as error:
            raise Refusal(f"training ended: {error}") from error
        return _messages(events) + [diagnostic.text for diagnostic in result.diagnostics]


def _messages(events):
    return [json.dumps(event) for event in events if event["event"] != "round"]
