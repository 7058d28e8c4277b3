# Writes the sites' tables of `scripts/differential validation` into a folder, and prints R's answers on their pooled rows as JSON.
library(survival)
sizes <- c("small", "medium", "large")
kept <- c("age", "meno", "nodes", "pgr", "hormon")
positive <- subset(rotterdam, nodes > 0)
tables <- list(
  rotterdam = with(positive, data.frame(positive[kept], size = factor(size, labels = sizes), days = ifelse(recur == 1, rtime, dtime),
                                        failed = pmax(recur, death), site = pid %% 4)),
  gbsg = with(gbsg, data.frame(gbsg[kept], size = cut(size, c(0, 20, 50, Inf), sizes), days = rfstime, failed = status, site = pid %% 3)))
for (name in names(tables)) {
  for (rows in split(tables[[name]], tables[[name]]$site)) {
    write.csv(rows[names(rows) != "site"], file.path(commandArgs(TRUE), paste0(name, "-", rows$site[1], ".csv")), row.names = FALSE)
  }
}
fit <- coxph(Surv(days, failed) ~ scale(age) + meno + size + log(nodes) + log1p(pgr) + hormon + strata(site), tables$rotterdam, eps = 1e-11)
new <- predict(fit, tables$gbsg, reference = "zero", se.fit = TRUE)
rows <- cbind(tables$gbsg, index = new$fit)
ranks <- concordance(Surv(days, failed) ~ index + strata(site), rows, reverse = TRUE)
slope <- coxph(Surv(days, failed) ~ index + strata(site), rows, eps = 1e-11)
answers <- list(predictor = new$fit[rows$site == 0], error = new$se.fit[rows$site == 0],
                "C-index" = c(coef(ranks), sqrt(vcov(ranks))), "calibration slope" = c(coef(slope), sqrt(vcov(slope))))
cat("{", paste0('"', names(answers), '": [', sapply(answers, function(x) toString(sprintf("%.17g", x))), "]", collapse = ", "), "}\n")
