bytes_of <- function(value) {
  path <- withr::local_tempfile()
  write_value_file(value, path)
  readBin(path, "raw", file.size(path))
}

value_of <- function(bytes) {
  file <- rawConnection(bytes)
  on.exit(close(file))
  read_value(file)
}

test_that("a matrix is written row by row, with 64-bit integers", {
  header <- c(4, 2, 2, 2, 3, 0, 0)
  cells <- c(1, 0, 2, 0, 3, 0, -4, -1, 5, 0, 6, 0)
  expect_identical(bytes_of(rbind(1:3, c(-4L, 5L, 6L))), int32_bytes(c(header, cells)))
})

test_that("values come back as they were", {
  values <- list(
    NULL, pi, -7L, TRUE, "\u00e9", c(a = 1), numeric(), c("NA", NA), list(), list(1, list(a = NULL, b = "x")), c(NA, NaN, Inf),
    array(1:24, 2:4, list(c("a", "b"), NULL, letters[1:4])), matrix(0, 0, 2), matrix(1, dimnames = list("r", "c")),
    data.frame(x = c(1, NA), f = factor(c(NA, "a"), c("b", "a")), d = .Date(c(1, NA)), t = .POSIXct(c(0.5, NA), "UTC"), s = c(NA, ""))
  )
  for (value in values) expect_identical(value_of(bytes_of(value)), value)
})

test_that("texts are written with their sizes in bytes, and are read up to the next value", {
  texts <- c(iconv("\u00e9", "UTF-8", "latin1"), NA, "", "ab")
  expect_identical(bytes_of(texts), c(int32_bytes(c(4, 4, 1, 4, 0, 2)), as.raw(c(0xc3, 0xa9)), int32_bytes(c(-1, 0, 2)), charToRaw("ab")))
  long <- c(strrep("\u65e5", c(0:300, 30000)), NA, "")
  values <- list(long, rev(long), character(), c("", ""), NA_character_, "last")
  expect_identical(value_of(bytes_of(values)), values)
  expect_error(value_of(utils::head(bytes_of(texts), -1)), "ends too early")
})

test_that("a missing integer or logical value is not a number, and a factor is text", {
  expect_identical(value_of(bytes_of(c(1L, NA))), c(1, NA))
  expect_identical(value_of(bytes_of(NA)), NA_real_)
  expect_identical(value_of(bytes_of(factor(c("b", "a")))), c("b", "a"))
})

test_that("a large integer arrives exactly or is refused", {
  integer_of <- function(low, high) value_of(int32_bytes(c(4, 2, 0, low, high)))
  expect_identical(integer_of(NA, 0), 2^31)
  expect_identical(integer_of(NA, -1), -2^31)
  expect_identical(integer_of(-1, 2^21 - 1), 2^53 - 1)
  expect_identical(integer_of(0, -2^21), -2^53)
  expect_error(integer_of(1, 2^21), "beyond 2\\^53")
  expect_error(integer_of(-1, -2^21 - 1), "beyond 2\\^53")
})

test_that("values without a form, and damaged files, are refused", {
  for (value in list(Sys.Date(), y ~ x, sum, 1i, list(a = 1, 2), data.frame(m = I(diag(2))))) {
    expect_error(bytes_of(value), class = "demofl_bad_value")
  }
  expect_error(value_of(utils::head(bytes_of(1:3), -1)), "ends too early")
  expect_error(value_of(int32_bytes(9)), "unknown code 9")
})
