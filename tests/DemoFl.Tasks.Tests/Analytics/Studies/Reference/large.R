# Writes R's answers on the pooled rows of LargeSiteTests (expected-large.txt). Run it in this folder; it needs the packages survival and
# sandwich. Both sides compute the rows from the same generator, because a file of them would be large.
library(survival)
library(sandwich)
sizes <- c(35001, 258, 700)
n <- sum(sizes)
draws <- numeric(8 * n)
state <- 1
for (i in seq_along(draws)) {
  state <- (state * 48271) %% 2147483647
  draws[i] <- state
}
draw <- function(column, limit) draws[seq(column, by = 8, length.out = n)] %% limit
d <- data.frame(site = rep(0:2, sizes), arm = draw(1, 2), age = 30 + draw(2, 60), dose = draw(3, 1000) / 100, w = 1 + draw(4, 3))
d$ward <- c("a", "b", "c")[1 + draw(5, 3)]
d$time <- 1 + draw(6, 1000000) %/% (1 + d$arm) + 2000 * (90 - d$age)
d$month <- 1 + d$time %/% 30000
d$start <- draw(7, d$time) * (d$w == 1)
d$died <- as.integer(draw(8, 200) < 60 + d$age - 20 * d$arm)

sink("expected-large.txt")
job <- function(...) cat("\n", paste(..., sep = " | "), "\n", sep = "")
line <- function(table, column, values) cat(table, " | ", column, " | ", paste(signif(values, 10), collapse = " "), "\n", sep = "")
estimates <- function(fit, covariance = vcov(fit), kept = seq_along(coef(fit))) {
  line("coefficients", "coefficient", coef(fit)[kept])
  line("coefficients", "std. error", sqrt(diag(covariance))[kept])
}
tight <- glm.control(epsilon = 1e-14)

job("cox", "formula=Surv(time, died) ~ arm + age + dose", "ph-test=log")
fit <- coxph(Surv(time, died) ~ arm + age + dose + strata(site), d, eps = 1e-11)
estimates(fit)
line("proportional-hazards", "chi-squared", cox.zph(fit, transform = "log")$table[, "chisq"])

job("cox", "formula=Surv(month, died) ~ arm + age + ward")
fit <- coxph(Surv(month, died) ~ arm + age + ward + strata(site), d, eps = 1e-11)
estimates(fit)
line("tests", "chi-squared", c(2 * diff(fit$loglik), drop1(fit, ~ arm + age + ward, test = "Chisq")$LRT[-1]))

job("cox", "formula=Surv(month, died) ~ arm + dose + strata(ward)", "weights=w", "robust=true")
estimates(coxph(Surv(month, died) ~ arm + dose + strata(site, ward), d, w, robust = TRUE, eps = 1e-11))

job("cox", "formula=Surv(start, time, died) ~ arm + age", "robust=true")
estimates(coxph(Surv(start, time, died) ~ arm + age + strata(site), d, id = seq_len(n), robust = TRUE, eps = 1e-11))

job("regression", "formula=died ~ arm + age + ward + offset(dose / 20)", "family=binomial", "weights=w")
fit <- glm(died ~ arm + age + ward + offset(dose / 20), binomial, d, w, control = tight)
estimates(fit)
line("", "deviance", deviance(fit))

job("regression", "formula=died ~ arm + age + strata(site)", "family=binomial")
estimates(glm(died ~ arm + age + factor(site), binomial, d, control = tight), kept = 2:3)

job("regression", "formula=month ~ arm + age + strata(site, ward)", "family=poisson")
estimates(glm(month ~ arm + age + interaction(site, ward), poisson, d, control = tight), kept = 2:3)

job("regression", "formula=month ~ arm * age", "robust=true")
fit <- lm(month ~ arm * age, d)
estimates(fit, vcovHC(fit, "HC0"))
sink()
