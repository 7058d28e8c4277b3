set_by <- function(...) {
  sub("^--set=", "", job_arguments(NULL, list(...), tempdir()))
}

test_that("numbers keep every digit, and integers have no decimal point", {
  expect_equal(set_by(min_rows = 20, rounds = 1e6, lr = 0.1 + 0.2), c("min-rows=20", "rounds=1000000", "lr=0.30000000000000004"))
  expect_equal(set_by(config = list(warm_up = 1 / 3, steps = 1:2)), 'config={"warm_up":0.33333333333333331,"steps":[1,2]}')
  expect_equal(set_by(robust = TRUE, seed = NULL, heartbeat = as.difftime(2, units = "mins")), c("robust=true", "heartbeat=120000ms"))
})

test_that("formulas and expressions become their text", {
  expect_equal(set_by(formula = survival::Surv(days, died) ~ `body mass`), "formula=Surv(days, died) ~ `body mass`")
  expect_equal(set_by(where = ~ dose > 1e-5), "where=dose > 1e-05")
  expect_equal(set_by(where = bquote(dose > .(0.1 + 0.2))), "where=dose > 0.30000000000000004")
  expect_equal(set_by(derive = list(years = ~ days / 365.25, old = "age > 70")), "derive=years = days/365.25; old = age > 70")
  terms <- paste0("covariate_", 1:80)
  expect_equal(set_by(formula = reformulate(terms, "y")), paste("formula=y ~", paste(terms, collapse = " + ")))
})

test_that("a factor or a date in an expression is its text, and not its code", {
  expect_equal(set_by(where = bquote(stage == .(factor(2:4)[2]))), 'where=stage == "3"')
  expect_equal(set_by(where = bquote(seen >= .(as.Date("2020-01-31")))), 'where=seen >= "2020-01-31"')
  expect_error(set_by(where = bquote(left - entered > .(as.difftime(2, units = "weeks")))), "Choose its unit")
})

test_that("the keys of questions are converted like a job's, and arguments override a list", {
  question <- list(ph_test = "log", columns = c("a", "b"), family = poisson)
  json <- '{"my_model":{"ph-test":"log","columns":["a","b"],"family":"poisson"}}'
  expect_equal(set_by(questions = list(my_model = question)), paste0("questions=", json))
  expect_equal(job_arguments(list(min_rows = 1, by = "a"), list(`min-rows` = 2), tempdir()), c("--set=by=a", "--set=min-rows=2"))
})

test_that("a category in at keeps its quotes", {
  expect_equal(set_by(at = list(size = c("5\" wide", "don't know"))), "at=size = c('5\" wide', \"don't know\")")
})

test_that("values that would change their meaning are refused", {
  expect_error(set_by(family = binomial("probit")), "link probit", class = "demofl_error")
  expect_error(set_by(family = Gamma), "no family Gamma")
  expect_error(set_by(at = list(age = NA)), "takes numbers and categories")
  expect_error(set_by(where = 60 >= 55), "tilde")
  expect_error(set_by(columns = character()), "is empty")
  expect_error(set_by(times = c(1, NA)), "no NA")
  expect_error(set_by("cox"), "needs a name")
  expect_error(open_sites("method/sites.R", list("a.csv")), "path of a folder")
  expect_error(party_options(data.frame(a = 1), tempdir()), "split")
  expect_error(party_options(list(a = "a.csv", "b.csv"), tempdir()), "cannot name a party")
  expect_error(table_source(data.frame(stay = Sys.Date() - Sys.Date()), "a", tempdir()), "Choose their unit")
})

test_that("a missing program is an error that says how to get it", {
  withr::with_envvar(c(DEMOFL = "", PATH = tempdir()), expect_error(connect(), "not installed.*release's archive", class = "demofl_error"))
  withr::with_envvar(c(DEMOFL = "/no/such/demofl"), expect_error(connect(), "does not exist.*release's archive"))
})

test_that("where = 'none' still lifts a job file's filter when a question has a subset", {
  keys <- list(where = "none", questions = list(a = list(task = "table-one"), b = list(task = "table-one", subset = ~ age > 1)))
  arguments <- request_arguments(list(keys = keys), withr::local_tempdir())
  files <- arguments[file.exists(arguments)]
  expect_match(paste(c(arguments, unlist(lapply(files, readLines))), collapse = " "), "where\\W+none")
})
