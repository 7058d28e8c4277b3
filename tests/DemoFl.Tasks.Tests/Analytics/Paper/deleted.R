# Rscript deleted.R FILE TERMS: prints the Cox model of the table rotterdam at three sites, and writes the table without some values.
library(survival)
arguments <- commandArgs(TRUE)
d <- with(rotterdam, data.frame(site = pid %% 3, dtime, death, age, hormon, size, nodes, pgr))
fit <- coxph(as.formula(paste("Surv(dtime, death) ~", arguments[2], "+ strata(site)")), d)
write.table(cbind(coef(fit), sqrt(diag(vcov(fit)))), row.names = FALSE, col.names = FALSE)

set.seed(1)
for (column in c("size", "nodes", "pgr")) {
  d[runif(nrow(d)) < 0.2 + 0.25 * d$death, column] <- NA
}
write.csv(d, arguments[1], row.names = FALSE, quote = FALSE, na = "")
