# Reads the sites' files, and answers one question on the pooled rows: Rscript speed_pooled.R FEATURE FORMULA OUT FILE...
arguments <- commandArgs(TRUE)
files <- arguments[-(1:3)]
rows <- do.call(rbind, lapply(seq_along(files), function(site) cbind(read.csv(files[site]), site = site)))

coefficient_table <- function(fit, covariance) data.frame(coefficient = coef(fit), error = sqrt(diag(covariance)))

cox <- function(formula) {
  library(survival)
  fit <- coxph(as.formula(paste(formula, "+ strata(site)")), rows)
  coefficient_table(fit, vcov(fit))
}

logistic <- function(formula) {
  fit <- glm(as.formula(formula), binomial, rows)

  # vcov() has the weights from before the last step, which would be the larger part of the difference.
  variance <- fitted(fit) * (1 - fitted(fit))
  coefficient_table(fit, solve(crossprod(model.matrix(fit) * sqrt(variance))))
}

summary_of <- function(values) c(mean = mean(values), sd = sd(values), quantile(values, 1:3 / 4))

statistics <- function(formula) t(sapply(rows[names(rows) != "site"], summary_of))

# The formula has the groups on its left, and the variables on its right.
table_one <- function(formula) {
  columns <- all.vars(as.formula(formula))
  t(sapply(rows[columns[-1]], function(values) {
    groups <- split(values, rows[[columns[1]]])
    c(summary_of(values), unlist(lapply(groups, summary_of)), p = t.test(groups[[1]], groups[[2]])$p.value)
  }))
}

answer <- switch(arguments[1], cox = cox, logistic = logistic, statistics = statistics, "table-one" = table_one)
write.csv(answer(arguments[2]), arguments[3], row.names = FALSE)
