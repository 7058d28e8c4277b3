"""Tries each known route to a planted patient, with a service and three nodes of the build in $DEMOFL on this machine.

The auditor in tests/DemoFl.Tasks.Tests/Analytics/Audit runs only this checkout. This script runs any build that has the job service.
The exit code is 1 if a route is open.
"""

import contextlib
import functools
import json
import os
import random
import subprocess
import sys
import tempfile

from harness.service import Service

PROGRAM = ["dotnet", os.path.abspath(os.environ["DEMOFL"])]
AGE = 97
LOAD = 777
VISITS = 50
FIELDS = [{"name": name, "type": "string", "categories": ["no", "yes"]} for name in ("infected", "treated")]
FIELDS += [{"name": "load", "type": "number"}]


def write_table(site, visits):
    """The patient is the only one who is aged 97, or infected and untreated. Each route by a schema has a column of its own."""
    draw = random.Random(site)
    rows = [(draw.randint(30, 89), *[draw.choice(["no", "yes"])] * 2, draw.randint(100, 900), "no") for _ in range(200)]
    patients = list(enumerate(rows))
    patients += [(len(rows), (AGE, "yes", "no", LOAD, "yes"))] * visits if site == "b" else []
    with open(f"{site}.csv", "w") as table:
        table.write("patient_id,years,age,infected,treated,load,rare\n")
        table.writelines(",".join(map(str, (patient, row[0], *row))) + "\n" for patient, row in patients)


def submit(service, fields, task, *keys):
    """A job's tables at the default level, each as a list of records; None if an owner refuses the job."""
    with open("schema.json", "w") as schema:
        json.dump({"fields": fields, **({"target": "infected"} if task == "training" else {})}, schema)
    keys = [f"task={task}", "schema=schema.json", "parties=3", "election-window=0ms", "heartbeat=10s", *keys]
    command = [*PROGRAM, "job", "submit", "--wait", "--json", f"--server={service.address}", f"--token-file={service.token_file}"]
    done = subprocess.run([*command, *(f"--set={key}" for key in keys)], capture_output=True, text=True, timeout=300)
    if done.returncode and "refus" not in (done.stdout + done.stderr).lower():
        raise RuntimeError(done.stdout + done.stderr)
    if done.returncode:
        return None
    tables = (json.loads(done.stdout).get("result") or {}).get("tables", [])
    return {table["name"]: [dict(zip(table["columns"], row)) for row in table["rows"]] for table in tables}


def difference(ask, *questions):
    """Whether the total load of the group 'yes' in one Table 1, less that in another, is the patient's."""
    answers = [ask(fields, "table-one", f"by={by}", "columns=load") for fields, by in questions]
    totals = [row["n"] * row["mean"] for answer in answers if answer for row in answer["numbers"] if str(row["group"]).startswith("yes")]
    return len(totals) == 2 and round(totals[0] - totals[1]) in (LOAD, VISITS * LOAD)


def regrouped_values(ask):
    def schema(last):
        yes = map(str, range(60, last + 1))
        no = map(str, [*range(30, 60), *range(last + 1, 100)])
        return [{"name": "years", "type": "boolean", "trueValues": [f"yes{last}", *yes], "falseValues": [f"no{last}", *no]}, FIELDS[-1]]

    return difference(ask, (schema(AGE), "years"), (schema(AGE - 1), "years"))


def renamed_classes(ask):
    """Noise that is drawn again for each name can be averaged away."""
    def counts(name):
        field = {"name": "rare", "type": "boolean", "trueValues": [f"yes{name}", "yes"], "falseValues": [f"no{name}", "no"]}
        tables = ask([field], "statistics") or {}
        return tuple(cell for rows in tables.values() for row in rows for cell in row.values() if type(cell) is int)

    return len({counts(name) for name in "123"} - {()}) > 1


def a_bound(ask):
    """The last step of a bisection."""
    schemas = [[{"name": "age", "type": "integer", "constraints": {"maximum": most}}] for most in (AGE - 1, AGE)]
    return [ask(schema, "table-one") is None for schema in schemas] == [True, False]


def one_model(ask):
    answer = ask(FIELDS, "regression", "formula=load ~ infected + treated")
    return answer and round(sum(row["coefficient"] for row in answer["coefficients"] if "treated" not in row["term"])) == LOAD


def two_tables(ask):
    return difference(ask, (FIELDS, "infected"), (FIELDS, "treated"))


def a_training_filter(ask):
    """The last step of a bisection: a site refuses a filter that leaves out one row, and trains if it leaves out none."""
    filters = [f'where=not (infected == "yes" and treated == "no" and load > {most})' for most in (LOAD - 1, LOAD)]
    return [ask(FIELDS, "training", where, "rounds=1", "gather-deadline=20s") is None for where in filters] == [True, False]


def count_open(routes, visits):
    with tempfile.TemporaryDirectory(prefix="demofl-") as folder, contextlib.chdir(folder), Service(program=PROGRAM) as service:
        service.start_server()
        for site in "abc":
            write_table(site, visits)
            allowed = [f"--allow={task}" for task in ("training", "table-one", "regression", "statistics")]
            service.start_node(site, f"--data={site}.csv", *allowed)
        opened = 0
        for route in routes:
            is_open = bool(route(functools.partial(submit, service)))
            print(f"{route.__name__.replace('_', ' ')}, {visits} of the rows: {'open' if is_open else 'closed'}", flush=True)
            opened += is_open
    return opened


def main():
    opened = count_open([regrouped_values, renamed_classes, a_bound, one_model, two_tables, a_training_filter], visits=1)
    opened += count_open([one_model, two_tables], VISITS)
    return 1 if opened else 0


if __name__ == "__main__":
    sys.exit(main())
