# The figures of a fitted model, under the names of R's generic functions.

has_model <- function(result) {
  !is.null(attr(result, "model"))
}

# The contents of result-model.json, with the `fields` of its schema and its `variable_names`.
stored_model <- function(fit) {
  model <- jsonlite::parse_json(attr(fit, "model"))
  model$fields <- fields_of(jsonlite::parse_json(model[["schema"]]))
  model$variable_names <- vapply(model[["variables"]], `[[`, "", "name")
  model
}

# A regression or Cox model with a formula.
fit_of <- function(result, question, needed_by) {
  fit <- answer_of(result, question)
  if (!"logLikelihood" %in% names(fit$json) || !has_model(fit)) {
    fail(
      needed_by, "() needs a regression or a Cox model with a formula and without tt(), and its file result-model.json. ",
      "This result has none."
    )
  }
  fit
}

is_cox <- function(fit) {
  identical(fit$json[["task"]], "cox")
}

is_linear <- function(fit) {
  identical(fit$json[["family"]], "gaussian")
}

is_imputed <- function(fit) {
  !is.null(fit$json[["imputations"]])
}

has_random_intercept <- function(fit) {
  !is.null(fit$json[["groupSd"]])
}

# The calls of a function such as strata or offset in a fit's formula, as texts.
calls_in <- function(fit, function_name) {
  formula <- fit$json[["formula"]]
  pattern <- paste0("(?<![\\w.])", function_name, "\\s*(\\((?:[^()]++|(?1))*\\))")
  sort(gsub("\\s", "", regmatches(formula, gregexpr(pattern, formula, perl = TRUE))[[1]]))
}

# Whether a regression has an intercept for each stratum, which stays at the site.
has_own_intercepts <- function(fit) {
  !is_cox(fit) && length(calls_in(fit, "strata")) > 0
}

# The text of a job key as it applied to a result; NULL if it was not set.
key_of <- function(result, key) {
  text <- attr(result, "keys")[[key]]
  if (!identical(text, "none")) text
}

nobs.demofl_result <- function(object, question = NULL, ...) {
  answer <- answer_of(object, question)
  count <- answer$json[[if (is_cox(answer)) "events" else "rows"]]
  if (is.null(count)) {
    fail("This result has no number of rows. See its $tables.")
  }
  count
}

logLik.demofl_result <- function(object, question = NULL, ...) {
  chkDots(...)
  fit <- fit_of(object, question, "logLik")
  warn_of_unrounded_weights(fit)
  log_likelihood(fit)
}

log_likelihood <- function(fit) {
  value <- fit$json[["logLikelihood"]]
  if (is.null(value)) {
    # As in R, a quasi-likelihood has none. Those of several imputations cannot be pooled.
    return(structure(NA_real_, df = sum(!is.na(coef(fit))), nobs = nobs(fit), class = "logLik"))
  }
  # The AIC also counts the parameters that are no coefficients: variances, and the intercepts of strata.
  parameters <- if (is_cox(fit)) sum(!is.na(coef(fit))) else round(fit$json[["aic"]] / 2 + value)
  structure(value, df = parameters, nobs = nobs(fit), class = "logLik")
}

warn_of_unrounded_weights <- function(fit) {
  is_weighted <- !is.null(c(key_of(fit, "weights"), key_of(fit, "propensity")))
  has_trials <- startsWith(trimws(fit$json[["formula"]]), "cbind")
  if (identical(fit$json[["family"]], "binomial") && is_weighted && !has_trials && !has_integer_weights(fit)) {
    warn_now(
      code = "weights-not-rounded",
      "R's glm() rounds the weights of a logistic model in its log-likelihood, and DemoFl does not. ",
      "Unless they are integers, the log-likelihood, AIC and BIC differ from R's."
    )
  }
}

has_integer_weights <- function(fit) {
  weights <- key_of(fit, "weights")
  !is.null(weights) && identical(stored_model(fit)$fields[[weights]][["type"]], "integer")
}

# As for coxph(), a Cox model has NULL.
deviance.demofl_result <- function(object, question = NULL, ...) {
  fixed_effects_figure(fit_of(object, question, "deviance"), "deviance")
}

df.residual.demofl_result <- function(object, question = NULL, ...) {
  fixed_effects_figure(fit_of(object, question, "df.residual"), "freedom")
}

fixed_effects_figure <- function(fit, field) {
  if (has_random_intercept(fit)) {
    fail("A model with a random intercept has no residual deviance or degrees of freedom. Use logLik() or AIC().")
  }
  if (is_imputed(fit)) {
    fail("A model of imputed rows has no deviance or residual degrees of freedom. Use the pooled tests of drop1().")
  }
  fit$json[[field]]
}

sigma.demofl_result <- function(object, question = NULL, ...) {
  fit <- fit_of(object, question, "sigma")
  if (!is_linear(fit)) {
    fail("Only a linear model has a residual standard deviation.")
  }
  fit$json[["residualSd"]]
}

# The likelihood-ratio test against the model without any term; NULL if the fit has only Wald tests.
overall_test <- function(fit) {
  is_only_robust <- isTRUE(fit$json[["robust"]]) && is.null(fit$tables[["robust-tests"]])
  has_wald_tests <- has_random_intercept(fit) || is_imputed(fit) || is_only_robust
  tests <- fit$tables[["tests"]]
  if (!has_wald_tests && "all terms" %in% tests$term) tests[tests$term == "all terms", ]
}

formula.demofl_result <- function(x, question = NULL, ...) {
  answer <- answer_of(x, question)
  text <- answer$json[["formula"]]
  if (is.null(text)) {
    fail("This result has no formula.")
  }
  formula <- formula_call(answer)
  # A server has written the text, and R would run any call but a tilde.
  if (!is.call(formula) || !identical(formula[[1]], quote(`~`))) {
    fail("The formula ", text, " has a notation that R lacks. Its text is the result's $json$formula.")
  }
  # A job's formula has no variable of this session, so it needs no other environment.
  eval(formula, globalenv())
}

# The job keys of one question that the analyst has given in R.
written_keys <- function(answer) {
  keys <- attr(answer, "request")$keys
  question <- attr(answer, "question")
  if (is.null(question)) {
    return(keys)
  }
  if (is.list(keys[["questions"]])) keys[["questions"]][[question]]
}

# The formula as it was typed, or else as the program has stored it, with a dot written out. NULL if R cannot parse it.
formula_call <- function(answer) {
  formula <- written_keys(answer)[["formula"]]
  if (!is_call(formula, "~")) {
    formula <- parsed_text(if (is_text(formula)) as_utf8(formula) else answer$json[["formula"]])
  }
  if (!is_call(formula, "~") || !has_model(answer) || !"." %in% names_in(formula)) {
    return(formula)
  }
  model <- stored_model(answer)
  columns <- intersect(model$variable_names, c(names(model$fields), names(definitions_in(model[["derive"]]))))
  others <- Reduce(function(sum, name) call("+", sum, name), lapply(native_text(columns), as.name))
  updated_formula(call("~", formula[[2]], others), formula)
}

needs_rows <- function(what) {
  fail(
    what, " would need each site's rows, which never leave it. For rows of your own, use predict(fit, newdata). ",
    "To compute something from the sites' rows, write a site function: see ?open_sites."
  )
}

residuals.demofl_result <- function(object, ...) {
  needs_rows("Residuals")
}

fitted.demofl_result <- function(object, ...) {
  needs_rows("Fitted values")
}

weights.demofl_result <- function(object, ...) {
  needs_rows("The weights")
}

model.frame.demofl_result <- function(formula, ...) {
  needs_rows("The model frame")
}

model.matrix.demofl_result <- function(object, ...) {
  needs_rows("The model matrix")
}
