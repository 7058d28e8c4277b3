# Linear, logistic, Poisson and Cox models.

# R's model matrix, with the names that statsmodels gives to columns and terms.
design_of <- function(question, cohort, has_baseline) {
  rows <- cohort$rows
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
  model <- terms(as.formula(paste("~", question$shape)))
  x <- model.matrix(model, rows)
  term <- attr(x, "assign")
  colnames(x) <- c(rep("Intercept", sum(term == 0)), named(colnames(x)[term > 0]))
  kept <- term > 0 | !has_baseline
  droppable <- match(drop.scope(model), labels(model))
  list(x = x[, kept, drop = FALSE], term = term[kept], order = c(0, attr(model, "order"))[term[kept] + 1],
       droppable = setNames(droppable, named(labels(model)[droppable])))
}

# Fits the columns that R does not alias. It does so in an orthonormal basis, because R's own sandwich loses most digits of a model with
# a year and its square. A second fit starts at the first: it polishes a maximum, and moves on where there is none.
fit_columns <- function(x, rows, question) {
  is_cox <- is.null(question$family)
  if (is_cox) x <- x - apply(x, 2, ave, rows$site)
  decomposition <- qr(x, tol = 1e-11)
  rank <- decomposition$rank
  kept <- decomposition$pivot[seq_len(rank)]
  basis <- qr.Q(decomposition)[, seq_len(rank), drop = FALSE]
  w <- if (is.null(rows$weights)) rep(1, nrow(rows)) else rows$weights
  known <- if (is.null(rows$offset)) rep(0, nrow(rows)) else rows$offset
  fit_from <- function(start) {
    if (!is_cox) return(glm(if (rank) y ~ 0 + basis else y ~ 0, question$family, rows, w, offset = known, start = start, maxit = 50))
    if (!rank) return(coxph(Surv(time, event) ~ offset(known) + strata(site), rows, w, robust = FALSE))
    coxph(Surv(time, event) ~ basis + offset(known) + strata(site), rows, w, robust = question$robust,
          init = if (is.null(start)) rep(0, rank) else start, control = coxph.control(iter.max = 50))
  }
  fit <- fit_from(NULL)
  if (!rank) return(list(fit = fit, rank = 0, converged = TRUE))
  first <- coef(fit)
  if (!anyNA(first)) fit <- fit_from(coef(fit_from(first)))
  back <- backsolve(qr.R(decomposition), diag(rank), rank)
  covariance <- if (question$robust && !is_cox) sandwich(fit) else vcov(fit)
  coefficients <- errors <- rep(NA_real_, ncol(x))
  coefficients[kept] <- back %*% coef(fit)
  errors[kept] <- sqrt(diag(back %*% covariance %*% t(back)))
  moved <- max(abs(basis %*% (coef(fit) - first)))
  list(fit = fit, rank = rank, coefficients = coefficients, errors = errors, weights = w, offset = known,
       converged = identical(question$family, "gaussian") || isTRUE(moved < 0.01))
}

# For a binomial model, R's logLik rounds the weights. Its deviance does not.
log_likelihood <- function(fit) {
  if (inherits(fit, "coxph")) tail(fit$loglik, 1) else if (family(fit)$family == "binomial") -deviance(fit) / 2 else c(logLik(fit))
}

# States the coefficients and likelihood-ratio tests. Returns the model, and those without all terms and, as in drop1, without one.
expect_model <- function(question, cohort, result, ratio) {
  design <- design_of(question, cohort, has_baseline = is.null(question$family))
  full <- fit_columns(design$x, cohort$rows, question)
  check(full$converged, "R finds no finite maximum of the likelihood")
  freedom <- if (is.null(ratio)) df.residual(full$fit) else Inf
  # The columns of one term may come in any order.
  shown <- order(design$term, match(colnames(design$x), result$`coefficients:term`))
  b <- full$coefficients[shown]
  error <- full$errors[shown]
  low <- b - qt(0.975, freedom) * error
  high <- b + qt(0.975, freedom) * error
  expect_rows("coefficients", cohort, term = colnames(design$x)[shown], coefficient = between(b, scale = error), "std. error" = error,
              statistic = between(b / error, scale = 1), p = 2 * pt(-abs(b / error), freedom),
              low = between(low, scale = error), high = between(high, scale = error))
  if (!is.null(ratio)) {
    # An error in a logarithm is a relative error in the ratio, and grows with the logarithm.
    expect_ratio <- function(column, x) expect(paste0("coefficients:", column), exp(x), scale = exp(x) * pmax(1, abs(x), error) + 1e-290)
    Map(expect_ratio, c(ratio, "ratio low", "ratio high"), list(b, low, high))
  }
  without <- c(list("all terms" = design$term > 0), if (ncol(design$x) <= 20) lapply(design$droppable, `==`, design$term))
  reduced <- lapply(without, function(dropped) fit_columns(design$x[, !dropped, drop = FALSE], cohort$rows, question))
  reduced <- Filter(function(model) model$rank < full$rank, reduced)
  df <- full$rank - sapply(reduced, `[[`, "rank")
  statistic <- 2 * (log_likelihood(full$fit) - sapply(reduced, function(model) log_likelihood(model$fit)))
  expect_rows("tests", cohort, term = names(reduced), "chi-squared" = between(statistic, scale = 1), df = df,
              p = pchisq(statistic, df, lower.tail = FALSE))
  expect("logLikelihood", log_likelihood(full$fit))
  c(full, list(design = design, reduced = lapply(reduced, `[[`, "fit")))
}

expect_regression <- function(question, result, merged) {
  cohort <- answered_cohort(question, result, merged)
  model <- expect_model(question, cohort, result, switch(question$family, binomial = "odds ratio", poisson = "rate ratio"))
  fit <- model$fit
  expect("family", question$family)
  expect("deviance", deviance(fit))
  expect("nullDeviance", deviance(model$reduced[["all terms"]]))
  expect("freedom", df.residual(fit))
  expect("aic", if (question$family == "binomial") deviance(fit) + 2 * model$rank else AIC(fit))
  if (question$family != "gaussian") return()

  y <- cohort$rows$y - model$offset
  x <- model$design$x[, model$design$term > 0, drop = FALSE]
  linear <- summary(lm(if (any(model$design$term == 0)) y ~ x else y ~ 0 + x, weights = model$weights, tol = 1e-11))
  expect("rSquared", linear$r.squared, scale = 1e-3)
  expect("adjustedRSquared", linear$adj.r.squared, scale = 1e-3)
  expect("residualSd", linear$sigma)
  tests <- do.call(rbind, lapply(model$reduced, function(smaller) anova(smaller, fit, test = "F")[2, ]))
  expect_rows("anova", cohort, term = names(model$reduced), F = between(tests$F, scale = 1), df = tests$Df,
              "residual df" = df.residual(fit), p = tests$`Pr(>F)`)
}

expect_cox <- function(question, result, merged) {
  cohort <- answered_cohort(question, result, merged)
  expect("events", expect_model(question, cohort, result, "hazard ratio")$fit$nevent)
}
