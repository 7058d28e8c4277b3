skip_without_program()
skip_if_not_installed("survival")
skip_if_not_installed("generics")
withr::local_dir(withr::local_tempdir())
Surv <- survival::Surv # nolint
strata <- survival::strata

sites <- withr::with_seed(3, lapply(trial_sites(), function(rows) {
  rows$stage <- factor(sample(c("I", "II", "III"), nrow(rows), TRUE))
  rows$visits <- stats::rpois(nrow(rows), rows$days / 200 + 1)
  rows$copies <- sample(1:3, nrow(rows), TRUE)
  rows$block <- sample(15, nrow(rows), TRUE)
  rows
}))
pooled <- pooled_rows(sites)
schema <- suppressWarnings(draft_schema(sites, target = "died"))
edges <- c(-Inf, 55, 65, Inf)
newdata <- transform(pooled[c(1:20, 300:310), c("age", "arm", "stage", "days", "site")], age = replace(age, 3, NA))

model_of_formula <- function(formula, ...) list(task = "regression", formula = formula, ...)
rehearse_plan <- function(...) suppressWarnings(rehearse(sites, task = "study", schema = schema, progress = FALSE, ...))
study <- rehearse_plan(independent_rows = TRUE, folder = "plan", questions = list(
  linear = model_of_formula(score ~ arm + splines::ns(age, knots = 60, Boundary.knots = c(40, 80)), weights = ~ copies),
  linear_small = model_of_formula(score ~ age, weights = ~ copies),
  logistic = model_of_formula(died ~ stage * cut(age, edges) + relevel(arm, ref = "drug")),
  logistic_small = model_of_formula(died ~ stage),
  poisson = model_of_formula(visits ~ arm * age + offset(log(days)), family = poisson),
  poisson_small = model_of_formula(visits ~ arm + offset(log(days)), family = poisson),
  cox = list(task = "cox", formula = Surv(days, died) ~ arm + age + stage, subset = age > 45),
  cox_small = list(task = "cox", formula = Surv(days, died) ~ arm, subset = age > 45),
  stratified = model_of_formula(died ~ age + strata(site), weights = ~ age / 60),
  robust = list(task = "cox", formula = Surv(days, died) ~ arm + offset(age / 50), robust = TRUE),
  weighted = list(task = "cox", formula = Surv(days, died) ~ arm, weights = age / 60, robust = TRUE),
  by_stratum = list(task = "cox", formula = Surv(days, died) ~ age * strata(stage)),
  trials = model_of_formula(cbind(copies - 1, visits) ~ age + arm, family = binomial, weights = ~ age / 60),
  counted = list(task = "cox", formula = Surv(days, died) ~ arm, weights = copies),
  chosen = list(task = "cox", formula = Surv(days, died) ~ arm, weights = ceiling(age), robust = FALSE),
  random = model_of_formula(score ~ age + (1 | block)),
  powers = model_of_formula(score ~ poly(age, 2, raw = TRUE) * stage),
  curves = list(task = "survival", formula = Surv(days, died) ~ arm)
))
fits <- study$questions

references <- list(
  linear = lm(score ~ arm + splines::ns(age, knots = 60, Boundary.knots = c(40, 80)), pooled, weights = copies),
  linear_small = lm(score ~ age, pooled, weights = copies),
  logistic = glm(died ~ stage * cut(age, edges) + relevel(arm, ref = "drug"), binomial, pooled, epsilon = 1e-14),
  logistic_small = glm(died ~ stage, binomial, pooled, epsilon = 1e-14),
  poisson = glm(visits ~ arm * age + offset(log(days)), poisson, pooled, epsilon = 1e-14),
  poisson_small = glm(visits ~ arm + offset(log(days)), poisson, pooled, epsilon = 1e-14),
  cox = survival::coxph(Surv(days, died) ~ arm + age + stage + strata(site), pooled, subset = age > 45, model = TRUE),
  cox_small = survival::coxph(Surv(days, died) ~ arm + strata(site), pooled, subset = age > 45)
)

expect_as_in_r <- function(ours, reference, ...) {
  testthat::expect_equal(ours, reference, tolerance = 1e-6, ...)
}

for (kind in c("linear", "logistic", "poisson", "cox")) {
  fit <- fits[[kind]]
  reference <- references[[kind]]

  test_that(paste("the figures of a", kind, "model equal R's"), {
    for (figure in list(nobs, AIC, BIC, deviance, df.residual)) {
      expect_as_in_r(figure(fit), figure(reference))
    }
    expect_as_in_r(logLik(fit), logLik(reference), ignore_attr = "nall")
  })

  test_that(paste("an option gives a", kind, "model R's names and order"), {
    withr::local_options(demofl.names = "R")
    expect_as_in_r(coef(fit), coef(reference))
    expect_as_in_r(vcov(fit), vcov(reference))
    expect_as_in_r(confint(fit), if (kind == "linear") confint(reference) else confint.default(reference))
    expect_equal(rownames(coef(summary(fit))), names(coef(reference)))
  })

  test_that(paste("anova of nested", kind, "models equals R's"), {
    smaller <- paste0(kind, "_small")
    expected <- anova(references[[smaller]], reference, test = if (kind == "linear") "F" else "Chisq")
    expect_as_in_r(anova(fits[[smaller]], fit), expected, ignore_attr = c("heading", "names"[kind == "cox"], "row.names"))
  })

  test_that(paste("tidy has the estimates of a", kind, "model under broom's names"), {
    tidied <- generics::tidy(fit, conf.int = TRUE, conf.level = 0.9, exponentiate = TRUE, names = "R")
    tests <- coef(summary(reference))
    bounds <- if (kind == "linear") confint(reference, level = 0.9) else confint.default(reference, level = 0.9)
    expected <- data.frame(
      term = rownames(tests), estimate = exp(tests[, 1]), std.error = sqrt(diag(vcov(reference))), statistic = tests[, ncol(tests) - 1],
      p.value = tests[, ncol(tests)], conf.low = exp(bounds[, 1]), conf.high = exp(bounds[, 2]), row.names = NULL
    )
    expect_as_in_r(as.data.frame(tidied), expected)
  })
}

test_that("the powers of a polynomial, which the program fits as separate terms, get R's names and order", {
  expect_as_in_r(coef(fits$powers, names = "R"), coef(lm(score ~ poly(age, 2, raw = TRUE) * stage, pooled)))
})

test_that("predictions equal R's, with NA for an incomplete row", {
  expect_as_in_r(predict(fits$linear, newdata), predict(references$linear, newdata))
  expect_as_in_r(
    predict(fits$linear, newdata, se.fit = TRUE, interval = "pred", level = 0.9),
    predict(references$linear, newdata, se.fit = TRUE, interval = "pred", level = 0.9, weights = 1)
  )
  expect_as_in_r(predict(fits$logistic, newdata), predict(references$logistic, newdata))
  for (kind in c("logistic", "poisson")) {
    expect_as_in_r(predict(fits[[kind]], newdata, "response", TRUE), predict(references[[kind]], newdata, "response", TRUE))
  }
  older <- newdata[is.na(newdata$age) | newdata$age > 45, ]
  linear <- predict(references$cox, older, "lp", TRUE, reference = "zero")
  expect_as_in_r(predict(fits$cox, older, "lp", TRUE, reference = "zero"), linear)
  # The delta method. Older versions of survival multiply by the square root of the risk instead.
  risk <- predict(references$cox, older, "risk", reference = "zero")
  expect_as_in_r(predict(fits$cox, older, "risk", TRUE, reference = "zero"), list(fit = risk, se.fit = risk * linear$se.fit))
  expect_length(predict(fits$poisson, newdata[0, ]), 0)
  expect_error(predict(fits$poisson, newdata["age"]), "newdata.*arm", class = "demofl_error")
  expect_error(predict(fits$poisson, transform(newdata, arm = "sham")), "cannot use: 'arm' has 'sham'", class = "demofl_error")
})

test_that("a prediction that would differ from R's is refused, or has a warning", {
  row <- newdata[newdata$age > 45, ][1, ]
  expect_error(predict(fits$cox, row), 'reference = "zero"', class = "demofl_error")
  expect_error(predict(fits$cox, row, reference = "sample"), "means of the sites' rows")
  expect_error(predict(fits$cox, row, type = "survival"), "baseline hazard")
  expect_warning(predict(fits$robust, row, reference = "zero"), "mean offset", class = "prediction-shifted")
  expect_error(predict(fits$stratified, row, type = "response"), "intercepts of the strata")
  expect_error(predict(fits$stratified, row), 'reference = "zero"', class = "demofl_error")
  expect_same(expect_no_warning(predict(fits$stratified, row, reference = "zero")), coef(fits$stratified) * row$age)
  expect_error(predict(fits$random, row), "re.form = NA", class = "demofl_error")
  expect_same(predict(fits$random, row, re.form = NA), sum(coef(fits$random) * c(1, row$age)))
  undefined <- fits$poisson
  undefined$tables$coefficients$coefficient[4] <- NA
  expect_warning(predict(undefined, row), class = "coefficient-undefined")
  expect_error(predict(fits$poisson, row, dispersion = 2), "no argument dispersion")
})

test_that("glance has R's figures under broom's names", {
  glanced <- function(fit, columns) unlist(generics::glance(fit)[columns], use.names = FALSE)
  linear <- summary(references$linear)
  expected <- c(linear$r.squared, linear$adj.r.squared, linear$sigma, linear$fstatistic)
  expect_same(glanced(fits$linear, c("r.squared", "adj.r.squared", "sigma", "statistic", "df", "df.residual")), expected)
  for (kind in c("logistic", "poisson")) {
    columns <- c("null.deviance", "df.null", "deviance", "df.residual")
    expect_same(glanced(fits[[kind]], c(columns, "BIC")), c(unlist(references[[kind]][columns]), BIC(references[[kind]])))
  }
  cox <- summary(references$cox)
  expected <- c(cox$n, cox$nevent, cox$logtest[c("test", "pvalue")], references$cox$wald.test, cox$rsq)
  columns <- c("n", "nevent", "statistic.log", "p.value.log", "statistic.wald", "r.squared", "r.squared.max")
  expect_same(glanced(fits$cox, columns), expected)
})

test_that("parameters that are no coefficients count, and unrounded weights have a warning", {
  expect_warning(likelihood <- logLik(fits$stratified), class = "weights-not-rounded")
  expect_equal(attr(likelihood, "df"), 4)
  expect_equal(attr(logLik(fits$random), "df"), 4)
  expect_error(deviance(fits$random), "random intercept")
})

test_that("a Cox model whose weights may be fractional needs a choice of errors, and each choice is coxph's", {
  weighted <- list(task = "cox", formula = Surv(days, died) ~ arm, weights = ~ age / 60)
  expect_error(do.call(rehearse, c(list(sites, schema = schema), weighted)), "robust = TRUE", class = "demofl_error")
  expect_error(rehearse(sites, task = "study", schema = schema, questions = list(one = weighted)), "robust = TRUE", class = "demofl_error")
  formula <- Surv(days, died) ~ arm + strata(site)
  expect_same(vcov(fits$weighted), vcov(survival::coxph(formula, pooled, weights = age / 60)))
  expect_same(vcov(fits$counted), vcov(survival::coxph(formula, pooled, weights = copies)))
  expect_same(vcov(fits$chosen), vcov(survival::coxph(formula, pooled, weights = ceiling(age))))
})

test_that("a function of the session that hides a usual one is refused, unless its package is named", {
  ceiling <- eval(quote(function(x) trunc(x) + 1), globalenv())
  ask <- function(formula) new_request(NULL, list(task = "regression", schema = schema, formula = formula), environment(), sites)
  expect_error(ask(score ~ ceiling(age)), "function of your R session", class = "demofl_error")
  expect_no_error(ask(score ~ base::ceiling(age)))
})

test_that("a frame that orders a factor otherwise than the schema is refused, and text follows the schema", {
  schema <- suppressWarnings(draft_schema(sites, target = "arm"))
  ask <- function(recode) {
    frames <- lapply(sites, function(rows) replace(rows, "arm", list(recode(rows$arm))))
    suppressWarnings(rehearse(frames, task = "regression", schema = schema, formula = arm ~ age, progress = FALSE))
  }
  expect_error(ask(function(arm) relevel(arm, "drug")), "'arm' has the levels drug, placebo", class = "demofl_error")
  expect_same(coef(ask(as.character)), coef(glm(arm ~ age, binomial, pooled, epsilon = 1e-14)))
})

test_that("a column of 0 and 1 is a number, and a frame that holds it as text is refused where R would code it otherwise", {
  coded <- function(recode) lapply(sites, function(rows) transform(rows, treated = recode(as.integer(arm == "drug"))))
  schema <- suppressWarnings(draft_schema(coded(identity), target = "died"))
  ask <- function(frames, formula) {
    suppressWarnings(rehearse(frames, task = "regression", schema = schema, formula = formula, progress = FALSE))
  }
  nested <- score ~ treated + treated:age
  stated <- score ~ factor(treated) + factor(treated):age
  expect_as_in_r(coef(ask(coded(identity), nested), names = "R"), coef(lm(nested, pooled_rows(coded(identity)))))
  expect_error(ask(coded(as.character), nested), "Write factor\\(treated\\)", class = "demofl_error")
  expect_same(coef(ask(coded(as.character), stated)), coef(lm(nested, pooled_rows(coded(as.character)))))
})

test_that("effects by stratum and events of trials have R's names, figures and predictions", {
  by_stratum <- survival::coxph(Surv(days, died) ~ age * strata(stage) + strata(site), pooled)
  expect_as_in_r(coef(fits$by_stratum, names = "R"), coef(by_stratum))
  trials <- suppressWarnings(glm(cbind(copies - 1, visits) ~ age + arm, binomial, pooled, weights = age / 60, epsilon = 1e-14))
  expect_as_in_r(coef(fits$trials, names = "R"), coef(trials))
  expect_as_in_r(expect_no_warning(AIC(fits$trials)), AIC(trials))
  expect_as_in_r(predict(fits$trials, newdata, "response"), predict(trials, newdata, "response"))
})

test_that("anova refuses fits that are not nested, or may be of different rows", {
  changed <- function(fit, field, value) replace(fit, "json", list(replace(fit$json, field, value)))
  with_key <- function(fit, ...) structure(fit, keys = utils::modifyList(attr(fit, "keys"), list(...)))
  with_text <- function(fit, old, new) structure(fit, model = gsub(old, new, attr(fit, "model"), fixed = TRUE))
  small <- fits$logistic_small
  expect_error(anova(fits$logistic), "nested fits")
  expect_error(anova(small, fits$poisson), "same family")
  expect_error(anova(with_text(fits$cox_small, "45", "46"), fits$cox), "same filter")
  expect_error(anova(with_key(small, weights = "copies"), fits$logistic), "same weights")
  expect_error(anova(changed(small, "rows", 370), fits$logistic), "different rows.*complete")
  expect_error(anova(with_key(small, complete = "score"), fits$logistic), "different rows")
  expect_error(anova(changed(small, "nullDeviance", 500), fits$logistic), "different tables")
  expect_length(attr(small, "request")$checksums, 3)
  expect_error(anova(structure(small, request = list(checksums = "other")), fits$logistic), "different tables")
  expect_error(anova(fits$cox_small, fits$robust), "robust errors")
  other <- with_key(with_text(small, "stage", "ward"), complete = "stage")
  other$tables$coefficients$term <- c("Intercept", "ward[T.a]", "ward[T.b]")
  expect_error(anova(small, other), "not nested")
})

test_that("the formula has the filled values, and update asks a question again", {
  expect_equal(deparse1(formula(fits$poisson)), deparse1(formula(references$poisson)))
  expect_match(deparse1(formula(fits$logistic)), "cut(age, c(-Inf, 55, 65, Inf))", fixed = TRUE)
  expect_output(print(fits$logistic), "Filled in from R: edges = c(-Inf, 55, 65, Inf).", fixed = TRUE)
  smaller <- suppressWarnings(update(fits$logistic, . ~ . - stage:cut(age, edges) + ward, subset = days > 30))
  expected <- update(references$logistic, . ~ . - stage:cut(age, edges) + ward, subset = days > 30)
  expect_as_in_r(coef(smaller, names = "R"), coef(expected))
})

test_that("an updated formula keeps every digit, offsets and groups", {
  old <- bquote(y ~ I(x > .(0.1 + 0.2)) * z + offset(t) + (1 | id))
  expect_equal(expression_text(updated_formula(old, log(.) ~ . - z - 1)), paste(
    "log(y) ~ I(x > 0.30000000000000004) + offset(t) + (1 | id) + I(x > 0.30000000000000004):z - 1"
  ))
})

test_that("a result that is read again has all methods but update", {
  stored <- suppressWarnings(read_result("plan"))$questions
  expect_equal(anova(stored$cox_small, stored$cox), anova(fits$cox_small, fits$cox))
  expect_equal(coef(stored$poisson, names = "R"), coef(fits$poisson, names = "R"))
  expect_equal(formula(stored$cox), formula(fits$cox))
  expect_error(update(stored$cox, . ~ . - age), "read later")
})

test_that("a stored formula is never run as code", {
  stored <- suppressWarnings(read_result("plan"))$questions$cox
  stored$json$formula <- 'file.create("ran")'
  expect_error(formula(stored), "notation that R lacks")
  expect_false(file.exists("ran"))
})

test_that("plots draw the curves and the ratios", {
  withr::local_pdf(NULL)
  drawn <- plot(fits$curves, xlab = "Days", conf.int = TRUE)
  drug <- drawn[drawn$curve == "drug", ]
  curve <- survival::survfit(Surv(days, died) ~ 1, pooled, subset = arm == "drug")
  expect_same(drug$estimate, summary(curve, drug$time)$surv)
  expect_gt(graphics::par("usr")[2], max(drawn$time))

  events <- plot(fits$curves, fun = "event")
  expect_equal(events[c("estimate", "low")], 1 - drawn[c("estimate", "high")], ignore_attr = TRUE)
  expect_error(plot(fits$curves, fun = "cloglog"), "fun is")
  expect_error(plot(fits$curves, xscale = 365.25), "Divide the time")

  drawn <- plot(study, "cox")
  expect_same(as.matrix(drawn[c("low", "high")]), exp(confint(references$cox)))
  expect_true(graphics::par("xlog"))
})

test_that("methods that need a site's rows say so", {
  for (method in list(residuals, fitted, weights, model.frame, model.matrix, predict)) {
    expect_error(method(fits$logistic), "need each site's rows", class = "demofl_error")
  }
})
