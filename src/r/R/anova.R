# Compares nested fits. R compares only their numbers of rows, but here nobody can look at the rows, so everything else is checked too.

anova.demofl_result <- function(object, ..., test = NULL) {
  results <- list(object, ...)
  if (!all(vapply(results, inherits, NA, "demofl_result"))) {
    fail("anova() compares results of DemoFl with each other, and its only other argument is test.")
  }
  fits <- lapply(results, fit_of, question = NULL, needed_by = "anova")
  if (length(fits) == 1) {
    fail(
      "anova() of one model would refit it term by term. Give it nested fits, as in anova(update(fit, . ~ . - age), fit). ",
      "drop1() has the test of each term."
    )
  }
  lapply(fits, require_likelihood)
  for (i in seq_along(fits)[-1]) {
    require_comparable_fits(fits[[i - 1]], fits[[i]])
  }
  if (is_cox(object)) cox_anova(fits, test) else deviance_anova(fits, test)
}

require_likelihood <- function(fit) {
  if (is_imputed(fit) || isTRUE(fit$json[["family"]] %in% c("quasipoisson", "negative-binomial"))) {
    fail("anova() does not compare imputed, quasi-Poisson or negative binomial models. drop1() tests the larger one's terms.")
  }
  if (isTRUE(fit$json[["robust"]]) || has_random_intercept(fit)) {
    table <- if (is.null(fit$tables[["robust-tests"]])) "tests" else "`robust-tests`"
    fail(
      "anova() compares models of independent rows, and ", fit$json[["formula"]], " has robust errors or a random intercept. ",
      "Use its Wald tests in $tables$", table, "."
    )
  }
}

# The job has already tested each term that no interaction contains.
drop1.demofl_result <- function(object, scope, test = NULL, question = NULL, ...) {
  fit <- model_of(object, question)
  if (!"logLikelihood" %in% names(fit$json)) {
    fail("drop1() needs a regression or a Cox model with a formula.")
  }
  name <- intersect(c("robust-tests", if (!isTRUE(test %in% c("Chisq", "LRT"))) "anova", "tests"), names(fit$tables))[1]
  tests <- fit$tables[[name]]
  is_f_test <- "F" %in% names(tests)
  if (!is.null(test)) {
    one_of(test, if (is_f_test) "F" else c("Chisq", "LRT"), "test")
  }
  terms <- setdiff(tests$term, "all terms")
  wanted <- if (missing(scope)) terms else if (is.character(scope)) scope else attr(stats::terms(scope), "term.labels")
  if (length(terms) == 0 || !all(wanted %in% terms)) {
    fail("This model has tests of these terms: ", if (length(terms) > 0) toString(terms) else "none", ". Compare two fits with anova().")
  }
  tests <- tests[match(wanted, tests$term), ]
  table <- data.frame(tests$df, tests[[2]], tests$p, row.names = tests$term)
  names(table) <- c("Df", if (is_f_test) c("F value", "Pr(>F)") else c("Chisq", "Pr(>Chi)"))
  title <- Find(function(table) table[["name"]] == name, fit$json[["tables"]])[["title"]]
  anova_table(table, paste0("Single term deletions: ", title, "\n"), list(fit))
}

require_comparable_fits <- function(one, other) {
  models <- list(stored_model(one), stored_model(other))
  differs <- function(part_of) !identical(part_of(one, models[[1]]), part_of(other, models[[2]]))
  for (name in names(Filter(differs, shared_parts))) {
    fail("anova() needs models with the same ", name, ", and these differ in that. Fit one from the other with update().")
  }
  for (name in c(redefined(models, "fields"), redefined(models, "derive"))) {
    fail("anova() needs models of the same columns, and these define '", name, "' differently. Use one schema and one derive for both.")
  }
  counts <- c(one$json[["rows"]], other$json[["rows"]])
  if (counts[1] != counts[2] || !(has_all_needs(one, other) || has_all_needs(other, one))) {
    fail(
      "The models may be of different rows: they have ", counts[1], " and ", counts[2], ", and leave out rows that lack different ",
      "columns. Give both the same job key complete, with the columns of the larger model."
    )
  }
  if (!have_same_tables(one, other)) {
    fail("The models were fitted to different tables. Ask both as questions of one plan, or fit both again.")
  }
  if (!is_nested(one, other) && !is_nested(other, one)) {
    fail(
      "The models are not nested: neither of ", one$json[["formula"]], " and ", other$json[["formula"]], " has all terms of the other. ",
      "Compare them with AIC()."
    )
  }
}

without_spaces <- function(text) {
  gsub("(\"[^\"]*\"|'[^']*'|`[^`]*`)(*SKIP)(*FAIL)|\\s", "", as.character(text), perl = TRUE)
}

shared_parts <- list(
  "family" = function(fit, model) model[["family"]],
  "outcome" = function(fit, model) list(without_spaces(sub("~.*", "", model[["formula"]])), fit$json[["outcomeEvent"]]),
  "filter" = function(fit, model) without_spaces(model[["where"]]),
  "weights" = function(fit, model) without_spaces(key_of(fit, "weights")),
  "offset" = function(fit, model) calls_in(fit, "offset"),
  "strata" = function(fit, model) setdiff(calls_in(fit, "strata"), if (is_cox(fit)) "strata(site)"),
  "sites" = function(fit, model) list(attr(fit, "sites"), fit$json[["sites"]], key_of(fit, "dataset"))
)

# The columns that both models have, but not alike.
redefined <- function(models, part) {
  definitions <- lapply(models, function(model) if (part == "derive") definitions_in(model[["derive"]]) else model$fields)
  shared <- intersect(names(definitions[[1]]), names(definitions[[2]]))
  Filter(function(name) !identical(definitions[[1]][[name]], definitions[[2]][[name]]), shared)
}

# The variables that a row needs to enter a fit.
needs_of <- function(fit) {
  complete <- trimws(unlist(strsplit(items_in(key_of(fit, "complete")), ",", fixed = TRUE)))
  c(stored_model(fit)$variable_names, gsub("`", "", complete))
}

# The column x of a variable such as log(x), if its function is one of these; otherwise the variable.
argument_of <- function(variables, functions) {
  pattern <- paste0("^(?:\\w+::)?(?:", paste(functions, collapse = "|"), ")\\((?:x = )?`?([^`(),]+)`?(?:,.*)?\\)$")
  sub(pattern, "\\1", variables, perl = TRUE)
}

# Whether each row of one fit is complete for the other. With equal counts, their rows are then the same.
has_all_needs <- function(fit, other) {
  needs <- needs_of(fit)
  all(needs_of(other) %in% c(needs, argument_of(needs, c("ns", "scale", "cut", "log", "sqrt"))))
}

# A rehearsal knows its tables' checksums. Otherwise a changed table shows in the fit of the model without terms.
have_same_tables <- function(one, other) {
  checksums <- lapply(list(one, other), function(fit) attr(fit, "request")$checksums)
  if (all(lengths(checksums) > 0) && !identical(checksums[[1]], checksums[[2]])) {
    return(FALSE)
  }
  has_intercept <- function(fit) "Intercept" %in% fit$tables[["coefficients"]]$term
  has_intercept(one) != has_intercept(other) || isTRUE(all.equal(null_deviance(one), null_deviance(other), tolerance = 1e-7))
}

null_deviance <- function(fit) {
  if (is_cox(fit)) overall_test(fit)[["chi-squared"]] - 2 * fit$json[["logLikelihood"]] else fit$json[["nullDeviance"]]
}

# Each term as the names of its variables, where a factor's name ends in "[". The intercept has none.
terms_of <- function(fit) {
  parts <- coefficient_parts(fit$tables[["coefficients"]]$term, stored_model(fit)$variable_names)
  terms <- lapply(seq_len(nrow(parts)), function(row) {
    present <- which(!is.na(parts[row, ]))
    variables <- colnames(parts)[present]
    is_factor <- nzchar(parts[row, present]) & argument_of(variables, "ns") == variables
    paste0(variables, ifelse(is_factor, "[", ""))
  })
  unique(c(if (is_cox(fit) || has_own_intercepts(fit)) list(character()), terms))
}

is_nested <- function(smaller, larger) {
  merged <- smaller$json[["merged"]]
  shared <- intersect(stored_model(smaller)$variable_names, stored_model(larger)$variable_names)
  is_merged_alike <- vapply(shared, function(name) identical(merged[[name]], larger$json[["merged"]][[name]]), NA)
  all(is_merged_alike) && all(vapply(terms_of(smaller), is_spanned, NA, terms_of(larger)))
}

# Together with the term without it, a spline, scaling or factor of x spans x.
is_spanned <- function(term, terms) {
  is_richer <- function(other) {
    simple <- setdiff(term, other)
    rich <- setdiff(other, term)
    if (length(simple) != 1 || length(rich) != 1) {
      return(FALSE)
    }
    simple == sub("\\[$", "", argument_of(rich, c("ns", "scale"))) && is_spanned(setdiff(term, simple), terms)
  }
  any(vapply(terms, function(other) setequal(term, other) || is_richer(other), NA))
}

model_lines <- function(fits) {
  paste0("Model ", format(seq_along(fits)), ": ", vapply(fits, function(fit) fit$json[["formula"]], ""), collapse = "\n")
}

anova_table <- function(table, title, fits) {
  structure(table, heading = native_text(c(title, model_lines(fits))), class = c("anova", "data.frame"))
}

# As from anova.lm() and anova.glm().
deviance_anova <- function(fits, test) {
  freedom <- vapply(fits, function(fit) as.double(fit$json[["freedom"]]), 0)
  deviance <- vapply(fits, function(fit) as.double(fit$json[["deviance"]]), 0)
  table <- data.frame(freedom, deviance, c(NA, -diff(freedom)), c(NA, -diff(deviance)))
  is_gaussian <- is_linear(fits[[1]])
  names(table) <- if (is_gaussian) c("Res.Df", "RSS", "Df", "Sum of Sq") else c("Resid. Df", "Resid. Dev", "Df", "Deviance")
  tests <- c(if (is_gaussian) "F", "Chisq", "LRT")
  test <- if (is.null(test)) tests[1] else one_of(test, tests, "test")
  largest <- which.min(freedom)
  scale <- if (is_gaussian) deviance[largest] / freedom[largest] else 1
  table <- stats::stat.anova(table, test, scale = scale, df.scale = freedom[largest], n = fits[[1]]$json[["rows"]])
  anova_table(table, if (is_gaussian) "Analysis of Variance Table\n" else "Analysis of Deviance Table\n", fits)
}

# As from anova.coxph().
cox_anova <- function(fits, test) {
  if (!is.null(test)) {
    one_of(test, c("Chisq", "LRT"), "test")
  }
  likelihoods <- lapply(fits, log_likelihood)
  loglik <- vapply(likelihoods, as.double, 0)
  parameters <- vapply(likelihoods, function(likelihood) as.double(attr(likelihood, "df")), 0)
  table <- data.frame(loglik, Chisq = c(NA, abs(2 * diff(loglik))), Df = c(NA, abs(diff(parameters))))
  table[["Pr(>|Chi|)"]] <- stats::pchisq(table$Chisq, table$Df, lower.tail = FALSE)
  anova_table(table, "Analysis of Deviance Table\n Cox model", fits)
}
