# Predictions for the analyst's own rows. The program evaluates the formula, and this file gives its numbers the forms of R's methods.

# nolint start: object_name_linter. The arguments have R's names.
predict.demofl_result <- function(object, newdata, type = NULL, se.fit = FALSE, interval = "none", level = 0.95, reference = NULL,
                                  re.form, question = NULL, ...) {
  # nolint end
  fit <- fit_of(object, question, "predict")
  if (missing(newdata) || is.null(newdata)) {
    needs_rows("Without newdata, predict()")
  }
  if (...length() > 0) {
    fail("predict() has no argument ", toString(names(list(...))), " for this result. See ?predict.demofl_result.")
  }
  type <- prediction_type(fit, type)
  interval <- one_of(interval, c("none", "confidence", "prediction"), "interval")
  if (interval != "none" && (!is_linear(fit) || has_random_intercept(fit))) {
    fail("As in R, only a linear model without a random intercept has intervals. Compute them from se.fit = TRUE.")
  }
  if (se.fit || interval != "none") {
    # Raises if the covariance is withheld.
    vcov(fit)
  }
  diagnostics <- new_diagnostics()
  check_intercepts(fit, type, if (!missing(re.form)) list(re.form))
  check_centre(fit, reference, diagnostics)
  with_diagnostics(diagnostics, notes = FALSE, work = {
    linear <- linear_predictions(fit, newdata, diagnostics)
    if (is_linear(fit)) linear_form(fit, linear, se.fit, interval, level) else scaled_form(fit, linear, type, se.fit)
  })
}

one_of <- function(value, choices, name) {
  position <- if (is_text(value)) pmatch(value, choices) else NA
  if (is.na(position)) {
    fail(name, " is one of ", toString(dQuote(choices, FALSE)), " for this result.")
  }
  choices[position]
}

# The first type is R's default.
prediction_type <- function(fit, type) {
  types <- if (is_cox(fit)) c("lp", "risk") else c("link", "response")
  if (is_linear(fit)) {
    types <- rev(types)
  }
  if (is_text(type) && !is.na(pmatch(type, c("terms", "expected", "survival"))) && is.na(pmatch(type, types))) {
    lacking <- if (startsWith(type, "t")) "the means of the sites' rows" else "the sites' baseline hazards (see ?survfit.demofl_result)"
    fail("type = \"", type, "\" needs ", lacking, ". Use ", paste(dQuote(types, FALSE), collapse = " or "), ".")
  }
  if (is.null(type)) types[1] else one_of(type, types, "type")
}

# coxph() subtracts the means of each stratum's rows, and the mean offset. A regression with strata adds their intercepts.
check_centre <- function(fit, reference, diagnostics) {
  if (!is_cox(fit) && !has_own_intercepts(fit)) {
    if (!is.null(reference)) {
      fail("Only a Cox model or a regression with strata() takes the argument reference.")
    }
    return(invisible())
  }
  if (is.null(reference) || one_of(reference, c("strata", "sample", "zero"), "reference") != "zero") {
    lacking <- if (is_cox(fit)) "the means of the sites' rows" else "the intercepts of the strata"
    fail(
      "R's predictions need ", lacking, ", which stay at the sites. ",
      "Use reference = \"zero\" for predictions that are relative to a row of zeros and reference categories."
    )
  }
  if (is_cox(fit) && length(calls_in(fit, "offset")) > 0) {
    text <- paste0(
      "These predictions add each row's offset as it is. R subtracts the mean offset of the sites' rows, so its linear predictors ",
      "differ from them by a constant."
    )
    add_diagnostic(diagnostics, list(code = "prediction-shifted", severity = "warning", subject = "offset", text = text))
  }
}

# `random` is a list of the argument re.form, or NULL if that is missing.
check_intercepts <- function(fit, type, random) {
  if (has_own_intercepts(fit) && type != "link") {
    fail(
      "The intercepts of the strata stay at the sites, so this model cannot predict the outcome. Fit it without strata(), ",
      "or use type = \"link\" with reference = \"zero\" for differences between rows."
    )
  }
  if (has_random_intercept(fit) && (is.null(random) || !deparse1(random[[1]]) %in% c("NA", "~0"))) {
    fail("lme4 would add each group's random intercept, which stays at the site. Use re.form = NA, which takes it as 0.")
  }
}

# The linear predictor as `fit`, and its standard error as `se.fit`, both named by the rows.
linear_predictions <- function(fit, newdata, diagnostics) {
  if (!is.list(newdata)) {
    fail("newdata is a data frame, and this one has the class ", class(newdata)[1], ".")
  }
  newdata <- if (is.data.frame(newdata)) newdata else list2DF(newdata)
  model <- stored_model(fit)
  rows <- plain_frame(newdata)
  rows <- rows[names(rows) %in% names(model$fields)]
  predicted <- if (nrow(rows) > 0) ask_for_predictions(fit, rows, diagnostics)
  linear <- list(fit = as.double(predicted[["linear predictor"]]), se.fit = as.double(predicted[["std. error"]]))

  # As in R, an incomplete row gets NA without a warning. The argument reference has answered the note on strata.
  texts <- c(model$variable_names, calls_in(fit, "offset"), model[["derive"]])
  is_used <- vapply(names(rows), function(name) any(grepl(name, texts, fixed = TRUE)), NA)
  is_incomplete <- Reduce(`|`, lapply(rows[is_used], is.na), FALSE)
  expected <- c("linear-predictor-only", if (!anyNA(linear$fit[!is_incomplete])) "prediction-undefined")
  diagnostics$found <- Filter(function(found) !found[["code"]] %in% expected, diagnostics$found)
  if (anyNA(coef(fit))) {
    text <- "The fit has undefined coefficients, which count as 0. A prediction for a combination that the fit lacks may be misleading."
    add_diagnostic(diagnostics, list(code = "coefficient-undefined", severity = "warning", subject = "", text = text))
  }
  lapply(linear, stats::setNames, row.names(newdata))
}

ask_for_predictions <- function(fit, rows, diagnostics) {
  scratch <- new_scratch()
  on.exit(unlink(scratch, recursive = TRUE))
  model <- file.path(scratch, "model.json")
  write_text(attr(fit, "model"), model)
  # A file needs a column, also for a model that has only an intercept.
  rows[["(row)"]] <- seq_len(nrow(rows))
  source <- table_source(rows, "newdata", scratch)
  options <- list(data = source, all = TRUE, out = file.path(scratch, "predictions.csv"))
  tryCatch(
    ask_program(c("model", "predict", model, flags_of(options)), diagnostics),
    demofl_error = function(error) {
      fail(gsub("[^ ]*newdata\\.parquet(,decimal=point)?", "newdata", conditionMessage(error)), exit_code = error$exit_code)
    }
  )
  predicted <- utils::read.csv(options$out, check.names = FALSE, colClasses = "character", na.strings = "")
  if (nrow(predicted) != nrow(rows)) {
    fail("The program has skipped rows of newdata that look like units or totals. Remove them.")
  }
  predicted
}

# As from predict.lm().
linear_form <- function(fit, linear, has_errors, interval, level) {
  predicted <- linear$fit
  freedom <- if (is_imputed(fit)) min(freedom_of(fit), na.rm = TRUE) else fit$json[["freedom"]]
  scale <- fit$json[["residualSd"]]
  if (interval != "none") {
    require_level(level, "level")
    variance <- linear$se.fit^2 + if (interval == "prediction") scale^2 else 0
    margin <- stats::qt((1 + level) / 2, freedom) * sqrt(variance)
    predicted <- cbind(fit = predicted, lwr = predicted - margin, upr = predicted + margin)
  }
  if (has_errors) list(fit = predicted, se.fit = linear$se.fit, df = freedom, residual.scale = scale) else predicted
}

# As from predict.glm() and predict.coxph().
scaled_form <- function(fit, linear, type, has_errors) {
  predicted <- linear
  if (type == "response") {
    family <- if (fit$json[["family"]] == "binomial") stats::binomial() else stats::poisson()
    is_known <- !is.na(linear$fit)
    if (any(is_known)) {
      predicted$fit[is_known] <- family$linkinv(linear$fit[is_known])
      predicted$se.fit[is_known] <- linear$se.fit[is_known] * family$mu.eta(linear$fit[is_known])
    }
  } else if (type == "risk") {
    predicted <- list(fit = exp(linear$fit), se.fit = linear$se.fit * exp(linear$fit))
  }
  if (!has_errors) {
    return(predicted$fit)
  }
  if (is_cox(fit)) predicted else c(predicted, residual.scale = sqrt(c(fit$json[["dispersion"]], 1)[1]))
}
