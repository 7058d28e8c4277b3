# Evaluates each line of a file on a table with a column `site`: Rscript notation.R TABLE TEXTS
# For each, it prints one JSON object: R's error, a formula's sorted coefficients, or the values with the levels that occur.
suppressMessages({
  library(survival)
  library(splines)
})
for (name in c("between", "case_when", "coalesce", "if_else", "na_if", "ntile")) assign(name, getExportedValue("dplyr", name))
for (name in c("fct_collapse", "fct_explicit_na", "fct_recode", "fct_relevel")) assign(name, getExportedValue("forcats", name))
for (name in c("year", "month")) assign(name, getExportedValue("lubridate", name))
for (name in c("str_detect", "str_starts", "str_sub")) assign(name, getExportedValue("stringr", name))
icuSetCollate(locale = "en_US")
options(contrasts = c("contr.treatment", "contr.treatment"))

arguments <- commandArgs(trailingOnly = TRUE)
rows <- read.csv(arguments[1], na.strings = "", colClasses = c(n = "numeric", code = "character", day = "Date", left = "Date"))
rows$arm <- factor(rows$arm, c("b", "a", "c"))
rows$stage <- ordered(rows$stage, c("early", "middle", "late"))

# DemoFl's Cox models compare within sites, and so does a regression with strata.
fit <- function(text) {
  if (grepl("scale", text)) {
    # DemoFl standardises over the rows that the model uses, as its manual says.
    rows <- rows[rownames(model.frame(as.formula(text), rows)), ]
  }
  is_cox <- startsWith(text, "Surv")
  has_strata <- grepl("strata", text)
  if (is_cox) {
    model <- coxph(as.formula(paste(text, "+ strata(site)")), rows, eps = 1e-11, toler.chol = 1e-13)
    return(coef(model))
  }
  if (!has_strata) {
    return(coef(lm(as.formula(text), rows)))
  }
  estimates <- coef(lm(as.formula(sub("strata", "factor(site):strata", text)), rows))
  estimates[!grepl("strata|Intercept", names(estimates))]
}

describe <- function(text) {
  call <- str2lang(text)
  if (is.call(call) && identical(call[[1]], quote(`~`))) {
    return(list(numbers = unname(sort(fit(text)))))
  }
  value <- eval(call, rows)
  if (!is.factor(value) && !is.character(value)) {
    return(list(numbers = as.numeric(value)))
  }
  # A blank that addNA has made a category is a level whose label is NA.
  value <- if (is.factor(value)) value else factor(value)
  labels <- replace(levels(value), is.na(levels(value)), "NA")
  list(labels = labels[as.integer(value)], levels = labels[sort(unique(as.integer(value)))])
}

for (text in readLines(arguments[2], encoding = "UTF-8")) {
  answer <- tryCatch(suppressWarnings(describe(text)), error = function(error) list(error = conditionMessage(error)))
  writeLines(jsonlite::toJSON(answer, digits = I(17), na = "null"), useBytes = TRUE)
}
