# Compares the driver's results with nnet, MASS and sandwich on the pooled rows.
library(MASS)
library(nnet)
library(sandwich)

# The difference is absolute for numbers below 1, and relative for larger ones.
compare <- function(quantity, ours, theirs, reference, seconds, limit = 1e-6) {
  stopifnot(length(ours) == length(theirs), length(ours) > 0)
  data.frame(quantity, reference, seconds, difference = max(abs(ours - theirs) / pmax(1, abs(theirs))), limit)
}

propensity <- as.matrix(read.csv("results/propensity.csv", row.names = 1))
ours <- read.csv("results/outcome.csv", row.names = 1)

pooled <- na.omit(do.call(rbind, lapply(Sys.glob("data/*.csv"), read.csv)))
pooled$arm <- factor(pooled$arm, c("usual care", "drug A", "drug B"))
pooled$outcome <- ordered(pooled$outcome, c("home", "ward", "intensive care", "dead"))

nnet_seconds <- system.time({
  arms <- multinom(arm ~ age + severity + diabetes, pooled, reltol = 1e-16, maxit = 1000, trace = FALSE)
})[["elapsed"]]
pooled$weight <- 1 / fitted(arms)[cbind(seq_len(nrow(pooled)), pooled$arm)]

mass_seconds <- system.time({
  control <- list(reltol = 1e-16, ndeps = rep(1e-5, 5))
  fit <- polr(outcome ~ arm, pooled, weight, start = c(0, 0, -1, 0, 1), Hess = TRUE, control = control)
  errors <- sqrt(diag(vcov(fit) %*% crossprod(estfun(fit)) %*% vcov(fit)))
})[["elapsed"]]
terms <- sub("^arm", "", names(errors))

checks <- rbind(
  compare("propensity model", propensity, coef(arms), "nnet", nnet_seconds),
  compare("log odds ratios and thresholds", ours[terms, "estimate"], c(coef(fit), fit$zeta), "MASS", mass_seconds),
  compare("robust standard errors", ours[terms, "error"], errors, "MASS", mass_seconds)
)
checks$passed <- !is.na(checks$difference) & checks$difference <= checks$limit
write.csv(checks, "results/check.csv", row.names = FALSE)
print(checks, digits = 2, row.names = FALSE)
quit(status = if (all(checks$passed)) 0 else 1)
