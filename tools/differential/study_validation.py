"""Draws validations, on top of the questions of study_questions.py, and applies every fitted formula to rows of a site."""

import csv

from study_questions import Variable, cox, regression

PREDICTED_ROWS = 40


def published_score(draw):
    family, outcome = draw.one_of(("gaussian", "outcome"), ("binomial", "response"), ("poisson", "visits"), (None, None))
    if family:
        variables = {"y": Variable(outcome, 'as.numeric(response == "yes")' if family == "binomial" else outcome, outcome)}
        draw.keys["family"] = family
        draw.terms["family"] = family
    else:
        outcome, variables = draw.survival()
    name = draw.one_of("age", "year", "dose")
    name = "age" if draw.sites.categories(name) else name
    values = draw.table.rows[name]
    score = f"({name} - {values.mean():.4g}) / {2 * values.std():.3g} + {draw.one_of(0, 0.5, 3)} * (arm == \"control\")"
    kind = draw.one_of("link", "prediction", *(["points"] if family in (None, "binomial") else []))
    variables["score"] = Variable(score, score, score)
    if kind == "prediction":
        score = {"binomial": f"1 / (1 + exp(-({score})))", "poisson": f"exp({score})"}.get(family, score)
    draw.keys.update({"score": score, "score-type": kind, "outcome": outcome})
    draw.terms.update(variables=variables, is_calibrated=kind != "points", robust=False)
    draw.filter()
    return "validate"


def cross_validation(draw):
    draw.shapes = ["A", "A + B", "A + B + C", "A + Y + Z"]
    draw.one_of(regression, regression, cox)(draw)
    if draw.chance(0.3):
        draw.cluster()
    draw.without("weights", "robust")
    draw.keys["folds"] = draw.one_of(2, 3, 5)
    draw.terms["folds"] = draw.keys["folds"]
    draw.terms["is_calibrated"] = True
    return "validate"


def with_predictions(sites, name, question, result):
    """Adds the table `predictions` to the result of a regression or Cox model. A position is a row's among the pooled ones."""
    if question.kind not in ("regression", "cox"):
        return result
    out = sites.folder / name / "predictions.csv"
    done = sites.host.run("model", "predict", sites.folder / name / "result-model.json", f"--data={sites.data[0]}", "--all", f"--out={out}")
    if done.code:
        raise RuntimeError(f"model predict ended with {done.code}: {done.errors}")
    positions = (sites.table.rows.index.get_indexer(sites.table.sites[0].index) + 1)[:PREDICTED_ROWS]
    columns = ["linear predictor", "std. error"]
    with out.open(encoding="utf-8", newline="") as file:
        rows = [[int(at), *(float(row[c]) if row[c] else None for c in columns)] for at, row in zip(positions, csv.DictReader(file))]
    return {**result, "tables": [*result["tables"], {"name": "predictions", "columns": ["position", *columns], "rows": rows}]}
