skip_without_program()
skip_if_not_installed("survival")
withr::local_dir(withr::local_tempdir())
sites <- trial_sites()
pooled <- pooled_rows(sites)
schema <- draft_schema(sites$north, target = "died")

test_that("a schema keeps the order of levels that the first table lacks, and rare levels only if they are public", {
  stages <- c("I", "II", "III", "IV")
  site_of <- function(counts) data.frame(stage = factor(rep(stages, counts), stages), age = sites$north$age[1:60])
  tables <- list(site_of(c(0, 30, 27, 3)), site_of(c(20, 20, 20, 0)))
  expect_warning(hidden <- draft_schema(tables, "age"), 'public = "stage"')
  expect_equal(unlist(hidden$fields[[1]]$categories), c("I", "II", "III", "(other)"))
  draft_schema(tables, "age", public = "stage", file = "public.json")
  expect_equal(unlist(jsonlite::read_json("public.json")$fields[[1]]$categories), c("I", "II", "III", "IV"))
  expect_error(draft_schema(tables, public = "age"), "'age' is none")
  expect_silent(complete <- draft_schema(list(tables[[1]], site_of(c(15, 15, 15, 15))), "age"))
  expect_equal(unlist(complete$fields[[1]]$categories), stages)
})

rehearse_plan <- function(...) {
  rehearse(sites, task = "study", schema = schema, complete = "score", folder = "plan", ..., questions = list(
    cox = list(task = "cox", formula = Surv(days, died) ~ arm + age, where = ~ age >= 50),
    logistic = list(task = "regression", formula = died ~ arm + ward + age, family = binomial),
    linear = list(task = "regression", formula = score ~ arm * age),
    empty = list(task = "regression", formula = score ~ arm, where = ~ age > 110)
  ))
}
said <- interrupt_at("question 1 of 4", rehearse_plan())
warned <- tryCatch(rehearse_plan(resume = TRUE, progress = FALSE), `question-failed` = identity)
study <- warned$result
pooled <- pooled[!is.na(pooled$score), ]

test_that("an interrupt says how to resume", {
  expect_match(said, "To continue, add folder = \".*plan\", resume = TRUE")
})

test_that("a Cox model equals coxph on the pooled rows", {
  strata <- survival::strata
  reference <- survival::coxph(survival::Surv(days, died) ~ arm + age + strata(site), pooled, subset = age >= 50)
  expect_named(coef(study, "cox"), c("arm[T.drug]", "age"))
  expect_same(coef(study, "cox"), coef(reference))
  expect_same(vcov(study$questions$cox), vcov(reference))
  expect_same(confint(study, "age", level = 0.9, question = "cox"), confint(reference, "age", level = 0.9))
})

test_that("a logistic model equals glm, and a linear one lm", {
  logistic <- glm(died ~ arm + ward + age, binomial, pooled, epsilon = 1e-14)
  expect_same(coef(summary(study, "logistic")), coef(summary(logistic)))
  expect_same(confint(study, question = "logistic"), confint.default(logistic))
  linear <- lm(score ~ arm * age, pooled)
  expect_same(vcov(study, "linear"), vcov(linear))
  expect_same(confint(study$questions$linear, level = 0.99), confint(linear, level = 0.99))
  expect_equal(colnames(coef(summary(study, "linear"))), colnames(coef(summary(linear))))
})

test_that("results print, and are read again from their folder", {
  expect_output(print(study), "Study report.*hazard ratio")
  expect_output(print(study$questions$cox), "cox: Cox regression.*Likelihood-ratio tests.*rows used where age >= 50")
  expect_output(print(summary(study, "linear")), "t value")
  expect_identical(suppressWarnings(read_result("plan"))$tables, study$tables)
})

test_that("a failed question is a warning with a code, and has no coefficients", {
  expect_s3_class(warned, c("question-failed", "demofl_warning", "warning", "condition"), exact = TRUE)
  expect_equal(warned[c("code", "subject")], list(code = "question-failed", subject = "empty"))
  expect_equal(study$diagnostics$code[study$diagnostics$severity == "warning"], "question-failed")
  expect_error(coef(study, "empty"), "has no answer: too few rows")
  expect_error(coef(study), "Choose one of its questions")
  expect_error(confint(study, "sex", question = "cox"), "no term 'sex'")
})

test_that("wrong input is an error with the program's message, and leaves no folder", {
  error <- expect_error(rehearse(sites, tsk = "cox"), "^unknown key 'tsk'; did you mean 'task'", class = "demofl_error")
  expect_equal(error$exit_code, 2)
  expect_length(dir("runs"), 0)
})
