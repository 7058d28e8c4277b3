# Reads the sites' files, fits one model on the pooled rows, and writes its table: Rscript study_speed.R MODEL FORMULA OUT FILE...
arguments <- commandArgs(TRUE)
files <- arguments[-(1:3)]
rows <- do.call(rbind, lapply(seq_along(files), function(site) cbind(read.csv(files[site]), site = site)))
if (arguments[1] == "cox") {
  library(survival)
  fit <- coxph(as.formula(paste(arguments[2], "+ strata(site)")), rows)
  covariance <- vcov(fit)
} else {
  fit <- glm(as.formula(arguments[2]), binomial, rows)

  # vcov() has the weights from before the last step, which would be the larger part of the difference.
  variance <- fitted(fit) * (1 - fitted(fit))
  covariance <- solve(crossprod(model.matrix(fit) * sqrt(variance)))
}
write.csv(data.frame(coefficient = coef(fit), error = sqrt(diag(covariance))), arguments[3], row.names = FALSE)
