# The tables of the comparisons. All have the same columns, and nobody is in stage IV.
library(survival)

# Sites differ in size, risk, age, treatment and follow-up, and most times are tied.
drawn_cohort <- function(seed) {
  set.seed(seed)
  site <- rep(1:3, sample(130:260, 3))
  n <- length(site)
  age <- round(rnorm(n, 58 + 3 * site, 9))
  arm <- ifelse(runif(n) < plogis(0.03 * (age - 62) + 0.3 * (site - 2)), "b", "a")
  stage <- sample(c("I", "II", "III"), n, TRUE, c(0.4, 0.35, 0.25))
  risk <- 0.02 * (age - 62) - 0.4 * (arm == "b") + 0.3 * match(stage, c("I", "II", "III")) - 0.6
  times <- cbind(runif(n, 10, 90 + 20 * site), rexp(n, exp(risk) * site / 130), rexp(n, exp(0.03 * (age - 62)) / 150))
  time <- ceiling(apply(times, 1, min))
  w <- round(runif(n, 0.5, 2), 2)
  data.frame(
    site, arm, stage, sex = sample(c("f", "m"), n, TRUE), age, w, time, status = apply(times, 1, which.min) - 1,
    entry = floor(time * runif(n) * (runif(n) < 0.6)), y = rbinom(n, 1, pmin(0.6, 0.16 * exp(risk / 2 + 0.1 * site))),
    visits = rnbinom(n, size = 1.5, mu = w * exp(0.5 + risk + 0.1 * site))
  )
}

real_cohort <- function(name) {
  cohort <- switch(name,
    rotterdam = with(rotterdam, data.frame(
      site = findInterval(year, c(1987, 1990)) + 1, arm = c("a", "b")[hormon + 1], stage = c("I", "II", "III")[size],
      sex = c("m", "f")[meno + 1], age, w = grade / 2, time = ceiling(rtime / 30), status = ifelse(recur == 1, 1, 2 * death),
      y = as.integer(pgr > 400), visits = nodes
    )),
    mgus2 = with(na.omit(mgus2), data.frame(
      site = findInterval(dxyr, c(1982, 1988)) + 1, arm = c("a", "b")[(mspike > 1.2) + 1],
      stage = c("III", "II", "I")[findInterval(hgb, c(12, 14)) + 1], sex = tolower(sex), age, w = pmin(creat, 3), time = ptime,
      status = ifelse(pstat == 1, 2, death), y = pstat, visits = futime %/% 24
    ))
  )
  transform(cohort, entry = (time * (seq_along(time) %% 4)) %/% 5)
}
