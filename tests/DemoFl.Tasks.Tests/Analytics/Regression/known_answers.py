"""Prints what statsmodels says of the table of PatientTable.cs, for RegressionTests.cs. Needs Debian's python3-statsmodels."""

import math

import pandas as pd
import statsmodels.api as sm
import statsmodels.formula.api as smf

state = 2027


def uniform():
    global state
    state = (state * 6364136223846793005 + 1442695040888963407) % 2**64
    return (state >> 11) * 2.0**-53


def row():
    age = 20 + math.floor(70 * uniform())
    weight = math.floor(10 * (50 + 60 * uniform())) / 10
    ward = "abc"[math.floor(3 * uniform())]
    smoker = "yes" if uniform() < 0.3 else "no"
    effects = 0.03 * (age - 50) + (0.8 if smoker == "yes" else 0) - (0.5 if ward == "c" else 0)
    cost = math.floor(100 * (2000 + 40 * age + 300 * effects + 800 * (uniform() + uniform() - 1))) / 100
    sick = "yes" if uniform() < 1 / (1 + math.exp(-effects)) else "no"
    visits = 0
    left = uniform()
    while left > math.exp(-math.exp(effects / 2)):
        left *= uniform()
        visits += 1
    known = uniform()
    return [age, None if known < 0.05 else weight, None if known > 0.95 else ward, smoker, cost, sick, visits]


table = pd.DataFrame([row() for _ in range(600)], columns=["age", "weight", "ward", "smoker", "cost", "sick", "visits"])
table["sick"] = (table["sick"] == "yes").astype(int)
for target, family in [("cost", sm.families.Gaussian()), ("sick", sm.families.Binomial()), ("visits", sm.families.Poisson())]:
    fit = smf.glm(f"{target} ~ age + weight + C(ward) + C(smoker)", table.dropna(), family=family).fit(tol=1e-13)
    # The order of the schema, where patsy has categories first.
    order = ["Intercept", "age", "weight", "C(ward)[T.b]", "C(ward)[T.c]", "C(smoker)[T.yes]"]
    print(target, int(fit.nobs))
    print("  values", ", ".join(repr(float(v)) for v in fit.params[order]))
    print("  errors", ", ".join(repr(float(v)) for v in fit.bse[order]))
    print("  deviance, null deviance, aic, scale", *(repr(float(v)) for v in [fit.deviance, fit.null_deviance, fit.aic, fit.scale]))
    print("  p", ", ".join(repr(float(v)) for v in fit.pvalues[order]))
