# Evaluates each line of a file on a table: Rscript expressions.R TABLE EXPRESSIONS
# It prints two lines for each: R's own values, and those under the manual's rule on undefined results. Categories are printed as indices.
arguments <- commandArgs(trailingOnly = TRUE)
rows <- read.csv(arguments[1], na.strings = "", colClasses = c(
  x = "numeric", `body mass` = "numeric", n = "numeric", flag = "logical", arm = "factor", other = "factor", grade = "factor",
  start = "Date", end = "Date"
), check.names = FALSE)

# Neither changes a value. R's ifelse drops the class of dates, and it refuses most arithmetic on a difference of dates.
plain <- new.env()
plain$ifelse <- function(test, yes, no) {
  test <- rep_len(test, nrow(rows))
  if (!inherits(yes, "Date")) return(base::ifelse(test, yes, no))
  as.Date(base::ifelse(test, yes, as.Date(no)), origin = "1970-01-01")
}
plain$`-` <- function(a, b) {
  value <- if (missing(b)) base::`-`(a) else base::`-`(a, b)
  if (inherits(value, "difftime")) as.numeric(value) else value
}

# An infinite result is missing, and so are NA^0 and 1^NA.
documented <- new.env(parent = plain)
finite <- function(f) function(...) { value <- f(...); replace(value, !is.finite(value), NA) }
for (name in c("log", "log2", "log10", "log1p", "exp", "sqrt", "/", "*")) documented[[name]] <- local({ f <- get(name); finite(f) })
documented$`^` <- finite(function(a, b) base::`^`(a, b) + 0 * a + 0 * b)

for (text in readLines(arguments[2])) {
  for (functions in list(plain, documented)) {
    value <- suppressWarnings(eval(str2lang(text), rows, functions))
    value <- rep_len(if (is.factor(value)) as.integer(value) - 1 else as.numeric(value), nrow(rows))
    cat(sub("Inf", "Infinity", sub("NA", "NaN", sprintf("%.17g", value))), "\n")
  }
}
