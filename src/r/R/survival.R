# The functions of the package survival that read a fit's rows. Each says which question gives the same.

survfit.demofl_result <- function(formula, ...) { # nolint: object_name_linter.
  fail(
    "survfit() would need each site's baseline hazard, which never leaves it. For a Cox model's curves, ask for standardised risks, ",
    "as in risks <- update(fit, at = \"arm\", times = 365), and use risks$tables$risks or plot(risks, which = \"curves\"). ",
    "Kaplan-Meier curves are the task \"survival\", whose result takes plot()."
  )
}

concordance.demofl_result <- function(object, ...) { # nolint: object_name_linter.
  fail(
    "concordance() would need each site's rows, which never leave it. A validation gives the C-index: ",
    "call rehearse() or submit() with task = \"validate\" and fitted = fit."
  )
}

# cox.zph() is no generic function, and this is the first thing that it asks of a fit.
terms.demofl_result <- function(x, ...) {
  fail(
    "This function would need each site's rows, which never leave it. In place of cox.zph(fit), use ",
    "update(fit, ph_test = \"log\")$tables$`proportional-hazards`. In place of step(fit), compare fits by drop1() or AIC(). ",
    "For a model's terms, use terms(formula(fit))."
  )
}

# The method for the class coxph would give 0.
extractAIC.demofl_result <- function(fit, scale = 0, k = 2, ...) {
  c(attr(stats::logLik(fit), "df"), stats::AIC(fit, k = k))
}
