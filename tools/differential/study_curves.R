# Writes rotterdam and mgus2 into a folder, with R's hazard ratios and cumulative incidence: Rscript study_curves.R FOLDER
library(survival)
folder <- commandArgs(TRUE)
tables <- list(
  rotterdam = with(rotterdam, data.frame(time = rtime, event = recur, other = death * (dtime == rtime), arm = hormon, age,
                                         owner = pid %% 3)),
  mgus2 = with(mgus2, data.frame(time = ptime, event = pstat, other = death, arm = as.integer(sex == "M"), age, owner = id %% 3)))
times <- list(rotterdam = c(365, 1825, 3000), mgus2 = c(12, 120, 240))
expected <- NULL

for (table in names(tables)) {
  rows <- tables[[table]]
  write.csv(rows, file.path(folder, paste0(table, ".csv")), row.names = FALSE)
  chance <- fitted(glm(arm ~ age, binomial, rows, epsilon = 1e-14))
  end <- min(tapply(rows$time, rows$arm, function(time) sort(time, decreasing = TRUE)[10]))
  for (weighted in c(FALSE, TRUE)) {
    state <- function(kind, path, value) expected <<- rbind(expected, data.frame(table, weighted, kind, path, value = as.vector(value)))
    rows$w <- if (weighted) pmin(100, 1 / ifelse(rows$arm == 1, chance, 1 - chance)) else 1
    fit <- coxph(Surv(pmin(time, end), event * (time <= end)) ~ arm, rows, w, robust = TRUE, eps = 1e-11)
    state("hazard ratio", "coefficients:coefficient", coef(fit))
    state("hazard ratio", "coefficients:std. error", sqrt(vcov(fit)))
    for (own in split(rows, rows$arm)) {
      cause <- factor(ifelse(own$event == 1, 1, 2 * own$other), 0:2)
      at <- summary(survfit(Surv(time, cause) ~ 1, own, w, id = seq_along(w), conf.type = "none"), times = times[[table]])
      state("incidence", "times:incidence", at$pstate[, -1])
      state("incidence", "times:std. error", at$std.err[, -1])
    }
  }
}
write.csv(expected, file.path(folder, "expected.csv"), row.names = FALSE)
