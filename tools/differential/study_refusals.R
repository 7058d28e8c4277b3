# Whether the reason of a refusal is true. Each function gets the question, its cohort, and the first name that the message quotes.

key_of <- function(cohort, name) names(Filter(function(variable) variable$name == name || variable$text == name, cohort$variables))[1]

# The model on the categories as drawn; NULL where R cannot fit it.
unmerged_model <- function(question, cohort) {
  tryCatch(error = function(e) NULL, {
    design <- design_of(question, cohort)
    c(design, fit_columns(design$x, cohort$rows, question))
  })
}

REASONS <- list(
  "few rows" = function(question, cohort, name) length(unique(units_of(cohort$rows))) < MIN_ROWS,
  "few events" = function(question, cohort, name) length(unique(units_of(cohort$rows)[cohort$rows$event == 1])) < MIN_ROWS,
  "one category" = function(question, cohort, name) {
    counts <- sort(count_units(units_of(cohort$rows), cohort$rows[[key_of(cohort, name)]]), decreasing = TRUE)
    sum(counts[-1]) < MIN_ROWS
  },
  "nearly constant" = function(question, cohort, name) {
    varying(cohort$rows[[key_of(cohort, name)]], cohort$rows$site, units_of(cohort$rows)) < MIN_ROWS
  },
  "small cell" = function(question, cohort, name) {
    parts <- cohort$rows[sapply(strsplit(name, ":")[[1]], key_of, cohort = cohort)]
    cells <- interaction(c(Filter(is.factor, parts), list(rep(1, nrow(parts)))))
    if (all(sapply(parts, is.factor))) return(any(is_small(count_units(units_of(cohort$rows), cells))))
    product <- Reduce(`*`, Filter(is.numeric, parts))
    any(sapply(split(data.frame(product, cohort$rows$site, units_of(cohort$rows)), cells, drop = TRUE), function(own) {
      do.call(varying, unname(own)) < MIN_ROWS
    }))
  },
  "small piece" = function(question, cohort, name) {
    knots <- cohort$variables[[key_of(cohort, name)]]$knots
    pieces <- cut(cohort$rows[[key_of(cohort, name)]], c(-Inf, knots[-c(1, length(knots))], Inf))
    any(count_units(units_of(cohort$rows), pieces) < MIN_ROWS)
  },
  "few sites" = function(question, cohort, name) length(unique(cohort$rows$site[is_informative(cohort$rows, question)])) < 3,
  "small strata" = function(question, cohort, name) question$family == "binomial" && mean(table(strata_of(cohort$rows))) < 10,
  "many coefficients" = function(question, cohort, name) ncol(unmerged_model(question, cohort)$x) > min(100, nrow(cohort$rows) / 10),
  "collinear" = function(question, cohort, name) anyNA(unmerged_model(question, cohort)$coefficients),
  "separation" = function(question, cohort, name) !unmerged_model(question, cohort)$converged,
  "dominant row" = function(question, cohort, name) {
    fit <- unmerged_model(question, cohort)$fit
    is_cox <- is.null(question$family)
    weights <- if (is_cox) exp(predict(fit)) * unmerged_model(question, cohort)$weights else weights(fit, "working")
    scores <- if (is_cox) residuals(fit, weighted = TRUE) else weights * residuals(fit, "working")
    is_dominated <- function(x) max(proportions(rowsum(x, persons_of(cohort$rows)))) > 0.9
    is_dominated(weights) || (question$robust && is_dominated(scores^2))
  })

# R answers unless it fails, finds no finite maximum, or has no coefficient for a main effect.
is_answered <- function(question, cohort) {
  if (is.null(question$shape)) return(nrow(cohort$rows) > 0 && (is.null(cohort$rows$by) || nlevels(cohort$rows$by) > 1))
  model <- unmerged_model(question, cohort)
  !is.null(model) && model$converged && !anyNA(model$coefficients[model$order == 1])
}

judge <- function(question, reason, name) {
  cohort <- cohort_of(question)
  models <- list(list(question = question, cohort = tryCatch(weighed(question, cohort), error = function(e) cohort)))
  if (!is.null(question$propensity)) models <- c(models, list(propensity_of(question, cohort)))
  is_true <- function(model) isTRUE(tryCatch(REASONS[[reason]](model$question, model$cohort, name), error = function(e) FALSE))
  send("verdict", c(any(sapply(models, is_true)), all(sapply(models, do.call, what = is_answered))))
}
