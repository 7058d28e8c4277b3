# Each site's own calculation of the questions in study_by_site.py. Reads FOLDER/N.csv, and writes FOLDER/expected.csv.
suppressMessages(library(survival))
options(warn = -1)
folder <- commandArgs(TRUE)[1]
expected <- NULL
add <- function(question, measure, value, column = "estimate") {
  expected <<- rbind(expected, data.frame(question, site, measure, column, value = as.numeric(value)))
}
estimate <- function(question, measure, value, variance) add(question, measure, c(value, sqrt(variance)), c("estimate", "std. error"))
logistic <- function(formula) {
  # The second fit takes the covariance at the estimate.
  first <- glm(formula, binomial, rows, control = list(epsilon = 1e-11, maxit = 50))
  glm(formula, binomial, rows, start = coef(first))
}

for (file in list.files(folder, "^[0-9]+[.]csv$")) {
  site <- paste0("site-", sub("[.]csv", "", file))
  rows <- read.csv(file.path(folder, file))
  for (name in c("x", "z")) {
    known <- na.omit(rows[[name]])
    add("table", paste0(name, ": ", c("mean", "sd", "missing")), c(mean(known), sd(known), nrow(rows) - length(known)))
  }
  add("table", paste("g =", names(table(rows$g))), table(rows$g))

  fit <- lm(x ~ z + g, rows)
  add("linear", "coefficient of z", c(coef(fit)["z"], confint(fit)["z", ]), c("estimate", "low", "high"))

  p <- plogis(rows$x / 20 - 3)
  area <- mean((sign(outer(p[rows$y == 1], p[rows$y == 0], "-")) + 1) / 2)
  add("score", c("n", "AUC", "Brier score", "observed / expected"), c(nrow(rows), area, mean((rows$y - p)^2), sum(rows$y) / sum(p)))
  if (var(rows$y) == 0) {
    add(c("logistic", "robust"), "coefficient of x", NA)
    add("score", c("calibration slope", "calibration intercept"), NA)
    next
  }

  add("score", c("calibration slope", "calibration intercept"), c(coef(logistic(y ~ qlogis(p)))[2], coef(logistic(y ~ offset(qlogis(p))))))
  fit <- logistic(y ~ x + z + g)
  estimate("logistic", "coefficient of x", coef(fit)["x"], vcov(fit)["x", "x"])
  fit <- logistic(y ~ x + g)
  influence <- (model.matrix(fit) * residuals(fit, "response")) %*% vcov(fit)[, "x"]
  estimate("robust", "coefficient of x", coef(fit)["x"], sum(influence^2))
  if (!is.null(rows$time)) {
    fit <- coxph(Surv(time, y) ~ x + z + g, rows, control = coxph.control(eps = 1e-11, iter.max = 50))
    # If the terms order all events perfectly, there is no maximum, and R only warns.
    known <- if (fit$loglik[2] < -1e-6) 1 else NA
    estimate("cox", "coefficient of x", known * coef(fit)["x"], known * vcov(fit)["x", "x"])
    fit <- coxph(Surv(time, y) ~ x, rows, control = coxph.control(eps = 1e-11))
    estimate("crude", "coefficient of x", coef(fit), vcov(fit))
    pairs <- concordance(Surv(time, y) ~ x, rows, reverse = TRUE)
    estimate("concordance", "C-index", pairs$concordance, pairs$var)
  }
}
write.csv(expected, file.path(folder, "expected.csv"), row.names = FALSE)
