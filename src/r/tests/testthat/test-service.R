skip_without_program()
withr::local_dir(withr::local_tempdir())
sites <- trial_sites()

file_frame <- environment()
address <- address_of(local_program("server", "--service", "--port=0", "--folder=service"))
service <- connect(address, token = readLines("service/admin.token"))

test_that("a wrong token is refused, and the right one is not printed", {
  expect_error(connect(address, token = "wrong"), "token", class = "demofl_error")
  expect_no_match(capture.output(print(service), str(service)), readLines("service/admin.token"), fixed = TRUE)
})

test_that("a job outlasts a timeout and an interrupt, and is stopped, resumed, followed and downloaded", {
  job <- submit(service, task = "regression", schema = trial_schema, formula = score ~ arm + age, sites = names(sites))
  expect_error(follow(job, timeout = 0), class = "demofl_timeout")
  expect_match(interrupt_at("", follow(job)), "Job 1 continues")
  stop_job(job)
  expect_error(follow(job, progress = FALSE), "stopped", class = "demofl_error")

  for (name in names(sites)) {
    data <- table_source(sites[[name]], name, ".")
    options <- list(server = address, name = name, data = data, allow = "regression", stay = TRUE)
    local_program("node", flags_of(options), frame = file_frame)
  }
  fit <- suppressWarnings(follow(resume(get_job(service, 1)), progress = FALSE), classes = "site-confounding")
  expect_same(coef(fit), coef(lm(score ~ arm + age, pooled_rows(sites))))
  expect_equal(suppressWarnings(download(job, "copy"))$tables, fit$tables)
  expect_equal(jobs(service)[c("number", "name", "state")], data.frame(number = 1L, name = "regression", state = "succeeded"))
  expect_setequal(nodes(service)$name, names(sites))
})

test_that("a job takes variables, and update submits its question again without keeping the token", {
  centre <- 60
  centred <- function() submit(service, task = "regression", schema = trial_schema, formula = score ~ I(age - centre))
  expect_message(expect_error(centred(), "'I(age - 60)': at level strict", fixed = TRUE), "centre = 60")

  job <- submit(service, task = "regression", schema = trial_schema, formula = score ~ arm, sites = names(sites))
  small <- suppressWarnings(follow(job, progress = FALSE))
  large <- suppressWarnings(update(small, . ~ . + age, progress = FALSE))
  expected <- anova(lm(score ~ arm, pooled_rows(sites)), lm(score ~ arm + age, pooled_rows(sites)))
  expect_same(anova(small, large)$F, expected$F)
  expect_no_match(rawToChar(serialize(large, NULL, ascii = TRUE)), readLines("service/admin.token"), fixed = TRUE)
})
