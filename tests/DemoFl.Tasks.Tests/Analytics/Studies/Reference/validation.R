# Writes R's predictions and validations for the tables of reference.R (validation.json). Run it in this folder; it needs the packages
# survival, lme4 and jsonlite.
library(survival)
library(splines)
library(lme4)
d <- read.csv("trial.csv", na.strings = "")
d$site <- rep(0:2, each = 150)
v <- read.csv("visits.csv")
v$id <- paste(v$site, v$patient)
tight <- glm.control(epsilon = 1e-14)
new <- read.csv("new.csv", na.strings = "")

predicted <- function(job, predictor, error, covariance, mean = predictor) {
  list(job = job, predictor = unname(predictor), error = unname(error), mean = unname(mean), covariance = c(as.matrix(covariance)))
}
of_glm <- function(job, fit, rows = new) {
  link <- predict(fit, rows, se.fit = TRUE)
  predicted(job, link$fit, link$se.fit, vcov(fit), predict(fit, rows, type = "response"))
}
# Without intercepts, a prediction is the difference from a row of zeros.
of_slopes <- function(job, fit, shape, mean, offset = 0) {
  x <- model.matrix(shape, model.frame(shape, new, na.action = na.pass))[, -1]
  covariance <- vcov(fit)[colnames(x), colnames(x)]
  predictor <- c(x %*% coef(fit)[colnames(x)]) + offset
  predicted(job, predictor, sqrt(rowSums((x %*% covariance) * x)), covariance, mean(predictor))
}
known <- d[!is.na(d$marker), ]
cox <- coxph(Surv(time, died) ~ arm * scale(age) + log(marker) + strata(site), known, eps = 1e-11)
at_site <- predict(cox, cbind(new, site = 0), reference = "zero", se.fit = TRUE)
mixed <- lmer(pain ~ arm * week + (1 | id), v, control = lmerControl(optimizer = "bobyqa", optCtrl = list(rhoend = 1e-12)))
x <- model.matrix(~ arm * week, new)
predictions <- list(
  of_glm("regression | formula=score ~ arm * scale(age) + relevel(stage, ref = 'II') + offset(time / 10) | weights=w",
         lm(score ~ arm * scale(age) + relevel(factor(stage), "II") + offset(time / 10), d, weights = w)),
  of_glm("regression | formula=died ~ arm + ns(age, [35, 50, 62, 75]) + level | derive=level = log(marker)",
         glm(died ~ arm + ns(age, knots = c(50, 62), Boundary.knots = c(35, 75)) + log(marker), binomial, d, control = tight)),
  of_glm("regression | formula=visits ~ cut(age, [0, 50, 65, 90, inf]) + factor(w) + offset(log(time)) | family=poisson",
         glm(visits ~ cut(age, c(0, 50, 65, Inf)) + factor(w) + offset(log(time)), poisson, d, control = tight)),
  predicted("cox | formula=Surv(time, died) ~ arm * scale(age) + log(marker)", at_site$fit, at_site$se.fit, vcov(cox), exp(at_site$fit)),
  of_slopes("regression | formula=died ~ arm + age + strata(site) + offset(time / 50)",
            glm(died ~ arm + age + factor(site) + offset(time / 50), binomial, d, control = tight),
            ~ arm + age, function(p) p * NA, new$time / 50),
  predicted("regression | formula=pain ~ arm * week + (1|patient)", predict(mixed, new, re.form = NA),
            sqrt(rowSums((x %*% as.matrix(vcov(mixed))) * x)), vcov(mixed)))

auc <- function(y, s) {
  pairs <- (sign(outer(s[y == 1], s[y == 0], "-")) + 1) / 2
  c(mean(pairs), sqrt(var(rowMeans(pairs)) / nrow(pairs) + var(colMeans(pairs)) / ncol(pairs)))
}
last <- function(fit) unname(c(tail(coef(fit), 1), sqrt(tail(diag(vcov(fit)), 1))))
binary <- function(y, s) {
  list(AUC = auc(y, s), "Brier score" = mean((y - plogis(s))^2), "calibration slope" = last(glm(y ~ s, binomial, control = tight)),
       "calibration intercept" = last(glm(y ~ offset(s), binomial, control = tight)), "observed / expected" = mean(y) / mean(plogis(s)))
}
errors <- function(y, p, fit) {
  list(RMSE = sqrt(mean((y - p)^2)), MAE = mean(abs(y - p)), "mean error" = mean(y - p),
       "R-squared" = 1 - sum((y - p)^2) / sum((y - mean(y))^2), "calibration slope" = last(fit))
}
hazards <- function(y, s, group) {
  ranks <- concordance(y ~ s + strata(group), reverse = TRUE)
  list("C-index" = unname(c(coef(ranks), sqrt(vcov(ranks)))), "calibration slope" = last(coxph(y ~ s + strata(group), eps = 1e-11)))
}
# Each site deals its rows in the order of their outcomes, and then of the file.
dealt <- function(site, folds, ...) {
  position <- order(order(site, ...))
  (position - ave(position, site, FUN = min)) %% folds
}
held_out <- function(rows, fold, predict_from) {
  unsplit(lapply(split(seq_along(fold), fold), function(own) predict_from(rows[-own, ], rows[own, ])), fold)
}
of_logistic <- function(formula) function(train, test) predict(glm(formula, binomial, train, control = tight), test)
validated <- function(job, measures, fitted = NULL) list(job = job, fitted = fitted, measures = measures)
risk <- with(d, 0.02 * (age - 55) - 0.5 * (arm == "b") + 0.4 * (stage == "III"))
written <- "score=0.02 * (age - 55) - 0.5 * (arm == 'b') + 0.4 * (stage == 'III')"
points <- with(d, (age > 60) + 2 * (arm == "a") + (stage == "III"))
centred <- scale(model.matrix(~ arm + age, d)[, -1], scale = FALSE)
of_cox <- function(train, test) {
  c(as.matrix(test[c("armb", "age")]) %*% coef(coxph(Surv(time, died) ~ armb + age + strata(site), train, eps = 1e-11)))
}
heavy <- subset(known, w > 1)
layered <- coxph(Surv(time, died) ~ age + log(marker) + strata(site, arm), known, eps = 1e-11)
validations <- list(
  validated(paste(written, "| score-type=link | outcome=died"), binary(d$died, risk)),
  validated("score=1 / (1 + exp(time / 5 - 3)) | outcome=died == 1", binary(d$died, 3 - d$time / 5)),
  validated("score=(age > 60) + 2 * (arm == 'a') + (stage == 'III') | score-type=points | outcome=died", list(AUC = auc(d$died, points))),
  validated("score=1e4 + age / 10 - 6 | outcome=score", with(d, errors(score, 1e4 + age / 10 - 6, lm(score ~ I(age / 10))))),
  validated("score=time / 4 | outcome=visits | family=poisson",
            with(d, c(errors(visits, time / 4, glm(visits ~ log(time), poisson, control = tight)),
                      "observed / expected" = 4 * sum(visits) / sum(time)))),
  validated("score=(age > 60) + 2 * (arm == 'a') + (stage == 'III') | outcome=Surv(time, died)",
            with(d, hazards(Surv(time, died), points, site))),
  validated("score=age / 64 | outcome=Surv(floor(time / 3), time, died)",
            with(d, hazards(Surv(floor(time / 3), time, died), age / 64, site))),
  validated("where=w > 1", binary(heavy$died, of_logistic(died ~ arm * log(marker) + time)(known, heavy)),
            "regression | formula=died ~ arm * log(marker) + time"),
  validated("level=audited", with(known, hazards(Surv(time, died), predict(layered, reference = "zero"), paste(site, arm))),
            "cox | formula=Surv(time, died) ~ age + log(marker) + strata(arm)"),
  validated("formula=died ~ arm + time + age", binary(d$died, held_out(d, dealt(d$site, 5, d$died), of_logistic(died ~ arm + time + age)))),
  validated("formula=Surv(time, died) ~ arm + age | folds=3", with(d, {
    rows <- data.frame(centred, time, died, site)
    hazards(Surv(time, died), held_out(rows, dealt(site, 3, died, time), of_cox), site)
  })),
  validated("formula=pain ~ week + cluster(patient) | folds=4", with(v, {
    fold <- (ave(match(id, id), site, FUN = function(first) match(first, unique(first))) - 1) %% 4
    p <- held_out(v, fold, function(a, b) predict(lm(pain ~ week, a), b))
    errors(pain, p, lm(pain ~ p))
  })))
lines <- function(cases) paste(sapply(cases, jsonlite::toJSON, digits = I(11), na = "null", null = "null"), collapse = ",\n")
cat('{"predictions": [\n', lines(predictions), '],\n"validations": [\n', lines(validations), "]}\n", sep = "", file = "validation.json")
