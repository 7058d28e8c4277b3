"""Takes a drawn table through `describe` and `check` as its owners would, and asks its sites questions."""

import json
import re

import numpy as np
import pandas as pd

from table_formats import FORMATS

SECONDS = {"s": 1, "days": 86400}
UNLISTED = "(other)"


class Refusal(Exception):
    """A command ended with a message and without a result."""


def ask_sites(host, run, keys, data, members=0):
    """The content of result.json, from a question at level audited."""
    policy = run.parent / "policy.yaml"
    policy.write_text(f"subjects: [{keys['task']}]\nlevel: audited\nby-site: true\n")
    options = [f"--policy={policy}", f"--min-rows={keys.get('min-rows', 10)}", "--no-log", "--no-book"]
    commands = host.federate(run, {**keys, "level": "audited"}, data, *options, members=members)
    if commands[0].code or not (run / "result.json").exists():
        said = [line for command in commands for line in command.errors if "[trust-on-first-use]" not in line]
        events = [json.loads(line) for command in commands for line in command.events]
        reasons = [event["reason"] for event in events if event["event"] == "finished" and event.get("reason")]
        raise Refusal(" ".join(dict.fromkeys(reasons or said)))
    return json.loads((run / "result.json").read_text())


class StudySites:
    """`faults` are those of the draft.

    The owners add the categories that it may not publish, and say that NA is missing where it asks. They answer no other question.
    With an even seed they say that each row is a person. Otherwise the product must find the patients by itself.
    """

    def __init__(self, host, table, seed, folder):
        folder.mkdir(parents=True)
        self.host = host
        self.table = table
        self.folder = folder
        self.faults = []
        self.formats = [str(name) for name in np.random.default_rng([seed, 11]).choice(list(FORMATS), len(table.sites))]
        files = [FORMATS[name](rows, folder / f"site-{i}") for i, (name, rows) in enumerate(zip(self.formats, table.sites))]
        path = folder / "schema.json"
        self.counts_persons = seed % 2 == 1
        person = [] if self.counts_persons else ["--person=none"]
        for i, file in enumerate(files):
            self._command("data", "describe", file, *person, f"--out={path}", f"--with={path}" if i else "--target=outcome")
        for file in files:
            try:
                self._command("data", "check", file, f"--schema={path}")
            except Refusal as refusal:
                self.faults.append(f"the draft does not accept a table that it was made from: {refusal}")
        self.schema = json.loads(path.read_text())
        self.fields = {field["name"]: field for field in self.schema["fields"]}
        for name in table.rows:
            self._complete(self.fields[name], table.rows[name].dropna())
        path.write_text(json.dumps(self.schema, indent=1))
        self.data = [f"{file},mapping={folder}/mapping-{i}.json" for i, file in enumerate(files)]
        for i, file in enumerate(files):
            self._command("data", "check", file, f"--schema={path}", f"--out={folder}/mapping-{i}.json")

    def categories(self, name):
        """The column's categories in the schema's order; none for a number or date."""
        field = self.fields[name]
        if field["type"] == "boolean":
            return [field.get("falseValues", ["false"])[0], field.get("trueValues", ["true"])[0]]
        return field.get("categories", [])

    def pooled(self):
        """The generator's values. The schema supplies only the unit of durations, and which numbers are codes."""
        rows = self.table.rows
        dates = {name: (column - pd.Timestamp(0)).dt.days for name, column in rows.select_dtypes("datetime").items()}
        durations = {
            name: column.dt.total_seconds() / SECONDS[self.fields[name].get("unit", "s")]
            for name, column in rows.select_dtypes("timedelta").items()}
        patients = rows.groupby([self.table.site, "patient"]).ngroup()
        return rows.assign(**dates, **durations, site=self.table.site, patient=patients)

    def keys_of(self, question):
        """The question's job keys. Unless a model names the patients, R takes their rows as independent, which a job must declare."""
        task = question.keys["task"]
        names_patients = "patient" in question.keys.get("formula", "") and task != "validate"  # whose measures have no clusters
        ignores_repeats = self.counts_persons and task != "statistics" and not names_patients
        return {**question.keys, "independent-rows": "true"} if ignores_repeats else question.keys

    def ask(self, name, question):
        """The content of result.json."""
        schema = self.folder / "schema.json"
        if question.only:
            fields = [field if field["name"] in question.only else {**field, "exclude": True} for field in self.schema["fields"]]
            schema = self.folder / f"schema-{name}.json"
            schema.write_text(json.dumps({**self.schema, "fields": fields, "target": question.only[0]}, indent=1))
        return ask_sites(self.host, self.folder / name, {**self.keys_of(question), "schema": schema}, self.data)

    def unwarned(self, question, result):
        """The columns that a question uses without a warning, although their draft has an open question."""
        used = set(re.findall(r"\w+", " ".join(map(str, [*question.keys.values(), *question.only]))))
        doubted = [name for name, field in self.fields.items() if name in used and "question" in field]
        return [name for name in doubted if not any(f"'{name}' has an open question" in warning for warning in result["warnings"])]

    def _command(self, *arguments):
        done = self.host.run(*arguments)
        if done.code:
            raise Refusal(f"{' '.join(map(str, arguments[:3]))} ended with {done.code}: {' '.join([*done.events, *done.errors])}")

    def _complete(self, field, values):
        name = field["name"]
        drafted = [label for label in self.categories(field["name"]) if label not in (UNLISTED, "NA")]
        if "NA" in self.categories(name):
            field["missingValues"] = [*field.get("missingValues", []), "NA"]
        if values.dtype == "category" and values.cat.ordered:
            if drafted != [label for label in values.cat.categories if label in drafted]:
                self.faults.append(f"the draft orders the categories of '{name}' as {drafted}")
            field.update(type="string", categories=list(values.cat.categories))
        elif field["type"] != "boolean" and (drafted or values.dtype == "category"):
            labels = {value if isinstance(value, str) else f"{value:g}" for value in values}
            field["categories"] = drafted + sorted(labels - set(drafted))
        field.pop("rareAs", None)
