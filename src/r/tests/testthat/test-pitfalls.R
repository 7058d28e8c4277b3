codes_of <- function(warn, ...) {
  diagnostics <- new_diagnostics()
  warn(..., diagnostics)
  vapply(diagnostics$found, `[[`, "", "code", USE.NAMES = FALSE)
}

test_that("a term is a warning exactly if its columns depend on the other rows", {
  terms <- c(
    "scale(age)", "scale(age, 60)", "scale(age, scale = FALSE)", "scale(age, 60, 10)", "scale(age, 60, FALSE)", "I(scale(log(age))^2)",
    "poly(age, 2)", "poly(age, 2, raw = TRUE)", "age:poly(age, 2)", "poly(scale(age), 2, raw = TRUE)", "log(age)",
    "splines::ns(age, 3)", "splines::ns(age, knots = 50)", "splines::ns(age, df = 3, Boundary.knots = c(0, 99))",
    "splines::ns(age, knots = 50, Boundary.knots = c(0, 99))", "splines::bs(age)", "splines::bs(age, 3, Boundary.knots = c(0, 99))",
    "splines::bs(age, 4, Boundary.knots = c(0, 99))", "cut(age, 3, labels = FALSE)", "cut(age, c(0, 50, 99))"
  )
  for (term in terms) {
    design <- function(ages) model.matrix(reformulate(term), data.frame(age = ages))
    own <- design(c(40, 45, 52, 60))
    is_unlike <- !isTRUE(all.equal(own[1:4, ], design(c(40, 45, 52, 60, 80, 95))[1:4, ]))
    expect_identical(codes_of(warn_of_own_bases, list(crossprod(own)), "f"), "basis-by-site"[is_unlike], label = term)
  }
  expect_length(codes_of(warn_of_own_bases, list(1, c(`rescale(a)` = 1, `my.cut(a, 2)` = 1, `scale(0 to 9)` = 1, `ns(` = 1)), "f"), 0)
})

test_that("logical arguments that would arrive as numbers are refused", {
  for (value in list(c(TRUE, NA), data.frame(keep = TRUE), list(list(c(NA, FALSE))))) {
    expect_error(named_arguments(list(rows = value)), "'rows' has logical values", class = "demofl_error")
  }
  expect_length(named_arguments(list(a = NA, b = c(TRUE, FALSE), c = list(TRUE), d = data.frame(x = NA, y = 1), e = NULL)), 5)
})
