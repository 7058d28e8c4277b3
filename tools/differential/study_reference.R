# The reference of `scripts/differential studies`. It evaluates one call per line of its input, and states what a result must hold.
#
# A kind of question is a function of the question and of the result's values by path. It takes from the result only the choices that are
# the product's to make, such as a grid, and checks that they are allowed.
library(survival)
library(sandwich)
MIN_ROWS <- 10

load_rows <- function(path, categories, counts_persons) {
  pooled <<- read.csv(path, na.strings = "")
  persons <<- if (counts_persons) pooled$patient else seq_len(nrow(pooled))
  for (name in names(categories)) pooled[[name]] <<- factor(pooled[[name]], categories[[name]])
}

send <- function(subject, ...) {
  as_json <- function(x) {
    text <- if (is.character(x)) encodeString(x, quote = '"') else if (is.logical(x)) tolower(x) else sprintf("%.17g", as.numeric(x))
    text[is.na(x) | is.infinite(x)] <- "null"
    paste0("[", paste(text, collapse = ","), "]")
  }
  cat('["', subject, '",', paste(sapply(list(...), as_json), collapse = ","), "]\n", sep = "")
}

# The next values at a path lie between low and high. An undefined or infinite value must be null.
expect <- function(path, low, high = low, scale = 1e-290) {
  send(path, low, high, rep_len(ifelse(is.finite(scale), scale, 0), length(low)))
}

check <- function(holds, ...) if (!isTRUE(all(holds))) send("fault", paste0(...)[1])

between <- function(low, high = low, scale = 1e-290) list(low = low, high = high, scale = scale)

# The next rows of a table. Each column is a vector or a call of between(). A study's tables end with the counts of its cohort.
expect_rows <- function(table, cohort, ...) {
  columns <- c(list(...), cohort$counts)
  columns <- lapply(columns, function(column) if (is.list(column)) column else between(column))
  size <- max(sapply(columns, function(column) length(column$low)))
  for (name in names(columns)) {
    with(columns[[name]], expect(paste0(table, ":", name), rep_len(low, size), rep_len(high, size), scale))
  }
}

is_small <- function(counts) counts > 0 & counts < MIN_ROWS

persons_of <- function(rows) persons[as.integer(rownames(rows))]

count_persons <- function(rows) length(unique(persons_of(rows)))

# What minimum counts refer to: the patients of a question that has them, and otherwise the persons.
units_of <- function(rows) if (is.null(rows$patient)) persons_of(rows) else rows$patient

count_units <- function(units, ...) tapply(units, list(...), function(own) length(unique(own)), default = 0)

# The units that differ from their site's most frequent value.
varying <- function(x, site, units = seq_along(x)) {
  differs <- lapply(split(x, site), function(own) own != own[which.max(tabulate(match(own, own, incomparables = NA), length(own)))])
  length(unique(units[which(unsplit(differs, site))]))
}

conjuncts_of <- function(call) {
  operator <- if (is.call(call)) as.character(call[[1]]) else ""
  if (operator %in% c("&", "(")) unlist(lapply(as.list(call)[-1], conjuncts_of)) else list(call)
}

# The persons in the table, and after each condition of the filter. A row whose condition is missing stays.
stages_of <- function(question, rows) {
  if (is.null(question$where)) return(NULL)
  keep <- function(kept, condition) kept[!eval(condition, kept) %in% FALSE, ]
  sapply(Reduce(keep, conjuncts_of(str2lang(question$where)), rows, accumulate = TRUE), count_persons)
}

# The flow has R's counts. Its lines join steps only around a small one, and none is small unless it repeats the rows missing.
expect_flow <- function(cohort, result) {
  stages <- c(cohort$stages, count_persons(cohort$rows))
  ends <- cumsum(lengths(strsplit(result$`flow:step`, "; ", fixed = TRUE)))
  check(max(ends) == length(stages), "the flow has the steps ", toString(result$`flow:step`))
  steps <- -diff(stages)
  remaining <- stages[ends]
  if (sum(head(steps, -1)) < MIN_ROWS) remaining[1] <- NA
  removed <- -diff(remaining)
  expect_rows("flow", cohort, removed = c(NA, removed), remaining = remaining)
  is_known <- result$`flow:step`[-1] == "missing values" & (removed == 0 | !anyDuplicated(persons))
  check(is.na(removed) | removed >= MIN_ROWS | is_known, "the flow has a small step: ", toString(removed))
  for (line in which(diff(ends) > 1)) check(any(steps[ends[line]:(ends[line + 1] - 1)] < MIN_ROWS), "the flow joins large steps")
}

# The question's variables in the rows that pass its filter and are complete. Categories without rows vanish.
cohort_of <- function(question) {
  rows <- pooled
  value_of <- function(code) {
    x <- eval(str2lang(code), rows)
    if (is.logical(x)) factor(tolower(x), c("false", "true")) else if (is.factor(x)) x else ifelse(is.finite(x), unclass(x), NA)
  }
  for (name in names(question$derive)) rows[[name]] <- value_of(question$derive[[name]])
  passes <- if (is.null(question$where)) rep(TRUE, nrow(rows)) else eval(str2lang(question$where), rows)
  stages <- stages_of(question, rows)
  rows <- rows[passes | is.na(passes), ]
  eligible <- nrow(rows)
  values <- function() data.frame(lapply(question$variables, function(variable) value_of(variable$code)), site = rows$site,
                                  row.names = rownames(rows))
  frame <- values()
  required <- if ("required" %in% names(question)) question$required else names(frame)
  lost <- sapply(names(question$variables), function(key) {
    source <- question$variables[[key]]$source
    if (is.na(source)) 0 else sum(is.na(frame[[key]]) & !is.na(rows[[source]]))
  })
  rows <- rows[complete.cases(frame[c(required, "site")]) & !is.na(passes[passes | is.na(passes)]), ]
  counts <- list("rows used" = nrow(rows), "rows missing" = eligible - nrow(rows), sites = length(unique(pooled$site)))
  list(rows = droplevels(values()), counts = counts, lost = lost[lost > 0], variables = question$variables, stages = stages)
}

# Merges a variable's categories as the result says, and checks that this was needed, sufficient and sensible.
merged_as <- function(x, variable, merged, groups = rep(1, length(x)), units = seq_along(x)) {
  before <- count_units(units, x, groups)
  is_rare <- apply(is_small(before), 1, any)
  labels <- levels(x)
  last <- "other"
  for (label in names(merged)) {
    members <- which(levels(x) %in% merged[[label]])
    what <- paste0("'", variable$name, "' merges ", toString(merged[[label]]), " into '", label, "', but ")
    check(any(is_rare[members]), what, "none of them is rare")
    check(sum(apply(before[members, , drop = FALSE] >= MIN_ROWS, 1, all)) <= 1, what, "two of them are frequent")
    has_frequent <- any(before[members[tolower(levels(x)[members]) != "other"], ] >= MIN_ROWS)
    check(length(members) < nlevels(x), what, "that leaves one category")
    if (label == "other") {
      check(!has_frequent, what, "that renames a frequent one")
      check(!isTRUE(variable$is_ordered), what, "its categories are ordered")
    } else if (isFALSE(variable$is_ordered)) {
      check(has_frequent && label == paste(merged[[label]], collapse = " + "), what, "its categories have no order")
      last <- label
    } else {
      check(diff(members) == 1, what, "they are not neighbours")
    }
    labels[members] <- label
  }
  reference <- labels[match(variable$reference, levels(x))]
  x <- factor(labels[x], unique(c(setdiff(c(na.omit(reference), labels), last), intersect(labels, last))))
  check(!is_small(count_units(units, x, groups)), "'", variable$name, "' keeps a category with fewer than ", MIN_ROWS, " rows or patients")
  x
}

# The cohort of an answered question, with the categories of these variables merged.
answered_cohort <- function(question, result, merged, compared = names(question$variables)) {
  cohort <- cohort_of(question)
  for (key in intersect(setdiff(compared, "stratum"), names(Filter(is.factor, cohort$rows)))) {
    variable <- question$variables[[key]]
    cohort$rows[[key]] <- merged_as(cohort$rows[[key]], variable, merged[[variable$name]], units = units_of(cohort$rows))
  }
  cohort <- weighed(question, cohort)
  check_truncation(question, cohort, result)
  Map(expect, c("rows", "missing", "sites"), cohort$counts)
  if (!is.null(question$where)) expect_flow(cohort, result)
  expect("sitesWithRows", length(unique(cohort$rows$site)))
  if (anyDuplicated(persons_of(cohort$rows))) expect("persons", count_persons(cohort$rows))
  for (key in names(cohort$lost)) {
    is_told <- grepl(paste0("\\b", cohort$lost[[key]], " (row|value)"), gsub("(\\d),(\\d{3})", "\\1\\2", result$warnings))
    check(any(is_told), "no warning says that '", question$variables[[key]]$name, "' loses ", cohort$lost[[key]], " rows")
  }
  cohort
}

answer <- function(kind, question, result, merged) get(paste0("expect_", kind))(question, result, merged)

for (part in c("descriptive", "models", "site_effects", "survival", "refusals", "validation", "assumptions"))
  source(paste0(commandArgs(TRUE), "/study_", part, ".R"))
input <- file("stdin", "r")
while (length(line <- readLines(input, 1))) {
  tryCatch(suppressWarnings(eval(str2lang(line))), error = function(e) send("error", paste(conditionMessage(e), deparse(e$call)[1])))
  cat("\n")
  flush(stdout())
}
