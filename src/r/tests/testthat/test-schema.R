skip_without_program()
withr::local_dir(withr::local_tempdir())

haven_column <- function(values, codes, ...) {
  structure(values, labels = codes, ..., class = c("haven_labelled_spss", "haven_labelled", "vctrs_vctr", typeof(values)))
}

hmisc_column <- function(values, ...) {
  structure(values, ..., class = c("labelled", class(values)))
}

declared_orders <- list(
  survived = c("yes", "no"), flag = c("TRUE", "FALSE"), bit = c("1", "0"), code = c("3", "1", "2"), state = c("dead", "alive"),
  rauchen = c("ja", "nein"), group = c("case", "control"), answer = c("unknown", "yes", "no")
)
site_of <- function(rows) {
  frame <- list2DF(lapply(declared_orders, function(levels) factor(sample(levels, rows, TRUE), levels)))
  frame$usual <- factor(sample(c("no", "yes"), rows, TRUE))
  frame$rank <- ordered(sample(c("b", "c", "a"), rows, TRUE), c("b", "c", "a"))
  frame$sex <- haven_column(sample(c(1, 2, 9), rows, TRUE), c(refused = 9, female = 2, male = 1), na_values = 9, label = "Sex at birth")
  frame$smoker <- haven_column(sample(c(0, 1), rows, TRUE), c(never = 0, ever = 1))
  frame$age <- haven_column(c(997, 998, sample(40:80, rows - 2, TRUE)), c(unknown = 997, "80 or more" = 80), na_range = c(990, Inf))
  frame$mass <- hmisc_column(stats::rnorm(rows, 70, 9), label = "Body mass", units = "kg")
  frame$visit <- hmisc_column(sample(1:0, rows, TRUE), label = "Seen again?")
  frame$visit.factor <- factor(frame$visit, 1:0, c("Yes", "No"))
  frame[["gr\u00f6\u00dfe"]] <- stats::rnorm(rows, 170, 9)
  frame$ville <- factor(sample(c("\u00c9vry", "l'\u00eele"), rows, TRUE), c("\u00c9vry", "l'\u00eele"))
  frame
}
sites <- withr::with_seed(2, list(north = site_of(120), east = site_of(120), south = site_of(120)))
schema <- suppressWarnings(draft_schema(sites[1:2], target = "survived", file = "schema.json"), classes = "schema-question-open")
fields <- fields_of(jsonlite::read_json("schema.json"))

test_that("a drafted schema keeps every declared order, and no, yes stays a yes-or-no column", {
  expect_equal(lapply(fields[names(declared_orders)], categories_of), declared_orders)
  expect_equal(fields$usual$type, "boolean")
  expect_equal(categories_of(fields$rank), c("b", "c", "a"))
  expect_true(fields$rank$categoriesOrdered)
})

test_that("a factor says which level is the event, also if it is alphabetical or a site has only one level", {
  rows <- data.frame(risk = gl(2, 20, labels = c("high", "low")), seen = factor("yes"))
  expect_silent(drafted <- draft_schema(list(rows, transform(rows, seen = factor("no"))), target = "risk"))
  expect_equal(lapply(fields_of(drafted), categories_of), list(risk = c("high", "low"), seen = c("yes", "no")))
})

test_that("labels become titles, units and the labels of categories, and declared missing values are listed", {
  expect_equal(fields$sex$categories, list(list(value = "1", label = "male"), list(value = "2", label = "female")))
  expect_equal(fields$sex[c("title", "missingValues")], list(title = "Sex at birth", missingValues = list("", "9")))
  expect_equal(fields$smoker$type, "boolean")
  expect_equal(fields$age$missingValues, list("", "997"))
  expect_equal(fields$age$missingRanges, list(list(minimum = 990)))
  expect_null(fields$age$categories)
  expect_lt(fields$age$constraints$maximum, 990)
  expect_equal(fields$mass[c("title", "unit")], list(title = "Body mass", unit = "kg"))
  expect_equal(fields$visit.factor[c("categories", "title")], list(categories = list("Yes", "No"), title = "Seen again?"))
})

test_that("the sites' exports lose the values of an open missing range, as the frames do", {
  hours <- rep(c(21:58, 97, 98), 6)
  export <- data.frame(hours, group = rep(c("a", "b", "b"), 80))
  labelled <- export
  labelled$hours <- haven_column(hours, NULL, na_range = c(97, Inf))
  files <- c(north = "north.csv", east = "east.csv", south = "south.csv")
  for (file in files) utils::write.csv(export, file, row.names = FALSE)

  drafted <- suppressWarnings(draft_schema(labelled))
  result <- rehearse(files, task = "table-one", level = "audited", schema = drafted, columns = "hours", progress = FALSE)
  expect_equal(result$tables$numbers$mean, mean(21:58))
})

test_that("in the C locale, models of such columns equal R's, and a frame with another order is refused", {
  pooled <- do.call(rbind, lapply(sites, function(frame) list2DF(lapply(frame, function(x) if (is.factor(x)) x else c(unclass(x))))))
  pooled$sex <- factor(pooled$sex, 1:2)
  pooled$age[pooled$age > 990] <- NA
  pooled$size <- pooled[["gr\u00f6\u00dfe"]]
  logistic <- glm(survived ~ code + sex + smoker + age + visit.factor, binomial, pooled, epsilon = 1e-14)
  predicted <- predict(logistic, pooled[1:120, ])
  linear <- lm(mass ~ size + ville + I(size > 170), pooled)

  withr::local_locale(LC_CTYPE = "C")
  reordered <- lapply(sites, function(frame) {
    frame$usual <- factor(frame$usual, c("yes", "no"))
    frame$state <- factor(frame$state, c("alive", "dead"))
    frame$group <- factor(frame$group, c("unused", "case", "control"))
    frame
  })
  formula_of <- function(text) suppressWarnings(as.formula(text))
  study <- suppressWarnings(rehearse(reordered, task = "study", schema = schema, progress = FALSE, questions = list(
    logistic = list(task = "regression", formula = survived == "no" ~ code + sex + smoker + age + visit.factor),
    linear = list(
      task = "regression", formula = formula_of("mass ~ `gr\u00f6\u00dfe` + ville + `\u00e9lev\u00e9`"),
      derive = stats::setNames(list(formula_of("~ `gr\u00f6\u00dfe` > 170")), "\u00e9lev\u00e9")
    ),
    other = list(task = "regression", formula = mass ~ I(state == "dead") + as.numeric(rank))
  )))
  expect_equal(coef(study, "logistic", names = "R"), coef(logistic), tolerance = 1e-7)
  ask <- function(formula) suppressWarnings(rehearse(reordered, task = "regression", formula = formula, schema = schema, progress = FALSE))
  expect_error(ask(mass ~ usual), "The factor 'usual' has the levels yes, no", class = "demofl_error")
  expect_error(ask(mass ~ relevel(group, 2)), "counts the positions of 'group'", class = "demofl_error")

  fit <- study$questions$linear
  expect_identical(names(coef(fit, names = "R")), c("(Intercept)", "gr\u00f6\u00dfe", "villel'\u00eele", "\u00e9lev\u00e9TRUE"))
  expect_same(predict(fit, sites$north), predict(linear)[1:120])
  expect_same(predict(study$questions$logistic, sites$north), predicted)
  printed <- paste(capture.output(print(study), print(fit), summary(fit)), collapse = "\n")
  expect_match(printed, "Sex at birth.*female.*ever", useBytes = TRUE)
  expect_no_match(printed, "<U+", fixed = TRUE, useBytes = TRUE)
})

test_that("an order is compared as rbind() pools it, and in full only where ranks are compared", {
  first_of <- function(levels) levels[1]
  lacking <- list(factor(c("II", "III")), factor(c("I", "II", "III")))
  expect_true(has_order(lacking, c("I", "II", "III"), first_of))
  expect_true(has_order(lacking, c("II", "III", "I"), first_of))
  expect_false(has_order(lacking, c("III", "II", "I"), first_of))
  expect_true(has_order(lacking[2], c("I", "III", "II"), first_of))
  expect_false(has_order(lacking[2], c("I", "III", "II"), identity))
  expect_true(is_compared_by_rank("rank", list(where = 'rank >= "c"')))
  expect_false(is_compared_by_rank("rank", list(where = 'rank == "c" & old_rank > 1')))
})

test_that("positions differ if R counts a level that the schema lacks, or the schema a category that factor() drops", {
  are_alike <- function(formula, column, categories) has_positions("x", list(column), categories, list(formula = formula))
  unused <- factor(c("a", "c"), c("a", "b", "c"))
  expect_false(are_alike("y ~ as.numeric(x)", unused, c("a", "c")))
  expect_true(are_alike("y ~ as.numeric(x)", unused, c("a", "b", "c")))
  expect_false(are_alike("y ~ as.numeric(x)", factor(c("a", "b")), c("b", "a")))
  expect_false(are_alike("y ~ as.integer(factor(x))", c("a", "c"), c("a", "b", "c")))
  expect_true(are_alike("y ~ as.integer(factor(x))", unused, c("a", "c")))
  expect_true(are_alike("y ~ relevel(x, ref = \"c\")", unused, c("a", "c")))
})
