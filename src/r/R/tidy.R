# The methods of broom. They are registered when the package generics is loaded, so neither is needed otherwise.

# nolint start: object_name_linter. The methods and their arguments have broom's names.
tidy.demofl_result <- function(x, conf.int = FALSE, conf.level = 0.95, exponentiate = FALSE, question = NULL,
                               names = getOption("demofl.names", "demofl"), ...) {
  fit <- model_of(x, question)
  table <- coefficient_table(fit, names)
  scaled <- if (exponentiate) exp else identity
  errors <- list(std.error = table$`std. error`)
  if (is_cox(fit) && isTRUE(fit$json[["robust"]])) {
    # For coxph(), broom's std.error is the naive one, which the result lacks.
    errors <- list(std.error = rep(NA_real_, nrow(table)), robust.se = errors$std.error)
  }
  tests <- list(statistic = table$statistic, p.value = table$p)
  columns <- c(list(term = table$term, estimate = scaled(table$coefficient)), errors, tests)
  if (conf.int) {
    require_level(conf.level, "conf.level")
    bounds <- unname(scaled(confint(fit, level = conf.level, names = names)))
    columns <- c(columns, list(conf.low = bounds[, 1], conf.high = bounds[, 2]))
  }
  tibble_of(columns)
}

glance.demofl_result <- function(x, question = NULL, ...) {
  # nolint end
  fit <- fit_of(x, question, "glance")
  if (is_imputed(fit)) {
    return(tibble_of(list(nimp = fit$json[["imputations"]], nobs = fit$json[["rows"]])))
  }
  likelihood <- logLik(fit)
  criteria <- list(logLik = as.double(likelihood), AIC = stats::AIC(likelihood), BIC = stats::BIC(likelihood))
  if (has_random_intercept(fit)) {
    return(tibble_of(c(list(nobs = nobs(fit), sigma = c(fit$json[["residualSd"]], 1)[1]), criteria)))
  }
  if (is_cox(fit)) {
    # Unlike nobs(), broom counts the rows.
    return(tibble_of(c(cox_figures(fit), criteria, list(nobs = fit$json[["rows"]]))))
  }
  figures <- if (is_linear(fit)) linear_figures(fit) else null_figures(fit)
  tibble_of(c(figures, criteria, list(deviance = deviance(fit), df.residual = df.residual(fit), nobs = nobs(fit))))
}

tibble_of <- function(columns) {
  table <- list2DF(columns)
  class(table) <- c("tbl_df", "tbl", "data.frame")
  table
}

# With strata, the program's null model keeps their intercepts, and R's does not.
null_figures <- function(fit) {
  if (has_own_intercepts(fit)) {
    return(list(null.deviance = NA_real_, df.null = NA_integer_))
  }
  intercepts <- sum(fit$tables[["coefficients"]]$term == "Intercept")
  list(null.deviance = fit$json[["nullDeviance"]], df.null = fit$json[["rows"]] - intercepts)
}

linear_figures <- function(fit) {
  null <- null_figures(fit)
  freedom <- df.residual(fit)
  terms <- null$df.null - freedom
  unexplained <- deviance(fit) / null$null.deviance
  is_tested <- isTRUE(terms > 0)
  statistic <- if (is_tested) (1 / unexplained - 1) * freedom / terms else NA_real_
  list(
    r.squared = 1 - unexplained,
    adj.r.squared = 1 - unexplained * null$df.null / freedom,
    sigma = sigma(fit),
    statistic = statistic,
    p.value = stats::pf(statistic, terms, freedom, lower.tail = FALSE),
    df = if (is_tested) terms else NA_real_
  )
}

# The score tests and the concordance would need further rounds.
cox_figures <- function(fit) {
  rows <- fit$json[["rows"]]
  ratio <- c(overall_test(fit)[["chi-squared"]], NA_real_)[1]
  estimates <- stats::na.omit(coef(fit, names = "demofl"))
  wald <- NA_real_
  if (!is.null(fit$tables[["covariance"]])) {
    covariance <- vcov(fit, names = "demofl")[names(estimates), names(estimates), drop = FALSE]
    wald <- sum(estimates * solve(covariance, estimates))
  }
  p_value <- function(statistic) stats::pchisq(statistic, length(estimates), lower.tail = FALSE)
  null_likelihood <- fit$json[["logLikelihood"]] - ratio / 2
  list(
    n = rows, nevent = nobs(fit),
    statistic.log = ratio, p.value.log = p_value(ratio),
    statistic.sc = NA_real_, p.value.sc = NA_real_,
    statistic.wald = wald, p.value.wald = p_value(wald),
    statistic.robust = NA_real_, p.value.robust = NA_real_,
    r.squared = 1 - exp(-ratio / rows), r.squared.max = 1 - exp(2 * null_likelihood / rows),
    concordance = NA_real_, std.error.concordance = NA_real_
  )
}
