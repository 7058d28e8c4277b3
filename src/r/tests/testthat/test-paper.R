skip_without_program()
skip_if_not_installed("survival")
withr::local_dir(withr::local_tempdir())
Surv <- survival::Surv # nolint
strata <- survival::strata

sites <- withr::with_seed(3, lapply(trial_sites(), function(rows) {
  transform(rows, visits = stats::rnbinom(nrow(rows), size = 2, mu = age / 20), rash = stats::runif(nrow(rows)) < 0.2)
}))
pooled <- pooled_rows(sites)
schema <- suppressWarnings(draft_schema(sites, target = "died"))
study <- suppressWarnings(rehearse(sites, task = "study", schema = schema, progress = FALSE, questions = list(
  quasi = list(task = "regression", formula = visits ~ arm + age, family = quasipoisson),
  risk = list(task = "regression", formula = rash ~ arm + age, family = binomial("log")),
  cox = list(task = "cox", formula = Surv(days, died) ~ arm + age, at = list("arm", age = c(55, 65)), times = 300),
  periods = list(task = "cox", formula = Surv(days, died) ~ tt(arm), periods = 300),
  imputed = list(task = "regression", formula = age ~ arm + score, imputations = 3),
  curves = list(task = "survival", formula = Surv(days, died) ~ arm)
)))
fits <- study$questions

test_that("the further families have R's estimates, intervals and predictions", {
  quasi <- glm(visits ~ arm + age, quasipoisson, pooled, epsilon = 1e-14)
  expect_equal(summary(fits$quasi, names = "R")$coefficients, coef(summary(quasi)), tolerance = 1e-6)
  expect_equal(drop1(fits$quasi)[["Pr(>F)"]], drop1(quasi, test = "F")[["Pr(>F)"]][-1], tolerance = 1e-6)
  expect_true(is.na(AIC(fits$quasi)))

  risk <- glm(rash ~ arm + age, binomial("log"), pooled, epsilon = 1e-15, maxit = 100)
  expect_equal(predict(fits$risk, pooled[1:5, ], type = "response"), predict(risk, pooled[1:5, ], type = "response"), tolerance = 1e-6)
})

test_that("a model of imputed rows has the intervals of its table, and no likelihood", {
  table <- fits$imputed$tables$coefficients
  expect_equal(unname(confint(fits$imputed)), cbind(table$low, table$high), tolerance = 1e-8)
  expect_equal(nobs(fits$imputed), nrow(pooled))
  expect_equal(drop1(fits$imputed)[["Pr(>F)"]], table$p[-1], tolerance = 1e-8)
  expect_error(anova(fits$imputed, fits$imputed), "drop1", class = "demofl_error")
})

test_that("the functions of survival work on a Cox model, or say what to call instead", {
  reference <- survival::coxph(Surv(days, died) ~ arm + age + strata(site), pooled)
  expect_equal(drop1(fits$cox, test = "Chisq")$Chisq, drop1(reference, ~ arm + age, test = "Chisq")$LRT[-1], tolerance = 1e-6)
  expect_equal(rownames(drop1(fits$cox, ~ age)), "age")
  expect_equal(extractAIC(fits$cox), extractAIC(reference), tolerance = 1e-6)
  expect_error(survival::cox.zph(fits$cox), "ph_test", class = "demofl_error")
  expect_error(survival::survfit(fits$cox), "at = ", class = "demofl_error")
  expect_error(survival::concordance(fits$cox), "validate", class = "demofl_error")
})

test_that("a summary has the ratios and their intervals, as that of coxph does", {
  reference <- summary(survival::coxph(Surv(days, died) ~ arm + age + strata(site), pooled))
  expect_equal(unname(summary(fits$cox)$conf.int), unname(reference$conf.int[, -2]), tolerance = 1e-6)
  expect_output(print(summary(fits$cox)), "hazard ratio +lower .95")
  expect_null(summary(fits$imputed)$conf.int)
})

test_that("an effect by period has R's name of its category", {
  expect_match(names(coef(fits$periods, names = "R")), "^arm[a-z]+:period")
})

test_that("curves can have a logarithmic axis", {
  withr::local_pdf(NULL)
  expect_no_error(plot(fits$curves, log = "y", ylim = c(0.1, 1)))
})

test_that("a Cox model draws its forest or its standardised curves", {
  withr::local_pdf(NULL)
  expect_equal(nrow(plot(fits$cox)), 2)
  drawn <- plot(fits$cox, which = "curves")
  risks <- fits$cox$tables$risks
  expect_equal(risks$at, paste0("arm = ", c("placebo", "drug"), ", age = ", rep(c(55, 65), each = 2)))
  expect_equal(drawn$estimate[drawn$time == 300], 1 - risks$risk)
})

test_that("curves have R's numbers at risk beneath them", {
  withr::local_pdf(NULL)
  plot(fits$curves)
  expect_lt(graphics::par("usr")[3], -0.15)
  table <- fits$curves$tables$survival
  reference <- summary(survival::survfit(Surv(days, died) ~ 1, pooled, subset = arm == "drug"), c(0, 200, 400))
  expect_equal(numbers_at_risk(table[table$group == "drug", ], c(0, 200, 400, 1e6), is_exact = TRUE)$count, reference$n.risk)
})
