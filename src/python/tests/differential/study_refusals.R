# Whether the reason of a refusal is true. Each function gets the question, its cohort, and the first name that the message quotes.

key_of <- function(cohort, name) names(Filter(function(variable) variable$name == name || variable$text == name, cohort$variables))[1]

# The model on the categories as drawn; NULL where R cannot fit it.
unmerged_model <- function(question, cohort) {
  tryCatch(error = function(e) NULL, {
    design <- design_of(question, cohort, has_baseline = is.null(question$family))
    c(fit_columns(design$x, cohort$rows, question), design)
  })
}

REASONS <- list(
  "few rows" = function(question, cohort, name) nrow(cohort$rows) < MIN_ROWS,
  "few events" = function(question, cohort, name) sum(cohort$rows$event) < MIN_ROWS,
  "one category" = function(question, cohort, name) {
    counts <- sort(table(cohort$rows[[key_of(cohort, name)]]), decreasing = TRUE)
    sum(counts[-1]) < MIN_ROWS
  },
  "nearly constant" = function(question, cohort, name) varying(cohort$rows[[key_of(cohort, name)]], cohort$rows$site) < MIN_ROWS,
  "small cell" = function(question, cohort, name) {
    parts <- cohort$rows[sapply(strsplit(name, ":")[[1]], key_of, cohort = cohort)]
    cells <- interaction(c(Filter(is.factor, parts), list(rep(1, nrow(parts)))))
    if (all(sapply(parts, is.factor))) return(any(is_small(table(cells))))
    product <- Reduce(`*`, Filter(is.numeric, parts))
    any(mapply(varying, split(product, cells, drop = TRUE), split(cohort$rows$site, cells, drop = TRUE)) < MIN_ROWS)
  },
  "many coefficients" = function(question, cohort, name) ncol(unmerged_model(question, cohort)$x) > min(100, nrow(cohort$rows) / 10),
  "collinear" = function(question, cohort, name) anyNA(unmerged_model(question, cohort)$coefficients),
  "separation" = function(question, cohort, name) !unmerged_model(question, cohort)$converged,
  "dominant row" = function(question, cohort, name) {
    fit <- unmerged_model(question, cohort)$fit
    is_cox <- is.null(question$family)
    weights <- if (is_cox) exp(predict(fit)) * unmerged_model(question, cohort)$weights else weights(fit, "working")
    scores <- if (is_cox) residuals(fit, weighted = TRUE) else weights * residuals(fit, "working")
    max(proportions(weights)) > 0.9 || (question$robust && max(proportions(scores^2)) > 0.9)
  })

# R answers unless it fails, finds no finite maximum, or has no coefficient for a main effect.
is_answered <- function(question, cohort) {
  if (is.null(question$shape)) return(nrow(cohort$rows) > 0 && (is.null(cohort$rows$by) || nlevels(cohort$rows$by) > 1))
  model <- unmerged_model(question, cohort)
  !is.null(model) && model$converged && !anyNA(model$coefficients[model$order == 1])
}

judge <- function(question, reason, name) {
  cohort <- cohort_of(question)
  send("verdict", c(isTRUE(REASONS[[reason]](question, cohort, name)), is_answered(question, cohort)))
}
