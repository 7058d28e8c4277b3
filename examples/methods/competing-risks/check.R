# Compares the driver's results with cmprsk on each site's rows, and with metafor on cmprsk's estimates.
suppressPackageStartupMessages({
  library(cmprsk)
  library(metafor)
})

# The difference is absolute for numbers below 1, and relative for larger ones.
compare <- function(quantity, ours, theirs, reference, seconds, limit = 1e-6) {
  stopifnot(length(ours) == length(theirs), length(ours) > 0)
  data.frame(quantity, reference, seconds, difference = max(abs(ours - theirs) / pmax(1, abs(theirs))), limit)
}

ours <- readRDS("results/fit.rds")
crr_seconds <- system.time({
  fits <- sapply(as.character(ours$fits$site), function(site) {
    cohort <- read.csv(sprintf("data/%s.csv", site))
    x <- model.matrix(~., cohort[ours$cohorts[[site]]$covariates])[, -1]
    fit <- crr(cohort$months, cohort$event, x, failcode = "relapse", cencode = "censored", gtol = 1e-12, maxiter = 50)
    c(estimate = fit$coef[[1]], error = sqrt(fit$var[1, 1]))
  })
})[["elapsed"]]
rma_seconds <- system.time({
  overall <- rma(fits["estimate", ], sei = fits["error", ], method = "REML", control = list(threshold = 1e-12))
})[["elapsed"]]

checks <- rbind(
  compare("sites' estimates", ours$fits$estimate, fits["estimate", ], "cmprsk", crr_seconds),
  compare("sites' standard errors", ours$fits$error, fits["error", ], "cmprsk", crr_seconds),
  compare("mean effect and its error", c(ours$overall$estimate, ours$overall$error), c(overall$b, overall$se), "metafor", rma_seconds),
  compare("variance between sites", ours$overall$tau2, overall$tau2, "metafor", rma_seconds)
)
checks$passed <- !is.na(checks$difference) & checks$difference <= checks$limit
write.csv(checks, "results/check.csv", row.names = FALSE)
print(checks, digits = 2, row.names = FALSE)
quit(status = if (all(checks$passed)) 0 else 1)
