"""Only migrations and the translations of libraries' errors decide by a message's wording.

The scan finds a search in a value that is named like a message, and a comparison with a phrase or with a constant that holds one. Two
messages may be compared, so that neither is repeated.
"""

from __future__ import annotations

import posixpath
import re
import sys
from typing import Iterator

import checkout
from checkout import Texts

MESSAGE = r"\b\w*(?i:message(Text)?|reason|detail|why|refusal|objection|warning|complaint|failure|error|told)"
SEARCH = r"\.(Contains|(?i:startsWith|endsWith|indexOf|lastIndexOf)|includes|find|match|search)\("
COMPARISON = rf"(([=!]==?|\bis|\bis not|\bcase) |{SEARCH}|\.Equals\()"
PHRASE = r"""("[^"\n]*([a-z]{2}:? | [a-z]{2})[^"\n]*"|'[a-z ]*([a-z]{2} | [a-z]{2})[a-z ]*')"""

DECISIONS = (
    rf"""{MESSAGE}("\]|\(\))?[!?)]*(\.\w+\([^()]*\))?{SEARCH}""",
    rf"{COMPARISON}[$f]?{PHRASE}",
    rf"^\s*{PHRASE} (=>|when|or) ",
    rf"\b(if|and|or|return) f?{PHRASE} (not )?in ",
    rf"""(["']|(\b(if|and|or|not|return) |\()[\w.]+) (not )?in (str\(|[\w.\["]*{MESSAGE}\b)""",
    rf"(\.(IsMatch|Match|test|exec)\(|\bre\.(search|match|fullmatch)\(.*, (str\()?)[\w.]*{MESSAGE}\b",
)
DECISION = re.compile("|".join(DECISIONS))
CONSTANT = re.compile(rf"const string (?P<name>\w+) =\s+\$?{PHRASE}")
OPERAND = re.compile(rf"({COMPARISON}|\bor |^\s+(?=[\w.]+ =>))(\w+\.)*?(?P<name>([A-Z]\w*\.)?[A-Z]\w*)\b(?![.(])")

# The files that recognise errors which another program or library gives only as text.
TRANSLATIONS = (
    "EthereumErrors.cs",
    "KestrelErrors.cs",
    "PostgresErrors.cs",
    "RuntimeErrors.cs",
    "SqliteErrors.cs",
    "YamlErrors.cs",
    "_migration.py",
    "program_errors.py",
)

# Lines that resemble such a decision, by file and by a part of the line.
HARMLESS = (
    # They leave out a text that another one already quotes, whatever it says.
    ("Refusals.cs", "message.Contains(advice"),
    ("LocalTrainers.cs", "failure.Contains(line"),
    # It compares two categories of a user's table.
    ("AtRiskLabels.cs", "label == $\"no {other}"),
    # The tags of line formats between our processes, and of HTTP.
    ("LocalTrainers.cs", "line.StartsWith(Ready"),
    ("LocalTrainers.cs", "line.StartsWith(Failed"),
    ("AccessProbe.cs", "line.StartsWith(UnreadablePrefix"),
    ("SlurmLink.cs", "line.StartsWith(Greeting"),
    ("RemoteRuntime.cs", "line == StartedLine"),
    ("RemoteRuntime.cs", "line.StartsWith(RefusedPrefix"),
    ("RemoteRuntime.cs", "line.StartsWith(UnenforcedPrefix"),
    ("PageAccess.cs", "\"Bearer \""),
    ("Authenticator.cs", "StartsWith(Scheme"),
    ("AdminToken.cs", "StartsWith(Scheme"),
    # The stored forms of an owner's requests and of the disclosure log's entries.
    ("StoredPlanDetails.cs", "Harmless"),
    ("StoredPlanDetails.cs", "NewFinding"),
    ("SiteRequests.cs", "question.Terms.StartsWith("),
    ("DisclosureKeys.cs", "CohortFlows"),
    ("CodeEntries.cs", "question.Text.StartsWith("),
    ("PreparationEntries.cs", "question.Text.StartsWith("),
    # The name of another program's option.
    ("CodeRuntimes.cs", "\"--size \""),
    # The contents of files, and the names of units and curves.
    ("UnsupportedFormat.cs", "SQLite format 3"),
    ("SchemaText.cs", "FixedScaleGuard"),
    ("TreeLogReader.cs", "TreeLogWriter.Name"),
    ("SignedRoster.cs", "SignatureMark"),
    ("KitTemplates.cs", "CommonPart"),
    ("KitTemplates.cs", "CodePart"),
    ("KitFolder.cs", "CodePart"),
    ("PageHead.cs", "head.Contains(Policy"),
    ("TableColumns.cs", "PandasName"),
    ("MissingCodes.cs", "not {c}"),
    ("history.py", "boosting round"),
    ("Unit.cs", "mass in volume"),
    ("UnitName.cs", "\" in\""),
    ("UnitsRow.cs", "\"in \""),
    ("JobCurves.cs", "\"training \""),
)


def type_of(path: str) -> str:
    return posixpath.basename(path).split(".")[0]


def decides(line: str, own_type: str, phrases: set[str]) -> bool:
    if line.lstrip().startswith(("//", "/*", "#")):
        return False
    operands = [operand["name"] for operand in OPERAND.finditer(line)]
    return bool(DECISION.search(line)) or any(name in phrases or f"{own_type}.{name}" in phrases for name in operands)


def check(sources: Texts) -> Iterator[str]:
    phrases = {f"{type_of(path)}.{constant['name']}" for path, text in sources.items() for constant in CONSTANT.finditer(text)}
    for path, text in sources.items():
        file = posixpath.basename(path)
        if "/Migration/" in path or file in TRANSLATIONS:
            continue
        harmless = [code for known, code in HARMLESS if known == file]
        for number, line in enumerate(text.split("\n"), start=1):
            if decides(line, type_of(path), phrases) and not any(code in line for code in harmless):
                yield f"{path}:{number}: Decide by a type and not by a message's text, or move the recognition to a migration."


if __name__ == "__main__":
    product = checkout.read("src/*.cs", "src/*.js", "src/*.py", ":!src/python/tests", ":!src/python/examples")
    sys.exit(checkout.report(check(product)))
