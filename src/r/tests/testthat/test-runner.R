# Starts the runner on this code as a node does, and returns a function that sends it a request.
local_runner <- function(code, frame = parent.frame()) {
  folder <- withr::local_tempdir(.local_envir = frame)
  write_text(code, file.path(folder, "sites.R"))
  script <- file.path(folder, "runner.R")
  file.copy(values_source(), script)
  file.append(script, system.file("site.R", package = "demofl"))
  runner <- processx::process$new(
    file.path(R.home("bin"), "Rscript"), c("--vanilla", script, folder, folder),
    stdin = "|", stdout = "|", env = c(PATH = Sys.getenv("PATH"), LC_ALL = "C", TZ = "Asia/Tokyo")
  )
  withr::defer(runner$kill(), frame)
  function(op, ...) {
    write_value_file(list(op = as_text(op), ...), file.path(folder, "request"))
    runner$write_input("\n")
    while (!"demofl-reply" %in% runner$read_output_lines()) {
      stopifnot(runner$is_incomplete_output(), runner$poll_io(120000)[["output"]] == "ready")
    }
    read_value_file(file.path(folder, "reply"))
  }
}

# An installed package has no source files. R CMD check keeps a copy of them.
values_source <- function() {
  paths <- testthat::test_path(c("../../R/values.R", "../../00_pkg_src/demofl/R/values.R"))
  testthat::skip_if_not(any(file.exists(paths)), "The package's source is not beside its tests.")
  paths[file.exists(paths)][1]
}

ask <- local_runner('
  library(demofl)
  write_value <- function(...) stop("a name of the code hides the runner\'s")
  inner <- function(x) stop("no ", "luck")
  unmarked <- function(table) 1
  classes <- released(function(table) lapply(table, function(cells) class(cells)[1]), max_rows = 1)
  cross <- demofl::summed(function(table, beta, scale = 1) list(n = nrow(table), xb = scale * cbind(a = table$age, b = 1) %*% beta))
  counts <- summed(function(table) list(arms = rev(table(table$arm)), both = table(table$arm, table$age > 50)))
  text <- summed(function(table) { sink(nullfile()); sum(table$arm == "pl\u00e4cebo") })
  fails <- summed(function(table) inner(table))
  returns <- summed(function(table, what) eval(str2lang(what)))
  shows <- released(function(table, what) eval(str2lang(what)))
')
patients <- data.frame(
  age = c(40, 60, 70), arm = factor(c("pl\u00e4cebo", "drug", "drug"), c("pl\u00e4cebo", "drug")), day = .Date(c(0, NA, 2)),
  seen = .POSIXct(1:3), key = c("a", NA, "c")
)
loaded <- ask("load", table = patients, path = NULL)

call_site <- function(name, ..., kind = "summed", layout = NULL) {
  ask("call", `function` = as_text(name), kind = as_text(kind), arguments = as_map(list(...)), layout = layout)
}

test_that("only marked functions are listed, and can be called as their kind", {
  expect_equal(vapply(loaded$functions, `[[`, "", "name"), c("classes", "counts", "cross", "fails", "returns", "shows", "text"))
  expect_identical(loaded$functions[[1]], list(name = "classes", kind = "released", maxRows = 1L, bySite = list(), parameters = list()))
  expect_equal(call_site("unmarked")$fault, "unknown-function")
  expect_equal(call_site("classes")$fault, "unknown-function")
  expect_equal(call_site("cross", kind = "released")$fault, "unknown-function")
})

test_that("the table has factors and dates, and a matrix keeps its order and names", {
  expect_equal(unname(unlist(call_site("classes", kind = "released")$result)), c("numeric", "factor", "Date", "POSIXct", "character"))
  beta <- matrix(1:4, 2, dimnames = list(NULL, c("u", "v")))
  expect_identical(call_site("cross", beta = beta)$result, list(n = 3L, xb = cbind(patients$age, 1) %*% beta))
  expect_identical(call_site("text")$result, stats::setNames(list(1L), ""))
})

test_that("labels in another order are put into the layout's", {
  arms <- levels(patients$arm)
  result <- call_site("counts", layout = list(both = list(rev(arms), c("TRUE", "FALSE")), arms = list(arms)))$result
  expect_identical(result, list(
    both = matrix(c(2L, 0L, 0L, 1L), 2, dimnames = list(rev(arms), c("TRUE", "FALSE"))), arms = stats::setNames(1:2, arms)
  ))
  expect_named(call_site("counts", layout = list(arms = list(c("drug", "other"))))$result$arms, rev(arms))
})

test_that("an error is a fault with the code's own calls, and the runner continues", {
  reply <- call_site("fails")
  expect_equal(reply$fault, "exception")
  expect_equal(reply$detail, '  fails(table = table)\n  inner(table) at sites.R:10\n  stop("no ", "luck") at sites.R:4\nError: no luck')
  expect_match(call_site("cross", b = 1)$detail, "no argument 'b'")
  expect_match(call_site("cross", scale = 2)$detail, "needs the argument 'beta'")
  expect_equal(call_site("cross", beta = 1:2, table = 1)$fault, "bad-arguments")
})

test_that("a result that cannot be summed or released is a fault", {
  for (what in c("NULL", "'a'", "table$arm", "list(1)", "list(a = 1, a = 2)", "list(a = list(b = 1))", "table$day", "diff(table$seen)")) {
    expect_equal(call_site("returns", what = what)$fault, "bad-result", label = what)
  }
  for (what in c("1", "list(a = 1:2)", "diag(2)", "data.frame(b = c(x = 1, y = 2))")) {
    expect_equal(call_site("shows", what = what, kind = "released")$fault, "bad-result", label = what)
  }
  named <- call_site("shows", what = "data.frame(term = factor(c('x', 'y')), b = c(x = 1, y = NA))", kind = "released")
  expect_identical(named$result, data.frame(term = c("x", "y"), b = c(1, NA)))
})

test_that("a table by groups names the column that cannot be summed", {
  expect_match(call_site("returns", what = "aggregate(age ~ arm, table, sum)")$detail, "column 'arm'.*xtabs")
})

test_that("a time means the same in every site's time zone", {
  expect_identical(call_site("returns", what = "sum(table$seen > as.POSIXct('1970-01-01 00:00:01'))")$result[[1]], 2L)
})

test_that("on the sample, a comparison with a value that no row can have is found", {
  # Only a node writes logical columns.
  on_sample <- local_runner("count <- summed(function(table, what) {
    table$died <- as.logical(table$died)
    sum(eval(str2lang(what)))
  })")
  rows <- data.frame(died = c(TRUE, FALSE), arm = factor(c("a", "b")), age = c(50, 60))
  on_sample("load", table = rows, path = NULL, isSample = 1L)
  reply_to <- function(what) {
    on_sample("call", `function` = as_text("count"), kind = as_text("summed"), arguments = as_map(list(what = what)), layout = NULL)
  }
  impossible <- c(
    "table$died == 'yes'", "with(table, died != 'no')", "table$died %in% c('y', 'yes')", "table$arm == 'A'", "'A' == table$arm",
    "table$arm == 1", "table$age == 'old'", "table$died == 2"
  )
  for (what in impossible) {
    expect_match(reply_to(what)$neverEqual[[1]], "which no row can have", label = what)
  }
  expect_null(reply_to("as.character(table$arm) == 'A'")$neverEqual)
  expect_null(reply_to("table$age == '50'")$neverEqual)
  expect_null(reply_to("sapply(table, function(x) is.na(x) | x == '')")$neverEqual)
  for (what in c("table$died == 1", "table$arm == 'a'", "table$arm %in% c('a', 'c')", "ifelse(table$died, 'yes', 'no') == 'yes'")) {
    expect_identical(reply_to(what), list(result = setNames(list(1L), "")), label = what)
  }
  expect_null(call_site("returns", what = "sum(table$arm == 'A')")$neverEqual)
})

test_that("code that does not load is a fault", {
  reply <- local_runner("library(nosuchpackage)")("load", table = NULL, path = NULL)
  expect_equal(reply$fault, "exception")
  expect_match(reply$detail, "nosuchpackage")
})
