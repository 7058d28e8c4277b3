"""R's answers on the pooled rows, from one long-lived process, and their comparison with a result."""

import collections
import contextlib
import dataclasses
import json
import shutil
import subprocess
from pathlib import Path

TOLERANCE = 1e-6


def has_r(*packages):
    script = f'quit(status = !all(nzchar(sapply({_literal(["survival", "sandwich", *packages])}, \\(name) system.file(package = name)))))'
    return bool(shutil.which("Rscript")) and subprocess.run(["Rscript", "--default-packages=base", "-e", script]).returncode == 0


class Reference(contextlib.ExitStack):
    """Sends R one call per line. R replies with lines of JSON, and an empty line."""

    def __init__(self):
        super().__init__()
        script = Path(__file__).with_name("study_reference.R")
        self._process = self.enter_context(
            subprocess.Popen(["Rscript", "--vanilla", script, script.parent], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True))

    def load(self, sites):
        path = sites.folder / "pooled.csv"
        sites.pooled().to_csv(path, index=False)
        categories = {name: labels for name in sites.table.rows if (labels := sites.categories(name))}
        self._call("load_rows", str(path), categories, sites.counts_persons)

    def compare(self, question, result):
        """The differences from R, and the count of numbers compared. A number for which R has no counterpart is a difference."""
        reported = flattened(result)
        expected = collections.defaultdict(list)
        faults = []
        for subject, *content in self._call("answer", question.kind, question.terms, dict(reported), result.get("merged") or {}):
            if subject == "fault":
                faults += content[0]
            else:
                expected[subject] += zip(*content)
        for path, ranges in expected.items():
            faults += _differences(path, reported.get(path, []), ranges)
        numbers = {path: count for path, values in reported.items() if (count := sum(type(value) in (int, float) for value in values))}
        unknown = [path for path in numbers if path not in expected]
        return faults or [f"R has no counterpart of {path}" for path in unknown], sum(numbers.values())

    def judge(self, question, reason, subject):
        """Whether a refusal's reason is true, and whether R answers the question."""
        return self._call("judge", question.terms, reason, subject)[-1][1]

    def evaluate(self, path, call):
        """The numbers that an R call gives on the rows of a CSV file."""
        return self._call("statistician", str(path), call)[-1][1]

    def _call(self, function, *arguments):
        print(f"{function}({', '.join(map(_literal, arguments))})", file=self._process.stdin, flush=True)
        lines = [json.loads(line) for line in iter(lambda: self._process.stdout.readline().strip(), "")]
        if self._process.poll() is not None or any(subject == "error" for subject, *_ in lines):
            raise RuntimeError(f"R fails: {lines[-1:]}")
        return lines


def flattened(result):
    """Lists the values by path. A table's column has the path TABLE:COLUMN, and the items of a list share their paths."""
    values = collections.defaultdict(list)

    def add(path, node):
        if isinstance(node, dict):
            for key, child in node.items():
                add(f"{path}/{key}" if path else key, child)
        elif isinstance(node, list):
            for child in node:
                add(path, child)
        else:
            values[path].append(node)

    add("", {key: node for key, node in result.items() if key != "tables"})
    for table in result["tables"]:
        for row in table["rows"]:
            add("", {f"{table['name']}:{column}": cell for column, cell in zip(table["columns"], row)})
    return values


def _differences(path, values, ranges):
    if len(values) != len(ranges):
        return [f"{path} has {len(values)} values, and R {len(ranges)}: {values[:12]} and {[low for low, *_ in ranges[:12]]}"]
    wrong = [i for i, (value, expected) in enumerate(zip(values, ranges)) if not _agrees(value, *expected)]
    return [
        f"{path}[{i}] is {values[i]!r}, and in R {' to '.join(map(repr, dict.fromkeys(ranges[i][:2])))} ({len(wrong)} differ)"
        for i in wrong[:1]]


def _agrees(value, low, high, scale):
    """The tolerance is relative. For a difference that can be near 0, R names the scale of its operands."""
    if any(type(number) not in (int, float) for number in (value, low, high)):
        return value == low
    return low - TOLERANCE * max(abs(low), scale) <= value <= high + TOLERANCE * max(abs(high), scale)


def _literal(value):
    if dataclasses.is_dataclass(value):
        return _literal(dataclasses.asdict(value))
    if isinstance(value, dict):
        return f"list({', '.join(f'{json.dumps(key)} = {_literal(item)}' for key, item in value.items())})"
    if isinstance(value, list):
        return f"c({', '.join(map(_literal, value))})"
    if value is None:
        return "NA"
    if isinstance(value, bool):
        return str(value).upper()
    return json.dumps(value)
