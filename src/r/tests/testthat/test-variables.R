sent_by <- function(..., job = NULL, parties = NULL, schema = c(trial_schema, primaryKey = "patient")) {
  caller <- list(call = sys.call(), env = parent.frame())
  request <- new_request(job, c(list(schema = schema), captured_keys(caller, ...)), caller$env, parties)
  arguments <- request_arguments(request, tempdir())
  sub("^--set=", "", grep("^--set=(?!schema)", arguments, value = TRUE, perl = TRUE))
}

test_that("variables are filled in wherever an expression stands", {
  cutoff <- 55
  limits <- list(age = c(0, 60, Inf), shift = -2)
  arms <- factor(c("drug", "placebo"))
  since <- as.Date("2020-01-31")
  expect_equal(sent_by(where = ~ age >= cutoff & arm %in% arms), 'where=age >= 55 & arm %in% c("drug", "placebo")')
  expect_equal(sent_by(formula = died ~ I(age - cutoff) + cut(age, limits$age)), "formula=died ~ I(age - 55) + cut(age, c(0, 60, Inf))")
  expect_equal(sent_by(weights = ~ limits$shift^age, by = ~ age > max(cutoff, 60)), c("weights=(-2)^age", "by=age > 60"))
  expect_equal(sent_by(where = quote(days > since)), 'where=days > "2020-01-31"')
  expect_equal(sent_by(derive = list(x = ~ case_when(age > cutoff ~ 1, TRUE ~ cutoff))), "derive=x = case_when(age > 55 ~ 1, TRUE ~ 55)")
  expect_equal(sent_by(questions = list(a = list(where = ~ age > cutoff))), 'questions={"a":{"where":"age > 55"}}')
  older_than <- function(cutoff) ~ age > cutoff
  expect_equal(sent_by(where = older_than(70)), "where=age > 70")
})

test_that("columns, derived columns, functions, arguments and constants are not filled in", {
  age <- years <- site <- right <- log <- . <- ward <- 1
  expect_equal(sent_by(formula = died ~ . + log(age) + strata(site)), "formula=died ~ . + log(age) + strata(site)")
  expect_equal(sent_by(by = ~ cut(age * pi, c(0, 9, Inf), right = F)), "by=cut(age * pi, c(0, 9, Inf), right = F)") # nolint
  expect_equal(sent_by(derive = list(years = ~ days / years), where = ~ years > 2), c("derive=years = days/1", "where=years > 2"))
  expect_match(sent_by(derive = "a = pmin(age, 1); years = 2", questions = list(a = list(where = ~ years > 2)))[2], "years > 2")
  expect_equal(sent_by(where = ~ ward > 0, parties = trial_sites()), "where=ward > 0")
  expect_equal(sent_by(where = ~ age > 0, schema = "on-the-server.json"), "where=age > 0")
  T <- 365 # nolint
  expect_error(sent_by(where = ~ days > T), "hides R's constant") # nolint
})

test_that("the other arguments of R's models are refused with their spelling", {
  expect_error(sent_by(formula = died ~ age, offset = log(days)), "term of the formula")
  expect_error(sent_by(questions = list(a = list(ties = "breslow"))), "Efron")
})

test_that("a value for each patient is never sent", {
  rows <- trial_sites()$north
  few <- rows[1:20, ]
  copy <- few$age
  many <- rows$age + 1
  covariate <- "age"
  expect_error(sent_by(where = ~ rows$age > 50), "150 values.*without a data frame")
  expect_error(sent_by(subset = rows$age > 50), "150 values")
  expect_error(sent_by(weights = many), "150 values")
  expect_error(sent_by(by = rows$arm), "150 values")
  expect_error(sent_by(derive = list(own = many)), "150 values")
  expect_error(sent_by(formula = died ~ I(age * copy)), "20 values")
  expect_error(sent_by(where = ~ age %in% many), "may be those of patients")
  expect_error(sent_by(where = ~ age %in% few$age), "may be those of patients")
  expect_error(sent_by(where = ~ age %in% copy, parties = list(few)), "may be those of patients")
  expect_error(sent_by(where = ~ patient != covariate), "identifies persons")
  expect_error(sent_by(formula = died ~ many), "no column of the schema")
  expect_error(sent_by(formula = died ~ covariate), "reformulate")
})

test_that("subset and weights need no tilde, and a subset narrows the filter", {
  cutoff <- 55
  quoted <- ~ 1 / score
  expect_equal(sent_by(subset = age >= cutoff, weights = 1 / score), c("weights=1/score", "where=age >= 55"))
  expect_equal(sent_by(weights = quoted, subset = NULL), "weights=1/score")
  expect_equal(sent_by(subset = ~ died, where = "age < 9 or age > 70"), "where=(age < 9 or age > 70) & (died)")
  passing_on <- function(..., cutoff = 0) sent_by(...)
  expect_equal(passing_on(subset = age > cutoff), "where=age > 55")
  plan <- sent_by(where = ~ died, subset = age > 1, questions = list(a = list(subset = age > cutoff), b = list(where = ~ !died)))
  expect_equal(plan[1], "where=(died) & (age > 1)")
  expect_match(plan[2], '"a":{"where":"(died) & (age > 1) & (age > 55)"},"b":{"where":"(!died) & (age > 1)"}', fixed = TRUE)
})

test_that("a column wins over a variable that is NULL, a text or a formula", {
  for (value in list(NULL, "age", ~ age)) {
    score <- died <- years <- ward <- value
    expect_equal(sent_by(weights = score, subset = died), c("weights=score", "where=died"))
    expect_equal(sent_by(weights = (score)), "weights=score")
    expect_equal(sent_by(weights = years, derive = list(years = ~ days / 365))[1], "weights=years")
    expect_equal(sent_by(weights = years, job = list(derive = "years = days / 365"))[2], "weights=years")
    expect_equal(sent_by(weights = ward, parties = trial_sites(), schema = NULL), "weights=ward")
    expect_equal(sent_by(questions = list(a = list(subset = died))), 'questions={"a":{"where":"died"}}')
    expect_match(sent_by(questions = list(a = list(weights = years, derive = "years = 2"))), '"weights":"years"')
  }
})

test_that("a variable that is not known as a column stands for its value", {
  none <- score <- NULL
  chosen <- "age"
  expect_equal(sent_by(weights = chosen, subset = none), "weights=age")
  expect_equal(sent_by(weights = none, job = list(weights = "days")), "weights=days")
  expect_equal(sent_by(weights = score, task = "cox", schema = "on-the-server.json"), "task=cox")
  expect_equal(sent_by(weights = "days", questions = list(a = list(task = "cox", weights = none)))[2], 'questions={"a":{"task":"cox"}}')
})

test_that("update removes a key for a variable that is NULL, unless it is a column", {
  plan <- new_request(NULL, list(schema = trial_schema, weights = "days", questions = list(a = list(derive = "years = 2"))), environment())
  keys_after <- function(question, ...) {
    caller <- list(call = sys.call(), env = parent.frame())
    answer <- structure(list(), question = question)
    updated_request(plan, answer, NULL, captured_keys(caller, ...), caller$env, NULL)$keys
  }
  none <- score <- years <- NULL
  expect_equal(keys_after(NULL, weights = score)$weights, quote(~ score))
  expect_equal(keys_after("a", weights = years)$questions$a$weights, quote(~ years))
  expect_null(keys_after(NULL, weights = none)$weights)
  expect_equal(keys_after("a", weights = none), plan$keys[c("schema", "questions")])
})

test_that("a pattern is sent as in R's source, and is read back from both spellings", {
  digit <- "\\d"
  expect_equal(sent_by(subset = grepl("\\.", arm) | str_starts(arm, digit)), r"[where=grepl("\\.", arm) | str_starts(arm, "\\d")]")
  # R means a backslash and any character, which must not arrive as a dot.
  expect_equal(sent_by(subset = str_detect(arm, "\\\\.")), r"[where=str_detect(arm, "\\\\.")]")
  expect_equal(parsed_text(r"[y ~ grepl("\\.\d", x) + I(x == "\\")]"), quote(y ~ grepl("\\.\\d", x) + I(x == "\\\\")))
})

test_that("a job file's schema, derived columns and filter count too", {
  skip_without_program()
  withr::local_dir(withr::local_tempdir())
  write_text(json_of(trial_schema), "schema.json")
  writeLines(c("task: regression", "schema: schema.json", "derive: [years = days / 365, old = age > 70]", "where: not old"), "job.yaml")
  age <- years <- cutoff <- 2
  expect_equal(sent_by(job = "job.yaml", schema = NULL, subset = years + age > cutoff), "where=(not old) & (years + age > 2)")
  years <- none <- NULL
  expect_equal(sent_by(job = "job.yaml", schema = NULL, weights = years, subset = none), "weights=years")
})

test_that("names and texts have no escapes, in any locale", {
  for (locale in c(Sys.getlocale("LC_CTYPE"), "C")) {
    withr::local_locale(LC_CTYPE = locale)
    town <- "Besan\u00e7on"
    formula <- suppressWarnings(as.formula("died ~ `gr\u00f6\u00dfe` + `\u00e2ge r\u00e9el` + `in` + I(arm == '\u4f4e')"))
    expect_identical(sent_by(formula = formula), "formula=died ~ gr\u00f6\u00dfe + `\u00e2ge r\u00e9el` + `in` + I(arm == \"\u4f4e\")")
    expect_identical(sent_by(where = ~ arm %in% c(town, "5\" \\")), "where=arm %in% c(\"Besan\u00e7on\", '5\" \\')")
    expect_identical(sent_by(where = bquote(arm == .(iconv(town, "UTF-8", "ASCII", sub = "byte")))), paste0(
      "where=arm == \"", if (l10n_info()[["UTF-8"]]) "Besan<c3><a7>on" else town, "\""
    ))
    expect_error(sent_by(where = ~ arm == "5'\""), "both kinds of quotes")
  }
})
