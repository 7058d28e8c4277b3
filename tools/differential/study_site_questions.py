"""Draws questions with strata, groups, delayed entry, splines and propensity weights, on top of those of study_questions.py."""

import dataclasses

from study_questions import Draw, Variable, cox, regression, survival


def _plain(name):
    return Variable(name, name, name)


class SiteDraw(Draw):
    """Any model may have splines. If there is a `treatment`, it is the model's first variable."""

    takes_all_columns = False
    treatment = None

    def factor(self, in_model=False):
        treatment = self.treatment
        self.treatment = None
        return treatment or super().factor(in_model)

    def predictor_for(self, letter, shape):
        if self.treatment:
            return self.factor()
        if (letter, "/" in shape) == ("A", True) or self.chance(0.75) or not (name := self._take(self.one_of("age", "year"))):
            return super().predictor_for(letter, shape)
        shares = self.one_of([0, 0.5, 1], [0.1, 0.5, 0.9], [0.05, 0.35, 0.65, 0.95])
        knots = [float(self._value(name, share, share)) for share in shares]
        low, *inner, high = knots
        listed = ", ".join(f"{knot:g}" for knot in inner)
        arguments = self.one_of(f"[{low:g}, {listed}, {high:g}]", f"knots = c({listed}), Boundary.knots = c({low:g}, {high:g})")
        text = f"ns({name}, {arguments})"
        return Variable(text, name, text, knots=knots)

    def add(self, term, **variables):
        self.keys["formula"] += f" + {term}"
        self.terms["variables"].update(variables)

    def without(self, *keys):
        for key in keys:
            self.keys.pop(key, None)
            self.terms["variables"].pop(key, None)
        self.terms["robust"] = "robust" in self.keys

    def require(self, condition):
        """Adds a condition that the product and R write alike to the filter."""
        for parts, sign in ((self.keys, "and"), (self.terms, "&")):
            parts["where"] = f"({parts['where']}) {sign} {condition}" if "where" in parts else condition

    def strata(self):
        self.terms["has_strata"] = True
        if self.chance(0.6):
            return self.add("strata(site)")
        factor = (self.chance(0.3) and self._comparison(True)) or self.plain(self.column(True))
        self.add(f"strata({self.one_of('site, ', '')}{factor.text})", stratum=factor)

    def cluster(self):
        self.add("cluster(patient)", patient=_plain("patient"))
        self.terms["robust"] = True

    def weighted(self, kind):
        """A question of this kind about a treatment, with the weights of a drawn propensity model."""
        self._unused = [name for name in self._unused if name not in ("arm", "regimen")]
        treatment = dataclasses.replace(self._derived(_plain('arm != "control"')), is_ordered=None)
        shape = self.one_of("P", "P + Q", "P + Q + R", "P * Q")
        variables = {letter: self.predictor_for(letter, shape) for letter in filter(str.isupper, shape)}
        self.treatment = treatment
        task = kind(self)
        self.keys["propensity"] = f"{treatment.text} ~ " + "".join(variables[part].text if part.isupper() else part for part in shape)
        self.terms["propensity"] = {"shape": shape, "bound": self.one_of(100, 100, 3, 2.2)}
        if self.terms["propensity"]["bound"] < 100:
            self.keys["max-weight"] = self.terms["propensity"]["bound"]
        self.terms["variables"].update(variables, treated=treatment)
        self.without("weights")
        self.terms["robust"] = True
        return task


def site_effects(draw):
    has_strata = draw.chance(0.8)
    regression(draw, has_baseline=has_strata)
    if has_strata:
        draw.strata()
    if draw.chance(0.25 if has_strata else 0.8):
        draw.cluster()
    return "regression"


def random_intercept(draw):
    """R's quadrature is slow, so the models are small."""
    draw.shapes = ["A", "A + B", "A + B + C", "A * B", "A + Y + Z"]
    regression(draw)
    draw.add("(1 | patient)", patient=_plain("patient"))
    draw.without("robust")
    draw.terms["is_mixed"] = True
    return "regression"


def journal_cox(draw):
    cox(draw)
    if draw.chance(0.6):
        draw.strata()
    if draw.chance(0.25):
        draw.cluster()
    if draw.chance(0.6):
        draw.keys["ph-test"] = draw.one_of("identity", "log")
        draw.terms["transform"] = draw.keys["ph-test"]
    is_delayed = draw.terms["variables"]["time"].text == "time" and draw.chance(0.45)
    if is_delayed:
        draw.keys["formula"] = draw.keys["formula"].replace("Surv(", "Surv(start, ")
        draw.terms["variables"]["start"] = _plain("start")
    if is_delayed or draw.keys.get("ph-test") == "log":
        draw.require("time > 0")
    return "cox"


def weighted_model(draw):
    draw.shapes = ["A", "A", "A + B", "A * B"]
    return draw.weighted(draw.one_of(regression, site_effects, journal_cox))


def weighted_description(draw):
    if draw.chance(0.5):
        return draw.weighted(survival)
    draw.weighted(_balance)
    variables = draw.terms["variables"]
    draw.terms["required"] = [key for key in variables if key not in "AB"]
    if (first := variables["P"]).text in ("age", "year", "dose") and not draw.sites.categories(first.text):
        variables["C"] = first
        draw.keys["columns"] += f", {first.text}"
    return "table-one"


def _balance(draw):
    variables = {"by": draw.factor(), "A": draw.factor(), "B": draw.number(in_model=False)}
    draw.keys.update(by=variables["by"].text, columns=f"{variables['A'].text}, {variables['B'].text}")
    draw.terms["variables"] = variables
    draw.filter()
