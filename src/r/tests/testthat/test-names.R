# A fit that has only what its coefficients' names need: one variable, and the program's labels of the categories with a coefficient.
r_terms <- function(variable, labels, derive = NULL, schema = trial_schema) {
  model <- list(variables = list(list(name = variable)), schema = json_of(schema), derive = derive)
  fit <- list(json = list(formula = paste("score ~", variable)))
  fit$tables$coefficients <- data.frame(term = paste0(variable, "[T.", labels, "]"))
  coefficient_table(structure(fit, model = json_of(model)), "R")$term
}

program_labels <- function(breaks, right, include_lowest) {
  edges <- sub("e", "E", sub("Inf", "inf", number_text(sort(breaks))))
  count <- length(breaks) - 1
  opening <- ifelse(!right | (include_lowest & seq_len(count) == 1), "[", "(")
  closing <- ifelse(right | (include_lowest & seq_len(count) == count), "]", ")")
  paste0(opening, utils::head(edges, -1), ", ", edges[-1], closing)
}

test_that("intervals have the labels of cut() on drawn breaks, whichever of them have a coefficient", {
  withr::local_seed(1)
  for (draw in 1:100) {
    finite <- sample(c(0, 50, -1000), 1) + sample(-99:99, sample(3:5, 1)) * 10^sample(-11:5, 1)
    breaks <- c(finite, c(-Inf, Inf)[stats::runif(2) < 0.7])
    options <- list(right = stats::runif(1) < 0.5, include.lowest = stats::runif(1) < 0.5, dig.lab = sample(c(3, 3, 1, 6), 1))
    variable <- expression_text(as.call(c(quote(cut), quote(age), literal_of(breaks), options)))
    expected <- levels(eval(str2lang(variable), list(age = 0)))
    kept <- sort(sample(length(expected), sample(length(expected) - 1, 1)))
    terms <- r_terms(variable, program_labels(breaks, options$right, options$include.lowest)[kept])
    expect_equal(terms, paste0(variable, expected[kept]))
  }
})

test_that("intervals have R's labels in derived columns, and given labels stay", {
  derive <- "group = cut(age, c(-Inf, seq(40, 60, 10), Inf)); moved = relevel(group, ref = 2)"
  expect_equal(r_terms("moved", c("(50, 60]", "(60, inf]"), derive), c("moved(50,60]", "moved(60, Inf]"))
  expect_equal(r_terms("own", "(1, 2]", "own = cut(age, 0:2, labels = c('(1, 2]', '(0, 1]'))"), "own(1, 2]")
})

test_that("stored breaks are never run as code", {
  withr::local_dir(withr::local_tempdir())
  expect_equal(r_terms("group", "(1, 2]", "group = cut(age, c(0, base::file.create('ran'), 2))"), "group(1, 2]")
  expect_false(file.exists("ran"))
})
