# Writes a synthetic trial (trial.csv) and R's answers on its pooled rows (expected.txt). Run it in this folder; it needs the packages
# survival, sandwich and lme4. In expected.txt, a job's settings are followed by lines of table | column | values; without a table, of a JSON field.
library(survival)
library(sandwich)
library(splines)
library(lme4)
set.seed(1)
n <- 450
d <- data.frame(site = rep(0:2, each = n / 3), id = 1:n, arm = sample(c("a", "b"), n, TRUE), stage = sample(c("I", "II", "III"), n, TRUE),
                age = sample(30:80, n, TRUE), marker = round(rlnorm(n, 2), 2), w = sample(1:3, n, TRUE),
                entry = as.Date("2020-01-01") + sample(700, n, TRUE))
risk <- with(d, -0.5 * (arm == "b") + 0.4 * (stage == "III") + 0.02 * (age - 55) + 0.2 * site)
onset <- rexp(n, exp(risk) / 20)
end <- runif(n, 5, 40)
d$time <- ceiling(pmin(onset, end))
d$died <- as.integer(onset < end)
d$exit <- d$entry + d$time
d$visits <- rpois(n, d$time * exp(risk) / 4)
d$score <- round(1e4 + 5 * risk + rnorm(n, sd = d$age / 20), 2)
d$marker[sample(n, 15)] <- NA
d$age[7] <- 99
# Patients with one to eight visits. Their numbers begin anew at each site.
p <- data.frame(site = rep(0:3, each = 30), patient = paste0("p", 1:30), effect = rnorm(120), arm = sample(c("a", "b"), 120, TRUE))
v <- p[rep(1:120, sample(8, 120, TRUE)), ]
v$week <- ave(v$site, v$site, v$patient, FUN = seq_along)
v$pain <- with(v, round(50 + 4 * effect + 2 * site - week * (arm == "b") + rnorm(nrow(v), sd = 3), 1))
v$fell <- with(v, rbinom(nrow(v), 1, plogis(1.3 * effect - 0.5 * (arm == "b") + 0.1 * week) * (site < 3)))
v$calls <- with(v, rpois(nrow(v), exp(0.6 * effect + 0.1 * week) * (site != 1)))
v$noise <- round(ave(rnorm(nrow(v)), v$site, v$patient, FUN = function(x) x - mean(x)), 3)
write.csv(v[names(v) != "effect"], "visits.csv", row.names = FALSE, quote = FALSE)
v$id <- paste(v$site, v$patient)
write.csv(d[-1], "trial.csv", row.names = FALSE, quote = FALSE, na = "")

sink("expected.txt")
job <- function(...) cat("\n", paste(..., sep = " | "), "\n", sep = "")
line <- function(table, column, values) cat(table, " | ", column, " | ", paste(ifelse(is.na(values), NaN, signif(values, 10)), collapse = " "), "\n", sep = "")
estimates <- function(fit, covariance = vcov(fit)) {
  line("coefficients", "coefficient", coef(fit))
  line("coefficients", "std. error", sqrt(diag(covariance)))
}
ratio_tests <- function(fit, null) {
  reduced <- c(list(null), lapply(setdiff(drop.scope(fit), "strata(site)"), function(term) update(fit, paste(". ~ . -", term))))
  line("tests", "chi-squared", sapply(reduced, function(other) 2 * (logLik(fit) - logLik(other))))
}
tight <- glm.control(epsilon = 1e-14)
known <- d[!is.na(d$marker), ]

job("regression", "formula=score ~ arm * age + I(age^2) + stage")
fit <- lm(score ~ arm * age + I(age^2) + stage, d)
estimates(fit)
line("coefficients", "p", coef(summary(fit))[, 4])
line("coefficients", "low", confint(fit)[, 1])
ratio_tests(fit, lm(score ~ 1, d))

job("regression", "formula=score ~ 0 + stage + arm:age + offset(time)", "weights=1 / age")
estimates(lm(score ~ 0 + stage + arm:age + offset(time), d, weights = 1 / age))

job("regression", "formula=score ~ arm + cut(age, [0, 45, 60, inf])", "weights=w", "robust=true")
fit <- lm(score ~ arm + cut(age, c(0, 45, 60, Inf)), d, weights = w)
estimates(fit, vcovHC(fit, "HC0"))

job("regression", "formula=died ~ arm * C(stage, Treatment('II')) + log(marker)")
fit <- glm(died ~ arm * relevel(factor(stage), "II") + log(marker), binomial, known, control = tight)
estimates(fit)
line("coefficients", "odds ratio", exp(coef(fit)))
line("coefficients", "ratio high", exp(confint.default(fit)[, 2]))
ratio_tests(fit, update(fit, . ~ 1))

job("regression", "columns=arm,age", "where=stage in ['I', 'III'] and (marker > 3 or entry >= '2021-01-01')", "weights=w")
rows <- subset(d, stage %in% c("I", "III") & (marker > 3 | entry >= "2021-01-01"))
estimates(glm(died ~ arm + age, binomial, rows, weights = w, control = tight))

job("regression", "formula=visits ~ arm + sqrt(age) + offset(log(days))", "derive=days = exit - entry", "family=poisson", "robust=true")
fit <- glm(visits ~ arm + sqrt(age) + offset(log(time)), poisson, d, control = tight)
estimates(fit, sandwich(fit))
line("coefficients", "rate ratio", exp(coef(fit)))
ratio_tests(fit, update(fit, . ~ offset(log(time))))

job("cox", "formula=Surv(time, died) ~ arm * age + stage + log(marker) + score")
fit <- coxph(Surv(time, died) ~ arm * age + stage + log(marker) + score + strata(site), known, eps = 1e-11)
estimates(fit)
line("coefficients", "hazard ratio", exp(coef(fit)))
ratio_tests(fit, update(fit, . ~ strata(site)))

for (robust in c(FALSE, TRUE)) {
  job("cox", "formula=Surv(exit - entry, died == 1) ~ arm + stage + offset(age / 50)", "weights=w", paste0("robust=", tolower(robust)))
  estimates(coxph(Surv(time, died) ~ arm + stage + offset(age / 50) + strata(site), d, weights = w, robust = robust, eps = 1e-11))
}

job("survival", "formula=Surv(time, died) ~ stage")
test <- survdiff(Surv(time, died) ~ stage + strata(site), d)
line("tests", "statistic", test$chisq)
line("tests", "p", pchisq(test$chisq, 2, lower.tail = FALSE))

# Events and censored rows share times, and some times are 0. The default grid must find days, visits and years.
for (unit in c("1", "1/365.25", "90")) {
  job("survival", sprintf("formula=Surv((time - 1) * %s, died) ~ 1", unit))
  step <- eval(str2lang(unit))
  curve <- summary(survfit(Surv((time - 1) * step, died) ~ 1, d, conf.type = "log-log"), times = 0:40 * step)
  shown <- curve$n.risk >= 10
  line("survival", "at risk", curve$n.risk[shown])
  line("survival", "survival", curve$surv[shown])
  line("survival", "std. error", curve$std.err[shown])
  line("survival", "low", curve$lower[shown])
}

job("survival", "formula=Surv(time, died) ~ arm", "times=12, 2 * 12, 6.5")
curves <- survfit(Surv(time, died) ~ arm, d, conf.type = "log-log")
at <- summary(curves, times = c(6.5, 12, 24))
line("times", "at risk", at$n.risk)
line("times", "survival", at$surv)
line("times", "high", at$upper)
medians <- quantile(curves, 0.5)
line("groups", "median", medians$quantile)
line("groups", "median low", medians$lower)
line("groups", "median high", medians$upper)

job("survival", "formula=Surv(time, died == 1 and (arm == 'a' or age < 32)) ~ arm")
line("tests", "statistic", survdiff(Surv(time, died == 1 & (arm == "a" | age < 32)) ~ arm + strata(site), d)$chisq)

# Large offsets. R's own QR decomposition is accurate to about nine digits here.
job("regression", "formula=I(score / 1000) ~ year + I(year^2) + arm * stamp", "derive=year = 2010 + floor(age / 7); stamp = 1.7e9 + 60 * time")
fit <- lm(I(score / 1000) ~ year + I(year^2) + arm * stamp, transform(d, year = 2010 + floor(age / 7), stamp = 1.7e9 + 60 * time))
estimates(fit)
line("anova", "F", c(summary(fit)$fstatistic[1], drop1(fit, test = "F")$`F value`[-1]))
line("anova", "p", c(anova(update(fit, . ~ 1), fit)$`Pr(>F)`[2], drop1(fit, test = "F")$`Pr(>F)`[-1]))
for (field in c("r.squared", "adj.r.squared", "sigma")) {
  line("", c(r.squared = "rSquared", adj.r.squared = "adjustedRSquared", sigma = "residualSd")[field], summary(fit)[[field]])
}
line("", "aic", AIC(fit))

job("regression", "formula=died ~ year + I(year^2) + entry", "derive=year = 2010 + floor(age / 7)", "robust=true")
# The sandwich loses digits on raw years, so it is taken of centred ones and converted.
fit <- glm(died ~ year + I(year^2) + entry, binomial, transform(d, year = floor(age / 7), entry = as.numeric(entry) - 18600), control = tight)
raw <- rbind(c(1, -2010, 2010^2, -18600), c(0, 1, -4020, 0), c(0, 0, 1, 0), c(0, 0, 0, 1))
line("coefficients", "coefficient", raw %*% coef(fit))
line("coefficients", "std. error", sqrt(diag(raw %*% sandwich(fit) %*% t(raw))))

job("cox", "formula=Surv(time, died) ~ year + I(year^2)", "derive=year = 2010 + floor(age / 7)")
fit <- coxph(Surv(time, died) ~ year + I(year^2) + strata(site), transform(d, year = floor(age / 7)), eps = 1e-11)
line("coefficients", "coefficient", raw[2:3, 2:3] %*% coef(fit))

for (terms in c("stage:arm", "arm/stage", "scale(age) * arm")) {
  job("regression", paste("formula=score ~", terms))
  fit <- lm(paste("score ~", terms), d)
  rows <- switch(terms, "stage:arm" = c(1, 2, 5, 3, 6, 4, 7), "arm/stage" = c(1, 2, 3, 5, 4, 6), 1:4)
  line("coefficients", "coefficient", coef(fit)[rows])
  line("coefficients", "std. error", sqrt(diag(vcov(fit)))[rows])
}

job("regression", "formula=score ~ arm * stage", "where=arm == 'a' or stage != 'I'")
estimates(lm(score ~ arm * stage, subset(d, arm == "a" | stage != "I")))

job("regression", "formula=scale(score) ~ . - exit - marker - w + as.factor(w)")
estimates(lm(scale(score) ~ arm + stage + age + entry + time + died + visits + as.factor(w), d))

for (by in c("arm", "stage")) {
  job("table-one", paste0("by=", by), "columns=age, floor(marker), died")
  numbers <- list(d$age, floor(d$marker))
  each <- function(f, ...) sapply(numbers, function(x) sapply(c(list(x), split(x, d[[by]])), f, ...))
  line("numbers", "missing", each(function(x) sum(is.na(x))))
  line("numbers", "mean", each(mean, na.rm = TRUE))
  line("numbers", "sd", each(sd, na.rm = TRUE))
  for (q in 1:3) line("numbers", c("q1", "median", "q3")[q], each(quantile, q / 4, na.rm = TRUE))
  counts <- table(d[[by]], d$died)
  line("categories", "n", rbind(colSums(counts), counts))
  tests <- lapply(numbers, function(x) if (by == "arm") t.test(x ~ d$arm) else oneway.test(x ~ d$stage, var.equal = TRUE))
  tests <- c(tests, list(chisq.test(counts, correct = FALSE)))
  line("tests", "statistic", sapply(tests, `[[`, "statistic"))
  line("tests", "p", sapply(tests, `[[`, "p.value"))
  smd <- function(x, variance) {
    mean(combn(lapply(split(x, d[[by]]), na.omit), 2, function(g) abs(diff(sapply(g, mean))) / sqrt(mean(sapply(g, variance)))))
  }
  line("tests", "smd", c(sapply(numbers, smd, var), smd(d$died, function(x) mean(x) * (1 - mean(x)))))
}

# Cox models with further strata, delayed entry, splines and the test of proportional hazards.
for (transform in c("identity", "log")) {
  job("cox", "formula=Surv(floor(time / 3), time, died) ~ arm + stage + ns(age, [35, 50, 62, 75]) + strata(factor(w))",
      paste0("ph-test=", transform))
  fit <- coxph(Surv(floor(time / 3), time, died) ~ arm + stage + ns(age, knots = c(50, 62), Boundary.knots = c(35, 75)) + strata(site, w),
               d, eps = 1e-11)
  estimates(fit)
  line("proportional-hazards", "chi-squared", cox.zph(fit, transform = transform)$table[, "chisq"])
}

job("cox", "formula=Surv(time, died) ~ year + I(year^2)", "derive=year = 1000 + age / 7", "ph-test=identity")
fit <- coxph(Surv(time, died) ~ year + I(year^2) + strata(site), transform(d, year = 1000 + age / 7), eps = 1e-11)
line("proportional-hazards", "chi-squared", cox.zph(fit, transform = "identity")$table[, "chisq"])

job("cox", "formula=Surv(floor(time / 3), time, died) ~ arm + score + cluster(age)", "weights=w")
estimates(coxph(Surv(floor(time / 3), time, died) ~ arm + score + strata(site), d, cluster = paste(site, age), weights = w, eps = 1e-11))

job("regression", "formula=died ~ arm * ns(age, knots = 55, Boundary.knots = c(40, 70))")
estimates(glm(died ~ arm * ns(age, knots = 55, Boundary.knots = c(40, 70)), binomial, d, control = tight))

# Propensity weights, truncated at 2.3.
propensity <- c("propensity=arm ~ age + stage + log(marker)", "max-weight=2.3")
weighed <- function(...) do.call(job, as.list(c(..., propensity)))
chance <- fitted(glm(arm == "b" ~ age + stage + log(marker), binomial, known, control = tight))
known$ipw <- pmin(2.3, 1 / ifelse(known$arm == "b", chance, 1 - chance))
weighed("regression", "formula=score ~ arm")
fit <- lm(score ~ arm, known, weights = ipw)
estimates(fit, vcovHC(fit, "HC0"))
line("tests", "chi-squared", rep(coef(fit)[2]^2 / vcovHC(fit, "HC0")[2, 2], 2))
weighed("cox", "formula=Surv(time, died) ~ arm")
chance <- fitted(glm(arm == "b" ~ age + stage + log(marker) + factor(site), binomial, known, control = tight))
known$by_site <- pmin(2.3, 1 / ifelse(known$arm == "b", chance, 1 - chance))
estimates(coxph(Surv(time, died) ~ arm + strata(site), known, weights = by_site, robust = TRUE, eps = 1e-11))
job("regression", "formula=score ~ arm", paste(propensity[1], "+ strata(site)"), propensity[2])
fit <- lm(score ~ arm, known, weights = by_site)
estimates(fit, vcovHC(fit, "HC0"))
job("regression", "formula=score ~ age", "robust=true")
fit <- lm(score ~ age, d)
line("robust-tests", "chi-squared", rep(coef(fit)[2]^2 / vcovHC(fit, "HC0")[2, 2], 2))
weighed("survival", "formula=Surv(time, died) ~ arm", "times=5,12,24")
at <- summary(survfit(Surv(time, died) ~ arm, known, weights = ipw, robust = TRUE, id = id, conf.type = "log-log"), times = c(5, 12, 24))
line("times", "survival", at$surv)
line("times", "std. error", at$std.err)

# Hazard ratios until the first curve ends, and cumulative incidence with a competing event.
until_first_end <- function(rows, by) {
  end <- min(tapply(rows$time, by, function(time) sort(time, decreasing = TRUE)[10]))
  line("", "hazardRatioUntil", end)
  transform(rows, died = died * (time <= end), time = pmin(time, end))
}
weighed("survival", "formula=Surv(time, died) ~ arm", "hazard-ratio=true")
cut_off <- until_first_end(known, known$arm)
estimates(coxph(Surv(time, died) ~ arm, cut_off, weights = ipw, robust = TRUE, eps = 1e-11))
job("survival", "formula=Surv(time - 1, died) ~ relevel(stage, ref = 'II')", "hazard-ratio=true", "times=2.5")
cut_off <- until_first_end(transform(d, time = time - 1), d$stage)
estimates(coxph(Surv(time, died) ~ relevel(factor(stage), "II"), cut_off, robust = TRUE, eps = 1e-11))
incidence <- function(rows, weight) {
  rows <- transform(rows, cause = factor(ifelse(died == 1, 1, 2 * (w == 1))), weight = weight)
  at <- lapply(split(rows, rows$arm), function(own) {
    summary(survfit(Surv(time, cause) ~ 1, own, weights = weight, id = id, conf.type = "log-log"), times = c(12, 24))
  })
  fields <- c(incidence = "pstate", "std. error" = "std.err", low = "lower")
  for (column in names(fields)) line("times", column, sapply(at, function(own) own[[fields[[column]]]][, -1]))
}
job("survival", "formula=Surv(time, died) ~ arm", "competing=w == 1", "times=12,24")
incidence(d, 1)
weighed("survival", "formula=Surv(time, died) ~ arm", "competing=w == 1", "times=12,24")
incidence(known, known$ipw)

weighed("table-one", "by=arm", "columns=age")
moments <- sapply(split(known, known$arm), function(g) {
  with(cov.wt(g["age"], g$ipw, method = "ML"), c(center, cov * nrow(g) / (nrow(g) - 1)))
})
line("balance", "mean", moments[1, ])
line("balance", "smd", rep(abs(diff(moments[1, ])) / sqrt(mean(moments[2, ])), 2))

# The effect in the treated. The treatment "many visits" depends on the time, so that some odds exceed the bound of 2.3.
in_treated <- function(...) job(..., "propensity=arm == 'a' ~ age + stage + log(marker)", "estimand=att")
odds_of <- function(model) ifelse(model$y == 1, 1, exp(predict(model)))
known$odds <- odds_of(glm(arm == "a" ~ age + stage + log(marker), binomial, known, control = tight))
known$site_odds <- odds_of(glm(arm == "a" ~ age + stage + log(marker) + factor(site), binomial, known, control = tight))
in_treated("cox", "formula=Surv(time, died) ~ arm")
estimates(coxph(Surv(time, died) ~ arm + strata(site), known, weights = site_odds, robust = TRUE, eps = 1e-11))
in_treated("survival", "formula=Surv(time, died) ~ arm", "hazard-ratio=true", "times=5,12,24")
cut_off <- until_first_end(known, known$arm)
estimates(coxph(Surv(time, died) ~ arm, cut_off, weights = odds, robust = TRUE, eps = 1e-11))
at <- summary(survfit(Surv(time, died) ~ arm, known, weights = odds, robust = TRUE, id = id, conf.type = "log-log"), times = c(5, 12, 24))
line("times", "survival", at$surv)
line("times", "std. error", at$std.err)
in_treated("survival", "formula=Surv(time, died) ~ arm", "competing=w == 1", "times=12,24")
incidence(known, known$odds)
in_treated("regression", "formula=died ~ arm + w")
fit <- glm(died ~ arm + w, quasibinomial, known, weights = odds, control = tight)
estimates(fit, vcovHC(fit, "HC0"))
in_treated("table-one", "by=arm", "columns=age")
moments <- sapply(split(known, known$arm), function(g) {
  with(cov.wt(g["age"], g$odds, method = "ML"), c(center, cov * nrow(g) / (nrow(g) - 1)))
})
line("balance", "mean", moments[1, ])
line("balance", "smd", rep(abs(diff(moments[1, ])) / sqrt(mean(moments[2, ])), 2))
job("regression", "formula=score ~ I(visits > 2) + strata(site)", "propensity=visits > 2 ~ time + age", "estimand=att", "max-weight=2.3")
bounded <- pmin(2.3, odds_of(glm(visits > 2 ~ time + age + factor(site), binomial, d, control = tight)))
fit <- lm(score ~ I(visits > 2) + factor(site), d, weights = bounded)
line("coefficients", "coefficient", coef(fit)[2])
line("coefficients", "std. error", sqrt(vcovHC(fit, "HC0")[2, 2]))

# The visits. One site has no falls and one no calls; R's intercept of such a site diverges, so its rows are left out here.
sink()
sink("expected-visits.txt")
slopes <- function(fit, covariance = vcov(fit)) {
  kept <- !grepl("Intercept|site", names(coef(fit)))
  line("coefficients", "coefficient", coef(fit)[kept])
  line("coefficients", "std. error", sqrt(diag(covariance))[kept])
}
job("regression", "formula=pain ~ arm * week + strata(site)")
fit <- lm(pain ~ arm * week + factor(site), v)
slopes(fit)
line("coefficients", "p", coef(summary(fit))[c(2, 3, 7), 4])
line("", "aic", AIC(fit))
own <- lapply(split(v, v$site), function(rows) lm(pain ~ arm * week, rows))
line("heterogeneity", "Q", sapply(2:4, function(j) {
  b <- sapply(own, function(m) coef(m)[j])
  w <- sapply(own, function(m) sigma(m)^2 / vcov(m)[j, j]) / sigma(fit)^2
  sum(w * (b - weighted.mean(b, w))^2)
}))

job("regression", "formula=fell ~ arm + week + strata(site)")
fit <- glm(fell ~ arm + week + factor(site), binomial, subset(v, site < 3), control = tight)
slopes(fit)
line("tests", "chi-squared", c(deviance(update(fit, . ~ factor(site))) - deviance(fit), drop1(fit, test = "LRT")$LRT[2:3]))
line("heterogeneity", "df", c(2, 2))

job("regression", "formula=calls ~ week + strata(site, arm) + cluster(patient)", "family=poisson")
fit <- glm(calls ~ week + factor(paste(site, arm)), poisson, subset(v, site != 1), control = tight)
slopes(fit, vcovCL(fit, ~id, type = "HC0", cadjust = FALSE) * 120 / 119)

job("regression", "formula=fell ~ arm + week + cluster(patient)")
fit <- glm(fell ~ arm + week, binomial, v, control = tight)
estimates(fit, vcovCL(fit, ~id, type = "HC0"))

# lme4's optimisers and numerical Hessian are good to about four digits.
sink()
sink("expected-mixed.txt")
mixed <- function(fit) {
  line("coefficients", "coefficient", fixef(fit))
  line("coefficients", "std. error", sqrt(diag(vcov(fit))))
  line("", "groupSd", attr(VarCorr(fit)[[1]], "stddev"))
}
job("regression", "formula=pain ~ arm * week + (1|patient)", "weights=1 + week / 8")
fit <- lmer(pain ~ arm * week + (1 | id), v, weights = 1 + week / 8)
mixed(fit)
line("", "residualSd", sigma(fit))
line("", "logLikelihood", logLik(fit))
job("regression", "formula=fell ~ arm + week + (1|patient)")
fit <- glmer(fell ~ arm + week + (1 | id), v, binomial, glmerControl("bobyqa", tolPwrss = 1e-12), nAGQ = 25)
mixed(fit)
line("", "logLikelihood", logLik(fit))
job("regression", "formula=calls ~ arm + offset(week / 10) + (1|patient)", "family=poisson")
mixed(glmer(calls ~ arm + offset(week / 10) + (1 | id), v, poisson, glmerControl("bobyqa", tolPwrss = 1e-12), nAGQ = 25))
