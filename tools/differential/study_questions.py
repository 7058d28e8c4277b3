"""Draws questions about a study's table, each as job keys and in R's words.

A new kind of question needs a function in KINDS of studies.py, and its task a function expect_TASK in a file that study_reference.R reads.
"""

import dataclasses

import pandas as pd


@dataclasses.dataclass(frozen=True)
class Variable:
    """`text` is the product's expression, `code` is R's, and `name` is the one in results.

    `is_ordered` is None where either reading is right. `source` is the column whose known values the expression can make missing.
    With `knots`, a model has the natural spline of `code`.
    """

    text: str
    code: str
    name: str
    is_ordered: object = False
    reference: object = None
    source: object = None
    knots: object = None


@dataclasses.dataclass(frozen=True)
class Question:
    """R's function expect_KIND gets `terms`. If `only` lists columns, the schema excludes the others."""

    kind: str
    keys: dict
    terms: dict
    only: list


def _variable(text, code=None, **more):
    return Variable(text, code or text, more.pop("name", text), **more)


class Draw:
    """The parts of one question. `keys` and `terms` collect what the parts need."""

    takes_all_columns = True

    def __init__(self, sites, random):
        self.sites = sites
        self.table = sites.table
        self.random = random
        self.keys = {}
        self.terms = {"derive": {}}
        self.only = []
        self.shapes = ["A", "A + B", "A + B + C", "A + B + C + D", "A * B", "A * B + C", "A:B", "A + A:B", "A / B", "(A + B + C)^2"]
        self.shapes += ["A + Y + Z"]
        self._unused = ["arm", "regimen", "stage", "strength", "histology", "age", "year", "dose", "children", *self.table.kinds]
        self._unused += ["stay"] if "stay" in self.table.rows else []

    def chance(self, probability):
        return self.random.random() < probability

    def one_of(self, *options):
        return options[self.random.integers(len(options))]

    def column(self, is_categorical, *preferred):
        """A column that the question has not used yet."""
        names = [name for name in self._unused if bool(self.sites.categories(name)) == is_categorical]
        name = self.one_of(*[name for name in names if name in preferred] or names)
        self._unused.remove(name)
        return name

    def plain(self, name):
        values = self.table.rows[name]
        return _variable(name, is_ordered=bool(values.cat.ordered) if values.dtype == "category" else None)

    def number(self, in_model):
        name = self.column(False)
        values = self.table.rows[name]
        if values.dtype.kind == "M" and not in_model:
            return self._derived(_variable(f'{name} - "2024-01-01"', f"{name} - {_day('2024-01-01')}"))
        if values.dtype != float or self.chance(0.6):
            return self.plain(name)
        options = [_variable(f"I({name} / 10)")] + ([_variable(f"scale({name})", f"c(scale({name}))")] if in_model else [])
        if values.min() >= 0:
            options += [_variable(f"log({name})", source=name), _variable(f"sqrt({name})"), _variable(f"log1p({name})")]
        chosen = self.one_of(*options)
        return self._derived(chosen) if "scale" not in chosen.text and self.chance(0.3) else chosen

    def factor(self, in_model=False):
        if self.chance(0.3) and (made := self.one_of(self._cut, self._comparison, self._counted)(in_model)):
            return made
        variable = self.plain(self.column(True, *self.one_of(["arm"], [], [])))
        # To R, a column of 0 and 1 is a number unless the formula makes it a factor.
        is_number = self.sites.categories(variable.name) == ["0", "1"]
        if not in_model or (self.chance(0.8) and not is_number):
            return variable
        label = self.table.rows[variable.name].mode()[0]
        label = label if isinstance(label, str) else f"{label:g}"
        text = self.one_of(f'relevel({variable.name}, ref = "{label}")', f'C({variable.name}, Treatment("{label}"))')
        return dataclasses.replace(variable, text=text, reference=label)

    def predictor_for(self, letter, shape):
        is_nesting = letter == "A" and "/" in shape
        return self.factor(in_model=True) if is_nesting or self.chance(0.45) else self.number(in_model=True)

    def filter(self):
        """Most questions have none. The columns of a filter can be used again."""
        if self.chance(0.65):
            return
        conditions = [self._condition() for _ in range(self.one_of(1, 1, 2))]
        word, sign = self.one_of(("and", "&"), ("or", "|"))
        self.keys["where"] = f" {word} ".join(text for text, _ in conditions)
        self.terms["where"] = f" {sign} ".join(code for _, code in conditions)

    def survival(self):
        """The outcome's text, and its variables."""
        time = _variable("time")
        if self.table.times == "days":
            time = self.one_of(time, time, _variable("time / 365.25"), _variable("left - entered"))
        event = f'status == "{self.table.event}"' if isinstance(self.table.event, str) else "status == 1"
        status = _variable(event if self.chance(0.25) else "status", f"as.numeric({event})")
        return f"Surv({time.text}, {status.text})", {"time": time, "event": status}

    def model(self, outcome, variables, has_baseline):
        """Completes a model of this outcome with predictors, weights and the kind of standard errors."""
        shape = self.one_of(*self.shapes, *([] if has_baseline else ["0 + A + B", "A + B - 1"]))
        if "Y" in shape:
            name = self.column(False, self.one_of("year", "age"))
            variables.update(Y=self.plain(name), Z=_variable(f"I({name}^2)"))
        for letter in filter(shape.__contains__, "ABCD"):
            variables[letter] = self.predictor_for(letter, shape)
        text = "".join(variables[letter].text if letter.isupper() else letter for letter in shape)
        if "offset" in variables:
            text += f" + offset({variables['offset'].text})"
        if self.chance(0.25):
            variables["weights"] = self.one_of(_variable("weight"), _variable("1 / exposure"))
            self.keys["weights"] = variables["weights"].text
        self._finish_model(f"{outcome} ~ {text}", shape, variables)

    def model_of_all_columns(self, outcome, variables):
        """The formula `outcome ~ .`, under a schema that excludes all but a few columns."""
        names = [self.column(self.chance(0.5)) for _ in range(3)]
        variables.update(zip("ABC", [self.plain(name) for name in self.sites.fields if name in names]))
        self.only = [outcome, *names]
        self._finish_model(f"{outcome} ~ .", "A + B + C", variables)

    def _finish_model(self, formula, shape, variables):
        is_robust = self.chance(0.3)
        self.keys.update(formula=formula, **({"robust": "true"} if is_robust else {}))
        self.terms.update(shape=shape, variables=variables, robust=is_robust)

    def _derived(self, variable):
        name = f"derived_{len(self.terms['derive'])}"
        self.terms["derive"][name] = variable.code
        text = variable.text[2:-1] if variable.text.startswith("I(") else variable.text
        self.keys["derive"] = "; ".join(filter(None, [self.keys.get("derive"), f"{name} = {text}"]))
        return dataclasses.replace(variable, text=name, code=name, name=name)

    def _value(self, name, low, high):
        """A value that occurs, so that rows lie on the threshold."""
        return self.table.rows[name].quantile(self.random.uniform(low, high), interpolation="nearest")

    def _take(self, name):
        is_free = name in self._unused and not self.sites.categories(name)
        return is_free and self.column(False, name)

    def _cut(self, _):
        if not self._take("age"):
            return None
        inner = sorted({int(self._value("age", *shares)) for shares in [(0.2, 0.4), (0.5, 0.7), self.one_of((0.8, 0.9), (0.99, 0.995))]})
        edges = [self.one_of(0, 0, 40), *[edge for edge in inner if edge > 40], self.one_of("inf", "inf", 96)]
        is_right = self.chance(0.7)
        labels = ", ".join(f'"({a}, {b}]"' if is_right else f'"[{a}, {b})"' for a, b in zip(edges, edges[1:]))
        listed = ", ".join(map(str, edges))
        variable = _variable(
            f"cut(age, [{listed}]{'' if is_right else ', right = false'})",
            f"cut(age, c({listed.replace('inf', 'Inf')}), c({labels}), right = {str(is_right).upper()})", is_ordered=True, source="age")
        return self._derived(variable) if self.chance(0.5) else variable

    def _comparison(self, _):
        name = self._take(self.one_of("age", "year", "dose"))
        return name and _variable(f"I({name} > {self._value(name, 0.3, 0.7):g})", is_ordered=None)

    def _counted(self, in_model):
        if not (name := self._take(self.one_of("children", "children", "year"))):
            return None
        text = f"{self.one_of('factor', 'as.factor')}({name})"
        return _variable(text, f"factor({name})", name=name if in_model else text, is_ordered=True)

    def _condition(self):
        name = self.one_of("age", "year", "stage", "histology", *self.table.kinds)
        values = self.table.rows[name]
        if labels := self.sites.categories(name):
            label = values.mode()[0] if values.dtype == "category" and self.chance(0.2) else labels[-1]
            if len(labels) == 2:
                return f"not missing({name})", f"!is.na({name})"
            listed = ", ".join(f'"{other}"' for other in labels if other != label)
            return self.one_of(f'{name} != "{label}"', f"{name} in [{listed}]"), f'{name} != "{label}"'
        sign = self.one_of(">", ">=", "<", "<=")
        value = self._value(name, *((0.05, 0.4) if ">" in sign else (0.6, 0.95)))
        if values.dtype.kind == "M":
            return f'{name} {sign} "{value:%Y-%m-%d}"', f"{name} {sign} {_day(value)}"
        return (f"{name} {sign} {float(value)!r}",) * 2


def _day(date):
    return (pd.Timestamp(date) - pd.Timestamp(0)).days


def table_one(draw):
    variables = {"by": draw.factor()} if draw.chance(0.85) else {}
    columns = [draw.factor() if draw.chance(0.5) else draw.number(in_model=False) for _ in range(draw.one_of(1, 2, 3))]
    if variables.get("by") == draw.plain("arm") and draw.plain("regimen") not in columns and draw.chance(0.4):
        columns.append(draw.plain("regimen"))
    draw.keys.update({key: variable.text for key, variable in variables.items()}, columns=", ".join(column.text for column in columns))
    draw.terms.update(required=list(variables), variables={**variables, **dict(zip("ABCD", columns))})
    draw.filter()
    return "table-one"


def regression(draw, has_baseline=False):
    family, outcome = draw.one_of(("gaussian", "outcome"), ("binomial", "response"), ("poisson", "visits"))
    variables = {"y": _variable(outcome, 'as.numeric(response == "yes")' if family == "binomial" else outcome)}
    draw.terms["family"] = family
    if family == "poisson" or draw.chance(0.3):
        draw.keys["family"] = family
    if draw.chance(0.08) and draw.takes_all_columns:
        draw.model_of_all_columns(outcome, variables)
        return "regression"
    if draw.chance(0.7 if family == "poisson" else 0.1):
        variables["offset"] = _variable("log(exposure)")
    draw.model(outcome, variables, has_baseline)
    draw.filter()
    return "regression"


def cox(draw):
    outcome, variables = draw.survival()
    if draw.chance(0.1):
        variables["offset"] = _variable("exposure / 10")
    draw.model(outcome, variables, has_baseline=True)
    draw.filter()
    return "cox"


def survival(draw):
    outcome, variables = draw.survival()
    if draw.chance(0.85) or getattr(draw, "treatment", None):  # propensity weights need their groups
        variables["by"] = draw.factor(in_model=True)
    draw.keys["formula"] = f"{outcome} ~ {variables['by'].text if 'by' in variables else 1}"
    end = draw.table.rows.time.max() / (365.25 if "/" in variables["time"].text else 1)
    if draw.chance(0.25):
        draw.keys["step"] = float(f"{end / draw.one_of(6, 20, 60):.1g}")
        draw.terms["step"] = draw.keys["step"]
    if draw.chance(0.4):
        draw.terms["times"] = sorted({float(f"{end * share:.2g}") for share in draw.random.uniform(0.05, 1.1, 3)})
        draw.keys["times"] = ",".join(f"{time:g}" for time in draw.terms["times"])
    draw.terms.update(variables=variables, must_be_exact=draw.table.times != "continuous" and "step" not in draw.keys)
    draw.filter()
    return "survival"


def statistics(draw):
    pair = [draw.column(True), draw.column(True)]
    draw.only = ["outcome", *pair, *[draw.column(False) for _ in range(3)], "status", "time"]
    draw.keys["cross"] = ",".join(pair)
    names = [name for name in draw.sites.fields if name in draw.only]
    draw.terms.update(columns=names, cross=pair, dates=[name for name in names if draw.table.rows[name].dtype.kind == "M"])
    draw.terms["integers"] = [name for name in names if draw.sites.fields[name]["type"] == "integer"]
    return "statistics"
