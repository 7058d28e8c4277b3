"""The differential test of studies: scripts/differential studies --help."""

import argparse
import collections
import dataclasses
import re
import shlex
import sys
import tempfile
import traceback
from pathlib import Path

import numpy as np

from harness.command_host import CommandHost
from study_assumptions import check_assumptions
from study_questions import Draw, Question, cox, regression, statistics, survival, table_one
from study_reference import Reference, has_r
from study_site_questions import SiteDraw, journal_cox, random_intercept, site_effects, weighted_description, weighted_model
from study_sites import Refusal, StudySites
from study_tables import draw_study_table
from study_validation import cross_validation, published_score, with_predictions
from table_formats import HAS_PARQUET

# The questions about one table, in their order.
KINDS = [
    *[(Draw, kind) for kind in (table_one, regression, survival, cox, regression, statistics, table_one, regression, survival, cox)],
    *[(SiteDraw, kind) for kind in (site_effects, random_intercept, journal_cox, weighted_model, weighted_description)],
    *[(SiteDraw, kind) for kind in (published_score, cross_validation)],
]

# The words of each reason that study_refusals.R can verify. Any other refusal is a failure.
SMALL_CELLS = {
    "few rows": "too few rows pass",
    "few events": "too few events",
    "one category": "'([^']*)' lacks two categories",
    "nearly constant": "too few rows differ from the rest in '([^']*)'",
    "small cell": "a coefficient of '([^']*)' would rest on too few rows",
    "small piece": "a piece of '([^']*)' would rest on too few rows",
    "thin fold": r"in one of \d+ folds, '([^']*)' would rest on too few rows",
}
REASONS = {
    **SMALL_CELLS,
    "few sites": "the outcome varies at fewer than 3 sites|all events are at one site",
    "small strata": "such small strata",
    "many coefficients": r"the model has (?:more than )?\d+ coefficients",
    "collinear": "is collinear with|does not vary among the rows|is constant within each site",
    "separation": "separates the outcome|did not converge",
    "dominant row": "one (?:row|person) dominates",
}
MAX_REFUSED = 0.05


@dataclasses.dataclass
class Outcome:
    """Of one question, or of a table's draft if `number` is None. `numbers` counts those that were compared."""

    seed: int
    number: object
    kind: str
    text: str
    faults: list = dataclasses.field(default_factory=list)
    refusal: str = ""
    reason: str = ""
    is_answered_by_r: bool = True
    numbers: int = 0

    @property
    def verdict(self):
        if self.faults:
            return "failed"
        if self.refusal:
            return "refused"
        return "equal"


def draw_question(sites, seed, number):
    make, kind = KINDS[number]
    draw = make(sites, np.random.default_rng([seed, 12, number]))
    task = kind(draw)
    return Question(task.replace("-", "_"), {"task": task, **draw.keys}, draw.terms, draw.only)


def check_table(host, reference, seed, numbers, folder):
    """Yields the outcome of the draft, and then that of each question."""
    table = draw_study_table(seed)
    try:
        sites = StudySites(host, table, seed, folder)
    except Refusal as refusal:
        yield Outcome(seed, None, "draft", str(table), [str(refusal)])
        return
    yield Outcome(seed, None, "draft", f"{table}; {', '.join(sites.formats)}", sites.faults)
    reference.load(sites)
    for number in numbers:
        question = draw_question(sites, seed, number)
        text = shlex.join(f"{key}={value}" for key, value in question.keys.items())
        outcome = Outcome(seed, number, KINDS[number][1].__name__.replace("_", " "), text)
        try:
            _check_question(outcome, sites, reference, question)
        except Exception:
            outcome.faults.append(traceback.format_exc(limit=-1))
        yield outcome


def _check_question(outcome, sites, reference, question):
    try:
        result = sites.ask(f"question-{outcome.number}", question)
    except Refusal as refusal:
        outcome.refusal = str(refusal)
    else:
        result = with_predictions(sites, f"question-{outcome.number}", question, result)
        outcome.faults, outcome.numbers = reference.compare(question, result)
        outcome.faults += [f"no warning names the open question of '{name}'" for name in sites.unwarned(question, result)]
        return
    for reason, words in REASONS.items():
        if found := re.search(words, outcome.refusal):
            is_true, outcome.is_answered_by_r = reference.judge(question, reason, "".join(found.groups()))
            outcome.reason = reason
            outcome.faults = [] if is_true else [f"the reason '{reason}' is not true"]
            return
    outcome.faults.append("the test knows no such reason")


def show(outcome):
    place = "" if outcome.number is None else f", question {outcome.number}"
    print(f"seed {outcome.seed}{place}: {outcome.verdict}: {outcome.text}")
    for line in [*outcome.faults[:6], *filter(None, [outcome.refusal])]:
        print(f"  {line}")
    print(f"  scripts/differential studies --first {outcome.seed} --draws 1 --question {outcome.number or 0} --keep FOLDER", flush=True)


def summarise(outcomes):
    """Prints the counts, and returns whether the test has passed."""
    print()
    for kind in dict.fromkeys(outcome.kind for outcome in outcomes):
        verdicts = collections.Counter(outcome.verdict for outcome in outcomes if outcome.kind == kind)
        print(f"{kind}: {', '.join(f'{verdicts[verdict]} {verdict}' for verdict in ('equal', 'refused', 'failed'))}")
    questions = [outcome for outcome in outcomes if outcome.number is not None]
    answered = [outcome for outcome in questions if outcome.is_answered_by_r]
    print(f"\n{len(questions)} questions, {sum(outcome.numbers for outcome in questions):,} numbers compared. R answers {len(answered)}.")
    reasons = collections.Counter(outcome.reason for outcome in answered if outcome.verdict == "refused")
    for reason, count in reasons.most_common():
        print(f"  refused, {reason}: {count} ({count / len(answered):.1%})")
    others = sum(count for reason, count in reasons.items() if reason not in SMALL_CELLS)
    print(f"Apart from small cells, {others / max(1, len(answered)):.1%} of them are refused; the limit is {MAX_REFUSED:.0%}.")
    return others <= MAX_REFUSED * len(answered) and not any(outcome.faults for outcome in outcomes)


def main(arguments=None):
    parser = argparse.ArgumentParser(
        prog="scripts/differential studies", description="Compares every number of drawn studies with R on the pooled rows.")
    parser.add_argument("--host", required=True, help="DemoFl.CommandHost.dll, which the script supplies")
    parser.add_argument("--first", type=int, default=0, help="the first seed")
    parser.add_argument("--draws", type=int, default=10, help=f"the number of tables, each with {len(KINDS)} questions")
    parser.add_argument("--question", type=int, choices=range(len(KINDS)), action="append", help="ask only this question of each table")
    parser.add_argument("--refusals", action="store_true", help="also show the questions that are refused for a true reason")
    parser.add_argument("--assumptions", action="store_true", help="instead draw data that break the assumptions of a model")
    parser.add_argument("--keep", type=Path, metavar="FOLDER", help="keep the tables, schemas and runs here")
    options = parser.parse_args(arguments)
    numbers = options.question or range(len(KINDS))
    if not has_r(*["lme4" for number in numbers if KINDS[number][1] is random_intercept and not options.assumptions]):
        print("Skipped: this test needs Rscript with survival, sandwich and lme4. Run scripts/test-deps --r-mixed.")
        return 0
    seeds = range(options.first, options.first + options.draws)
    if options.assumptions:
        with tempfile.TemporaryDirectory(prefix="demofl-") as temporary, Reference() as reference, CommandHost(options.host) as host:
            return int(not check_assumptions(host, reference, seeds, (options.keep or Path(temporary)).absolute()))
    if not HAS_PARQUET:
        print("This Python lacks pyarrow, so the sites that would have Parquet files have CSV files.")
    outcomes = []
    with Reference() as reference, CommandHost(options.host) as host:
        for seed in seeds:
            with tempfile.TemporaryDirectory(prefix="demofl-") as temporary:
                folder = (options.keep or Path(temporary)).absolute() / str(seed)
                for outcome in check_table(host, reference, seed, numbers, folder):
                    outcomes.append(outcome)
                    if outcome.faults or (outcome.refusal and options.refusals):
                        show(outcome)
    return int(not summarise(outcomes))


if __name__ == "__main__":
    sys.exit(main())
