"""The differential test of a market's sales: scripts/differential sales --help. table_owners.py defines "close"."""

import argparse
import dataclasses
import sys
import tempfile
import traceback
from pathlib import Path

import numpy as np

import table_references as references
from harness.command_host import CommandHost
from sale_runs import PRICE, Refusal, SaleRun, TooFewOwners
from table_generator import COLUMNS, CONTINUOUS, ONE_VALUE, draw_table
from table_owners import CLOSE, FAILURES, GOOD, OWNERS, shortfall_of, skill, tally, verdict_of, with_owner

TARGETS = ("number", "binary", "tiny", "counts", "offset")
WIDE = ("many", "date")  # The cost of encryption grows with the square of the inputs.


@dataclasses.dataclass
class Outcome:
    seed: int
    verdict: str = "faulty"
    score: float = np.nan
    reference: float = np.nan
    lines: list = dataclasses.field(default_factory=list)


def draw_sale(seed):
    """A small table whose first column has a unit. The kinds of the second take turns."""
    random = np.random.default_rng([seed, 11])
    narrow = [kind for kind in COLUMNS if kind not in WIDE]
    columns = [str(random.choice(CONTINUOUS)), narrow[seed % len(narrow)], *map(str, random.choice(narrow, random.integers(2)))]
    return draw_table(seed, columns, TARGETS[seed % len(TARGETS)])


def as_scores(table):
    """A market fits a yes/no target by least squares."""
    return table.changed(table.target, lambda column: column.cat.codes.astype(float)) if references.classes_of(table) else table


def payment_faults(run, table):
    """The guide's rules of pay. `table` has no duplicated rows, which must not add to an owner's weight."""
    order = run.order
    faults = []
    minimum = 0.15 * PRICE / len(run.owners)
    trainers = sum(owner["trains"] for owner in run.owners)
    gain = max(0, 1 - (order["status"]["best"]["off"] / order["errors"][0]["off"]) ** 2)
    bonus = gain * (0.7 * PRICE - trainers * minimum)
    present = [site for site in range(len(table.sites)) if site not in run.absent]
    for owner, site in zip(run.owners, present):
        preview = run.previews[site]
        rows = table.sites[site]
        due = minimum + bonus * owner["worth"] if owner["trains"] else 0.2 * PRICE / (len(run.owners) - trainers)
        if not np.isclose(owner["earned"], due):
            faults.append(f"{owner['name']} earns {owner['earned']:.4f} instead of {due:.4f}")
        if not np.isclose(preview["published"]["rows"], len(rows), rtol=0.1):
            faults.append(f"{owner['name']} counts as {preview['published']['rows']} rows instead of {len(rows)}")
    if not np.isclose(sum(owner["earned"] for owner in run.owners) + 0.1 * PRICE + order["back"], PRICE):
        faults.append("the payouts and the refund do not add up to the price")
    return faults


def is_due(refusal, table):
    """The guide's rule: three owners need half of their rows complete. The others must be told a column that has gaps."""
    needed = [name for name in table.inputs if table.kinds[name] not in (*ONE_VALUE, "category")]
    gaps = {site: rows[needed].isna() for site, rows in enumerate(table.sites)}
    worst = {site: blank.sum().idxmax() for site, blank in gaps.items() if blank.any(axis=1).mean() > 0.5}
    are_told = all(f"'{name}'" in refusal.absent.get(site, "") for site, name in worst.items())
    return len(gaps) - len(worst) < 3 and are_told


def validated_skill(run, table, seed):
    """The R² that scikit-learn would get with this sale's roles: on the validators' rows, against the trainers' mean."""
    def has_role(trains):
        return np.isin(table.site, [int(owner["name"].removeprefix("site-")) for owner in run.owners if owner["trains"] == trains])

    split = dataclasses.replace(table, rows=table.rows[has_role(True)], fresh=table.rows[has_role(False)])
    labels = split.fresh[table.target]
    mean = split.rows[table.target].mean()
    return 1 - np.mean((labels - references.linear(split, {}, seed, 0)) ** 2) / np.mean((labels - mean) ** 2)


def check(host, seed, folder):
    table = draw_sale(seed)
    kind = OWNERS[seed % len(OWNERS)]
    held, odd = with_owner(table, kind, seed)
    outcome = Outcome(seed, lines=[f"{table}; {kind}" + ("" if odd is None else f" at site-{odd}")])
    scored = as_scores(table)
    outcome.reference = skill(scored, references.linear(scored, {}, seed, 0))
    try:
        run = SaleRun(host, held, folder)
        outcome.score = skill(scored, run.predict(table.fresh))
        warnings = run.order["status"]["notices"]
        faults = payment_faults(run, table)
        if not faults:
            # Ordering a model that cannot beat the mean is a mistake too. Duplicated rows must change nothing.
            has_mistake = kind == "other units" or outcome.reference < CLOSE
            if len(warnings) == 1 and "beat predicting the mean" in warnings[0]:
                validated = validated_skill(run, scored, seed)
                outcome.lines.append(f"scikit-learn's R2 with these roles: {validated:.3f}")
                has_mistake |= validated < GOOD
            outcome.verdict = verdict_of(shortfall_of(outcome.score, outcome.reference), bool(warnings), has_mistake)
        pay = ", ".join(f"{owner['earned']:.2f}{'' if owner['trains'] else ' (validates)'}" for owner in run.owners)
        outcome.lines += [f"without site-{site}: {reason}" for site, reason in run.absent.items()]
        outcome.lines += [f"pay by site: {pay}", *warnings, *faults]
    except TooFewOwners as refusal:
        outcome.verdict = "refused" if is_due(refusal, held) else "faulty"
        outcome.lines += [str(refusal), *refusal.notices, *(f"site-{site}: {reason}" for site, reason in refusal.absent.items())]
    except Refusal as refusal:
        if kind == "other units" and odd is not None and "evidently use different units" in str(refusal):
            outcome.verdict = "refused"
        outcome.lines.append(f"refused: {refusal}")
    except Exception:
        outcome.lines.append(traceback.format_exc(limit=-3))
    return outcome


def headline(outcome):
    return f"seed {outcome.seed}: {outcome.verdict}: R2 {outcome.score:.3f}, scikit-learn {outcome.reference:.3f}"


def main():
    parser = argparse.ArgumentParser(
        prog="scripts/differential sales",
        description="Compares default sales of drawn tables with scikit-learn. The owners draw their roles anew in each run.")
    parser.add_argument("--host", required=True, help="DemoFl.CommandHost.dll, which the script supplies")
    parser.add_argument("--first", type=int, default=0, help="the first seed")
    parser.add_argument("--draws", type=int, default=20, help="the number of sales")
    parser.add_argument("--keep", type=Path, metavar="FOLDER", help="keep the tables, members and models here")
    options = parser.parse_args()
    outcomes = []
    with CommandHost(options.host) as host:
        for seed in range(options.first, options.first + options.draws):
            with tempfile.TemporaryDirectory(prefix="demofl-") as temporary:
                outcomes.append(check(host, seed, (options.keep or Path(temporary)).absolute() / str(seed)))
            print(headline(outcomes[-1]), *outcomes[-1].lines, sep="\n  ", flush=True)
    print(f"\n{len(outcomes)} sales: {tally(outcomes, ('close', 'warned', 'refused'))}. The worst:")
    ranked = [outcome for outcome in outcomes if outcome.verdict != "refused"]
    for outcome in sorted(ranked, key=lambda outcome: np.nan_to_num(-shortfall_of(outcome.score, outcome.reference), nan=-np.inf))[:3]:
        print(f"  {headline(outcome)}")
    return int(any(outcome.verdict in FAILURES for outcome in outcomes))


if __name__ == "__main__":
    sys.exit(main())
