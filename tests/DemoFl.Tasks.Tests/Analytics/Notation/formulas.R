# Evaluates each line of a file, with the table as `rows`, and prints its value as JSON: Rscript formulas.R TABLE CALLS
suppressMessages({
  library(survival)
  library(splines)
})
arguments <- commandArgs(trailingOnly = TRUE)
rows <- read.csv(arguments[1], stringsAsFactors = TRUE)

# The columns of each term. As in coxph(), strata take the place of the intercept and of their own terms.
design <- function(formula) {
  model <- terms(formula)
  labels <- c("(Intercept)", labels(model))
  is_strata <- vapply(strsplit(labels, ":"), function(parts) all(startsWith(parts, "strata(")), NA)
  has_strata <- "strata" %in% all.names(formula)
  if (has_strata) {
    attr(model, "intercept") <- 1L
    is_strata[1] <- TRUE
  }
  x <- model.matrix(model, rows)
  term <- attr(x, "assign") + 1
  lapply(unique(term[!is_strata[term]]), function(own) unname(t(x[, term == own, drop = FALSE])))
}

estimates <- function(fit, kept = TRUE) {
  kept <- kept & !grepl("site", names(coef(fit)))
  unname(c(coef(fit)[kept], sqrt(diag(vcov(fit)))[kept]))
}

figures <- function(fit, ...) c(estimates(fit, ...), deviance(fit), AIC(fit), df.residual(fit), nobs(fit))

logistic <- function(formula, ...) eval(substitute(glm(formula, binomial, rows, epsilon = 1e-13, ...)))

for (call in readLines(arguments[2])) {
  writeLines(jsonlite::toJSON(suppressWarnings(eval(str2lang(call))), digits = I(15)))
}
