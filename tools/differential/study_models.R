# Linear, logistic, Poisson and Cox models.

has_baseline <- function(question) is.null(question$family) || isTRUE(question$has_strata)

has_likelihood_tests <- function(question) is.null(question$variables$patient) && is.null(question$propensity)

# R's model matrix, with the names that statsmodels gives to columns and terms.
design_of <- function(question, cohort) {
  model <- terms(as.formula(paste("~", question$shape)))
  rows <- cohort$rows[all.vars(model)]
  for (key in names(Filter(function(variable) !anyNA(variable$knots), question$variables[names(rows)]))) {
    rows[[key]] <- spline_of(rows[[key]], question$variables[[key]]$knots)
  }
  for (key in names(Filter(is.factor, rows))) {
    coding <- contr.treatment(nlevels(rows[[key]]))
    colnames(coding) <- paste0("[T.", levels(rows[[key]])[-1], "]")
    levels(rows[[key]]) <- paste0("[", levels(rows[[key]]), "]")
    contrasts(rows[[key]]) <- coding
  }
  named <- function(labels) {
    vapply(strsplit(labels, ":"), function(parts) {
      paste0(vapply(substr(parts, 1, 1), function(key) question$variables[[key]]$name, ""), substring(parts, 2), collapse = ":")
    }, "")
  }
  x <- model.matrix(model, rows)
  term <- attr(x, "assign")
  colnames(x) <- c(rep("Intercept", sum(term == 0)), named(colnames(x)[term > 0]))
  kept <- term > 0 | !has_baseline(question)
  droppable <- match(drop.scope(model), labels(model))
  list(x = x[, kept, drop = FALSE], term = term[kept], order = c(0, attr(model, "order"))[term[kept] + 1],
       droppable = setNames(droppable, named(labels(model)[droppable])), labels = named(labels(model)))
}

# Fits the columns that R does not alias. It does so in an orthonormal basis, because R's own sandwich loses most digits of a model with
# a year and its square. A second fit starts at the first: it polishes a maximum, and moves on where there is none.
fit_columns <- function(x, rows, question) {
  is_cox <- is.null(question$family)
  rows$stratum <- strata_of(rows)
  if (has_baseline(question)) x <- within_strata(x, rows, question)
  decomposition <- qr(x, tol = 1e-11)
  rank <- decomposition$rank
  kept <- decomposition$pivot[seq_len(rank)]
  basis <- qr.Q(decomposition)[, seq_len(rank), drop = FALSE]
  columns <- cbind(basis, if (has_baseline(question)) outer(rows$stratum, levels(rows$stratum), `==`))
  w <- if (is.null(rows$weights)) rep(1, nrow(rows)) else rows$weights
  known <- if (is.null(rows$offset)) rep(0, nrow(rows)) else rows$offset
  outcome <- if (is_cox) survival_of(rows)
  units <- if (is.null(rows$patient)) seq_len(nrow(rows)) else rows$patient
  fit_from <- function(start) {
    formula <- if (ncol(columns)) y ~ 0 + columns else y ~ 0
    if (!is_cox) return(glm(formula, question$family, rows, w, offset = known, start = start, maxit = 50))
    if (!rank) return(coxph(outcome ~ offset(known) + strata(stratum), rows, w, robust = FALSE))
    coxph(outcome ~ basis + offset(known) + strata(stratum), rows, w, robust = FALSE, x = TRUE,
          init = if (is.null(start)) rep(0, rank) else start, control = coxph.control(iter.max = 50))
  }
  fit <- fit_from(NULL)
  if (!rank) return(list(fit = fit, rank = 0, converged = TRUE))
  first <- coef(fit)
  if (!anyNA(first)) fit <- fit_from(coef(fit_from(first)))
  covariance <-
    if (!question$robust) vcov(fit)
    else if (is_cox) crossprod(as.matrix(residuals(fit, "dfbeta", collapse = units, weighted = TRUE)))
    else if (is.null(rows$patient)) sandwich(fit)
    else vcovCL(fit, units, type = "HC0")
  slopes <- seq_len(rank)
  moved <- max(abs(basis %*% (coef(fit) - first)[slopes]))
  back <- matrix(NA_real_, ncol(x), rank)
  back[kept, ] <- backsolve(qr.R(decomposition), diag(rank), rank)
  model <- list(fit = fit, rank = rank, x = x, basis = basis, back = back, weights = w, offset = known,
                converged = identical(question$family, "gaussian") || isTRUE(moved < 0.01))
  with_estimates(model, coef(fit)[slopes], covariance[slopes, slopes, drop = FALSE])
}

# Adds estimates in the basis, and what they are for the columns.
with_estimates <- function(model, estimates, covariance) {
  modifyList(model, list(estimates = estimates, covariance = covariance, coefficients = c(model$back %*% estimates),
                         errors = sqrt(diag(model$back %*% covariance %*% t(model$back)))))
}

# For a binomial model, R's logLik rounds the weights. Its deviance does not.
log_likelihood <- function(fit) {
  if (inherits(fit, "coxph")) tail(fit$loglik, 1) else if (family(fit)$family == "binomial") -deviance(fit) / 2 else c(logLik(fit))
}

# `slack` multiplies the tolerance, for a reference that is less precise. Returns the columns in the result's order.
expect_coefficients <- function(cohort, result, design, model, ratio, freedom, slack = NULL) {
  # The columns of one term may come in any order.
  shown <- order(design$term, match(colnames(design$x), result$`coefficients:term`))
  b <- model$coefficients[shown]
  error <- model$errors[shown]
  low <- b - qt(0.975, freedom) * error
  high <- b + qt(0.975, freedom) * error
  scale <- max(1, slack) * error
  statistic <- if (is.null(slack)) b / error else unlist(result$`coefficients:statistic`)
  expect_rows("coefficients", cohort, term = colnames(design$x)[shown], coefficient = between(b, scale = scale),
              "std. error" = between(error, scale = scale), statistic = between(b / error, scale = max(1, slack)),
              p = 2 * pt(-abs(statistic), freedom), low = between(low, scale = scale), high = between(high, scale = scale))
  if (!is.null(ratio)) {
    # An error in a logarithm is a relative error in the ratio, and grows with the logarithm.
    expect_ratio <- function(column, x) expect(paste0("coefficients:", column), exp(x), scale = exp(x) * pmax(1, abs(x), scale) + 1e-290)
    Map(expect_ratio, c(ratio, "ratio low", "ratio high"), list(b, low, high))
  }
  expect_fitted(cohort, result, design, model, shown, scale)
  shown
}

# States the coefficients and tests. Returns the model, and those without all terms and, as in drop1, without one.
expect_model <- function(question, cohort, result, ratio) {
  design <- design_of(question, cohort)
  full <- fit_columns(design$x, cohort$rows, question)
  check(full$converged, "R finds no finite maximum of the likelihood")
  shown <- expect_coefficients(cohort, result, design, full, ratio, if (is.null(ratio)) df.residual(full$fit) else Inf)
  expect_informing_sites(question, cohort, result, design)
  is_refitted <- has_likelihood_tests(question)
  without <- c(list("all terms" = design$term > 0), if (is_refitted && ncol(design$x) <= 20) lapply(design$droppable, `==`, design$term))
  reduced <- lapply(without, function(dropped) fit_columns(design$x[, !dropped, drop = FALSE], cohort$rows, question))
  reduced <- Filter(function(model) model$rank < full$rank, reduced)
  if (is_refitted) {
    statistic <- 2 * (log_likelihood(full$fit) - sapply(reduced, function(model) log_likelihood(model$fit)))
    expect_tests("tests", cohort, names(reduced), statistic, full$rank - sapply(reduced, `[[`, "rank"))
    if (question$robust) expect_wald_tests(cohort, result, design, full, table = "robust-tests")
  } else {
    expect_wald_tests(cohort, result, design, full)
  }
  if (isTRUE(question$has_strata) && !question$robust) expect_heterogeneity(cohort, design, full, shown)
  expect("logLikelihood", log_likelihood(full$fit))
  c(full, list(design = design, reduced = lapply(reduced, `[[`, "fit")))
}

expect_tests <- function(table, cohort, terms, statistic, df) {
  expect_rows(table, cohort, term = terms, "chi-squared" = between(statistic, scale = 1), df = df,
              p = pchisq(statistic, df, lower.tail = FALSE))
}

expect_regression <- function(question, result, merged) {
  cohort <- answered_cohort(question, result, merged)
  ratio <- switch(question$family, binomial = "odds ratio", poisson = "rate ratio")
  expect("family", question$family)
  if (isTRUE(question$is_mixed)) return(expect_random_intercept(question, cohort, result, ratio))
  model <- expect_model(question, cohort, result, ratio)
  fit <- model$fit
  expect("deviance", deviance(fit))
  expect("nullDeviance", deviance(model$reduced[["all terms"]]))
  expect("freedom", df.residual(fit))
  expect("aic", if (question$family == "binomial") deviance(fit) + 2 * fit$rank else AIC(fit))
  if (question$family != "gaussian") return()

  y <- cohort$rows$y - model$offset
  x <- model$design$x[, model$design$term > 0, drop = FALSE]
  if (has_baseline(question)) {
    # R² is that of the residuals on the strata, which have used up degrees of freedom.
    null <- model$reduced[["all terms"]]
    unexplained <- deviance(fit) / deviance(null) * c(1, df.residual(null) / df.residual(fit))
    linear <- list(r.squared = 1 - unexplained[1], adj.r.squared = 1 - unexplained[2], sigma = sigma(fit))
  } else {
    linear <- summary(lm(if (any(model$design$term == 0)) y ~ x else y ~ 0 + x, weights = model$weights, tol = 1e-11))
  }
  expect("rSquared", linear$r.squared, scale = 1e-3)
  expect("adjustedRSquared", linear$adj.r.squared, scale = 1e-3)
  expect("residualSd", linear$sigma)
  if (!has_likelihood_tests(question)) return()
  tests <- do.call(rbind, lapply(model$reduced, function(smaller) anova(smaller, fit, test = "F")[2, ]))
  expect_rows("anova", cohort, term = names(model$reduced), F = between(tests$F, scale = 1), df = tests$Df,
              "residual df" = df.residual(fit), p = tests$`Pr(>F)`)
}

expect_cox <- function(question, result, merged) {
  cohort <- answered_cohort(question, result, merged)
  model <- expect_model(question, cohort, result, "hazard ratio")
  expect("events", model$fit$nevent)
  if (is.null(question$transform)) return()
  if (is.null(cohort$rows$weights)) return(expect_proportional_hazards(question, cohort, model))
  check(any(grepl("not valid with weights", result$warnings)), "no warning says why proportional hazards are not tested")
}
