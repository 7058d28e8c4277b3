# Imputes the sites' pooled rows with mice's defaults, and pools the Cox models: Rscript imputation_pooled.R IMPUTATIONS FILE...
library(survival)
arguments <- commandArgs(TRUE)
files <- arguments[-1]
rows <- do.call(rbind, lapply(seq_along(files), function(site) cbind(read.csv(files[site]), site = site)))
covariates <- grep("^x", names(rows), value = TRUE)
is_binary <- vapply(rows[covariates], function(values) all(values %in% c(0, 1, NA)), TRUE)
rows[covariates[is_binary]] <- lapply(rows[covariates[is_binary]], factor)
rows$site <- factor(rows$site)

# The outcome enters by its event and its cumulative hazard (White and Royston, Statistics in Medicine 28, 2009).
rows$hazard <- mice::nelsonaalen(rows, days, died)
predictors <- mice::make.predictorMatrix(rows)
predictors[, "days"] <- 0
imputed <- mice::mice(rows, as.integer(arguments[1]), predictorMatrix = predictors, seed = 1, printFlag = FALSE)
formula <- reformulate(c(covariates, "strata(site)"), quote(Surv(days, died)))
print(summary(mice::pool(lapply(mice::complete(imputed, "all"), function(own) coxph(formula, own)))))
