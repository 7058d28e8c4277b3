test_that("logical arguments that would arrive as numbers are refused", {
  for (value in list(c(TRUE, NA), data.frame(keep = TRUE), list(list(c(NA, FALSE))))) {
    expect_error(named_arguments(list(rows = value)), "'rows' has logical values", class = "demofl_error")
  }
  expect_length(named_arguments(list(a = NA, b = c(TRUE, FALSE), c = list(TRUE), d = data.frame(x = NA, y = 1), e = NULL)), 5)
})
