# Rscript imputation_speed.R IMPUTATIONS FORMULA OUT FILE...: the same imputation models and pooled Cox model with mice, on the pooled files.
library(survival)
arguments <- commandArgs(TRUE)
sites <- lapply(arguments[-(1:3)], read.csv)
d <- do.call(rbind, Map(function(own, site) {
  hazard <- survfit(Surv(days, died) ~ 1, own)
  cbind(own, site, hazard = hazard$cumhaz[match(own$days, hazard$time)])
}, sites, seq_along(sites)))
d$arm <- factor(d$arm)
predictors <- mice::make.predictorMatrix(d)
predictors[, c("site", "days")] <- 0
imputed <- mice::mice(d, as.integer(arguments[1]), predictorMatrix = predictors, defaultMethod = c("norm", "logreg", "polyreg", "polr"),
  maxit = 10, seed = 1, printFlag = FALSE)
formula <- as.formula(paste(arguments[2], "+ strata(site)"))
fits <- lapply(mice::complete(imputed, "all"), function(rows) coxph(formula, rows))
write.csv(summary(mice::pool(fits))[c("estimate", "std.error")], arguments[3], row.names = FALSE)
