# Compares the driver's results with lme4 on the pooled rows.
suppressPackageStartupMessages(library(lme4))

# The difference is absolute for numbers below 1, and relative for larger ones.
compare <- function(quantity, ours, theirs, reference, seconds, limit = 1e-6) {
  stopifnot(length(ours) == length(theirs), length(ours) > 0)
  data.frame(quantity, reference, seconds, difference = max(abs(ours - theirs) / pmax(1, abs(theirs))), limit)
}

ours <- readRDS("results/fit.rds")
seconds <- system.time({
  pooled <- do.call(rbind, lapply(Sys.glob("data/*.csv"), function(path) cbind(read.csv(path), hospital = path)))
  control <- lmerControl("bobyqa", optCtrl = list(rhobeg = 0.1, rhoend = 1e-12))
  theirs <- lmer(days ~ age + severity + admission + (severity | hospital), pooled, control = control)
})[["elapsed"]]

checks <- rbind(
  compare("REML criterion", ours$criterion, REMLcrit(theirs), "lme4", seconds, 1e-12),
  compare("fixed effects", ours$beta, fixef(theirs), "lme4", seconds),
  compare("standard errors", ours$errors, coef(summary(theirs))[, "Std. Error"], "lme4", seconds),
  compare("sigma", ours$sigma, sigma(theirs), "lme4", seconds),
  compare("random effects' covariance", c(ours$covariance), c(VarCorr(theirs)$hospital), "lme4", seconds)
)
checks$passed <- !is.na(checks$difference) & checks$difference <= checks$limit
write.csv(checks, "results/check.csv", row.names = FALSE)
print(checks, digits = 2, row.names = FALSE)
quit(status = if (all(checks$passed)) 0 else 1)
