# Writes published data sets into a folder, with R's ordinary answers on their pooled rows: Rscript study_published.R FOLDER [NHEFS]
library(survival)
arguments <- commandArgs(TRUE)
expected <- NULL

keep <- function(name, rows, owner) write.csv(cbind(rows, owner), file.path(arguments[1], paste0(name, ".csv")), row.names = FALSE)

state <- function(case, path, value, tolerance) expected <<- rbind(expected, data.frame(case, path, value = unname(value), tolerance))

# The tolerance is a share of each standard error.
state_estimates <- function(case, estimates, errors, share) {
  state(case, "coefficients:coefficient", estimates, share * errors)
  state(case, "coefficients:std. error", errors, share * errors)
}

# The last site has only survivors. Its intercept diverges, so the fit needs more steps than by default.
women <- rotterdam[c("age", "nodes", "hormon", "meno", "dtime", "death")]
owner <- rep_len(rep(1:3, 5:3), nrow(women))
owner[tail(which(women$death == 0), 263)] <- 4
keep("rotterdam", women, owner)
fit <- suppressWarnings(glm(death ~ 0 + hormon + age + nodes + factor(owner), binomial, women, epsilon = 1e-14, maxit = 100))
state_estimates("strata", coef(fit)[1:3], sqrt(diag(vcov(fit)))[1:3], 1e-6)
state("strata", "secret", c(coef(fit)[4:6], table(owner), tapply(women$death, owner, sum)[1:3]), 1e-4)

fit <- coxph(Surv(dtime, death) ~ hormon + age + nodes + strata(owner, meno), women, eps = 1e-11)
for (transform in c("identity", "log")) {
  tests <- cox.zph(fit, transform)$table[, "chisq"]
  state(paste("cox.zph", transform), "proportional-hazards:chi-squared", tests, 1e-6 * tests)
}

data(sleepstudy, cbpp, package = "lme4")
keep("sleepstudy", transform(sleepstudy, Subject = as.integer(Subject)), as.integer(sleepstudy$Subject) %% 3)
fit <- lme4::lmer(Reaction ~ Days + (1 | Subject), sleepstudy)
state_estimates("sleepstudy", lme4::fixef(fit), sqrt(diag(as.matrix(vcov(fit)))), 1e-3)

animals <- with(cbpp, data.frame(
  herd = rep(as.integer(herd), size), period = paste0("p", rep(period, size)), ill = as.integer(sequence(size) <= rep(incidence, size))))
keep("cbpp", animals, animals$herd %% 3)
fit <- lme4::glmer(ill ~ period + (1 | herd), animals, binomial, lme4::glmerControl("bobyqa", tolPwrss = 1e-12), nAGQ = 15)
state_estimates("cbpp", lme4::fixef(fit), sqrt(diag(as.matrix(vcov(fit)))), 1e-3)

if (length(arguments) > 1) {
  model <- qsmk ~ sex + race + age + I(age^2) + factor(education) + smokeintensity + I(smokeintensity^2) + smokeyrs + I(smokeyrs^2) +
    factor(exercise) + factor(active) + wt71 + I(wt71^2)
  smokers <- read.csv(arguments[2])[c("wt82_71", all.vars(model))]
  keep("nhefs", smokers, seq_len(nrow(smokers)) %% 4)
  chance <- fitted(glm(model, binomial, smokers, epsilon = 1e-14))
  fit <- lm(wt82_71 ~ qsmk, smokers, weights = 1 / ifelse(qsmk == 1, chance, 1 - chance))
  state_estimates("nhefs", coef(fit), sqrt(diag(sandwich::vcovHC(fit, "HC0"))), 1e-6)
}
write.csv(expected, file.path(arguments[1], "expected.csv"), row.names = FALSE)
