# Rscript imputed.R FILE IMPUTATIONS: writes the table pbc at three sites, and prints the pooled Cox model of mice on all its rows.
library(survival)
arguments <- commandArgs(TRUE)
d <- with(pbc, data.frame(site = id %% 3, time, dead = as.integer(status == 2), age, bili, chol, copper, ascites, stage))
write.csv(d, arguments[1], row.names = FALSE, quote = FALSE, na = "")

d <- transform(d, bili = log(bili), chol = log(chol), copper = log(copper), ascites = factor(ascites), stage = factor(stage))
d$hazard <- unsplit(lapply(split(d, d$site), function(own) mice::nelsonaalen(own, time, dead)), d$site)
predictors <- mice::make.predictorMatrix(d)
predictors[, c("site", "time")] <- 0
imputed <- mice::mice(d, as.integer(arguments[2]), predictorMatrix = predictors, defaultMethod = c("norm", "logreg", "polyreg", "polr"),
  maxit = 10, seed = 1, printFlag = FALSE)
pooled <- mice::pool(with(imputed, coxph(Surv(time, dead) ~ age + bili + chol + copper + ascites + stage + strata(site))))$pooled
write.table(pooled[c("estimate", "t", "b")], row.names = FALSE, col.names = FALSE)
