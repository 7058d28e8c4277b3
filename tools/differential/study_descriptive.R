# Table 1 and summary statistics.

# The standardised difference of two groups' category counts (Yang and Dalton, SAS Global Forum 2012, paper 335).
category_smd <- function(a, b) {
  if (!sum(a) || !sum(b)) return(NA)
  if (!any(a & b)) return(Inf)
  shares <- lapply(list(a, b), function(counts) proportions(counts[a | b])[-1])
  if (!length(shares[[1]])) return(0)
  covariance <- Reduce(`+`, lapply(shares, function(p) diag(p, length(p)) - outer(p, p))) / 2
  sqrt(mahalanobis(shares[[1]], shares[[2]], covariance))
}

expect_comparison <- function(cohort, name, groups, smd, test) {
  smd <- mean(combn(groups, 2, function(pair) smd(pair[[1]], pair[[2]])))
  expect_rows("tests", cohort, variable = name, smd = between(smd, scale = 0.01), statistic = between(test$statistic, scale = 0.01),
              df = test$parameter[1], p = test$p.value)
  smd
}

unit_of <- function(text) {
  decimals <- nchar(sub("^[^.]*\\.?([0-9]*).*", "\\1", text))
  as.numeric(sub("^[-0-9.]+", "1", text)) / 10^decimals
}

# Each printed quartile is R's to its last digit, and has three significant digits unless it is exact.
check_printed_quartiles <- function(result, name, truth) {
  line <- which(result$`summary:variable` == "  median [Q1, Q3]")[match(name, unique(result$`numbers:variable`))]
  for (group in names(which(!is.na(truth$median)))) {
    path <- names(result)[startsWith(names(result), paste0("summary:", group, " (n = "))]
    if (length(path) != 1) next # The heading has the group's label.
    texts <- strsplit(result[[path]][line], " \\[|, |\\]")[[1]]
    true <- sapply(truth[c("median", "q1", "q3")], `[[`, group)
    error <- abs(as.numeric(texts) - true)
    check(error <= pmin(0.5001 * unit_of(texts), 0.005 * abs(true)), path, " prints ", toString(texts), ", and R has ", toString(true))
  }
}

expect_number <- function(cohort, result, name, x, by) {
  groups <- c(list(Overall = x), if (!is.null(by)) split(x, by))
  each <- function(f, ...) sapply(groups, function(values) f(values[!is.na(values)], ...))
  known <- cohort$rows[!is.na(x), , drop = FALSE]
  sizes <- sapply(c(list(known), if (!is.null(by)) split(known, known$by)), count_persons)
  is_shown <- ifelse(sizes >= 4 * MIN_ROWS, 1, NA)
  stated <- function(column) result[[paste0("numbers:", column)]][result$`numbers:variable` == name]
  truth <- sapply(c(q1 = 0.25, median = 0.5, q3 = 0.75), function(share) is_shown * each(quantile, share), simplify = FALSE)
  quartiles <- list()
  for (key in names(truth)) {
    # The range holds the quartile, and is narrower than its third significant digit. Integers have exact quartiles.
    width <- if (all(x %% 1 == 0, na.rm = TRUE)) 0 else pmin(stated("grid step"), abs(truth[[key]]) / 100)
    quartiles[[key]] <- between(truth[[key]], truth[[key]] + width)
    quartiles[[paste(key, "from")]] <- between(truth[[key]] - width, truth[[key]])
    quartiles[[paste(key, "to")]] <- quartiles[[key]]
  }
  moments <- list(n = each(length), missing = lengths(groups) - each(length), mean = between(each(mean), scale = each(sd)), sd = each(sd))
  do.call(expect_rows, c(list("numbers", cohort, variable = name, group = names(groups)), moments, quartiles,
                         list("grid step" = between(0 * is_shown, each(sd)))))
  check_printed_quartiles(result, name, truth)
  if (is.null(by)) return()
  by <- factor(by, levels(droplevels(known$by)))
  if (nlevels(by) < 2) return()
  groups <- groups[c("Overall", levels(by))]
  test <- if (nlevels(by) == 2) t.test(x ~ by) else oneway.test(x ~ by, var.equal = TRUE)
  expect_comparison(cohort, name, lapply(groups[-1], na.omit), function(a, b) abs(mean(a) - mean(b)) / sqrt((var(a) + var(b)) / 2), test)
}

expect_category <- function(cohort, result, name, x, by) {
  groups <- c(list(Overall = x), if (!is.null(by)) split(x, by))
  counts <- lapply(groups, function(values) c(table(values)))
  for (label in levels(x)) {
    n <- sapply(counts, `[[`, label)
    expect_rows("categories", cohort, variable = name, category = label, group = names(groups), n = n,
                percent = 100 * n / sapply(counts, sum), missing = lengths(groups) - sapply(counts, sum))
  }
  if (is.null(by)) return()
  if (nlevels(x) == 1) {
    return(expect_comparison(cohort, name, counts[-1], function(a, b) NA, list(statistic = 0, parameter = 0, p.value = NA)))
  }
  smd <- expect_comparison(cohort, name, counts[-1], category_smd, chisq.test(table(x, by), correct = FALSE))
  check(!is.infinite(smd) || any(grepl(name, result$warnings, fixed = TRUE)), "no warning says that the SMD of '", name, "' is infinite")
}

# Each number in the printed table is one of the compared numbers of its group, rounded to its printed digits.
check_summary <- function(result) {
  of_table <- function(table) Filter(is.numeric, result[startsWith(names(result), paste0(table, ":"))])
  of_group <- function(table, group) unlist(lapply(of_table(table), `[`, result[[paste0(table, ":group")]] == group))
  for (path in grep("^summary:(.* \\(n = \\d+\\)|SMD|p)$", names(result), value = TRUE)) {
    group <- sub("^summary:(.*) \\(n = .*", "\\1", path)
    known <- if (group == path) c(0.001, unlist(of_table("tests"))) else c(of_group("numbers", group), of_group("categories", group))
    for (text in unlist(regmatches(result[[path]], gregexpr("-?[0-9.]+([eE][-+]?[0-9]+)?", result[[path]])))) {
      is_known <- abs(known - as.numeric(text)) <= 0.5001 * unit_of(text)
      check(any(is_known, na.rm = TRUE), path, " prints ", text, ", which is none of its numbers")
    }
  }
}

expect_table_one <- function(question, result, merged) {
  cohort <- answered_cohort(question, result, merged, compared = question$required)
  rows <- cohort$rows
  groups <- if (is.null(rows$by)) rep(1, nrow(rows)) else rows$by
  for (key in setdiff(names(question$variables), question$required)) {
    variable <- question$variables[[key]]
    x <- rows[[key]]
    if (!variable$name %in% c(result$`numbers:variable`, result$`categories:variable`)) {
      sizes <- if (is.factor(x)) count_units(units_of(rows), x, groups)
               else mapply(varying, split(x, groups), split(rows$site, groups), split(units_of(rows), groups))
      check(any(sizes < MIN_ROWS) && any(grepl(variable$name, result$warnings, fixed = TRUE)), "'", variable$name, "' is left out")
      next
    }
    if (is.factor(x)) x <- merged_as(x, variable, merged[[variable$name]], groups, units_of(rows))
    (if (is.factor(x)) expect_category else expect_number)(cohort, result, variable$name, x, rows$by)
    if (!is.null(question$propensity)) expect_balance(cohort, variable$name, x, rows$by)
  }
  for (name in names(cohort$counts)) expect(paste0("summary:", name), rep(cohort$counts[[name]], length(result$`summary:variable`)))
  check_summary(result)
}

expect_statistics <- function(question, result, merged) {
  rows <- pooled[question$columns]
  numbers <- names(Filter(is.numeric, rows))
  # A count may have noise only beside a small one, and a small one must have it. The noise has the stated deviation.
  taken <- list()
  take <- function(path, size) {
    taken[[path]] <<- sum(taken[[path]], size)
    result[[path]][taken[[path]] - size + seq_len(size)]
  }
  # A noisy count is one of persons.
  counted <- function(path, flags, counts, is_protected = FALSE, heads = counts) {
    is_exact <- take(flags, length(counts))
    is_hidden <- is_small(heads) & is_protected
    check(if (any(is_hidden)) !is_exact[is_hidden] else is_exact, flags, " is ", toString(is_exact), " for the counts ", toString(counts))
    expect(path, ifelse(is_exact, counts, heads - 12 * result$noise), ifelse(is_exact, counts, heads + 12 * result$noise))
  }
  in_json <- function(path, ...) counted(paste0(path, "/count"), paste0(path, "/exact"), ...)
  expect("noise", 1, 5 * MIN_ROWS)
  expect("sites", length(unique(pooled$site)))
  in_json("rows", nrow(rows))
  if (anyDuplicated(persons)) expect("persons", count_persons(rows))
  expect("columns/name", names(rows))
  for (name in names(rows)) {
    x <- na.omit(rows[[name]])
    in_json("columns/values", length(x))
    in_json("columns/missing", nrow(rows) - length(x))
    if (is.factor(x)) {
      expect("columns/levels/label", levels(x))
      heads <- c(count_units(persons, addNA(rows[[name]])))
      in_json("columns/levels/rows", c(table(x)), TRUE, head(heads, -1))
      counted("categories:rows", "categories:exact", c(table(x), nrow(rows) - length(x)), c(rep(TRUE, nlevels(x)), FALSE), heads)
      next
    }
    expect_rows("numbers", NULL, column = name, values = length(x), missing = nrow(rows) - length(x),
                mean = between(mean(x), scale = sd(x)), sd = sd(x))
    expect("columns/mean", mean(x), scale = sd(x))
    expect("columns/deviation", sd(x))
    open_ends <- c(0, which(is.na(result$`columns/cells/to`)))
    ends <- take("columns/cells/to", diff(open_ends)[match(name, numbers)])
    edges <- c(-Inf, head(ends, -1), Inf)
    expect("columns/cells/from", head(edges, -1))
    expect("columns/cells/to", edges[-1])
    in_json("columns/cells/rows", tabulate(findInterval(x, edges), length(ends)))
    if (length(ends) == 1) next
    shares <- c(0.05, 0.25, 0.5, 0.75, 0.95)
    bin <- findInterval(quantile(x, shares, type = 1), edges)
    last <- edges[bin + 1] - (name %in% question$integers)
    expect("columns/quantiles/share", shares)
    expect("columns/quantiles/from", edges[bin])
    expect("columns/quantiles/to", last)
    expect("columns/quantiles/value", ifelse(is.finite(edges[bin]), edges[bin], last), ifelse(is.finite(last), last, edges[bin]))
  }
  cells <- c(t(table(rows[question$cross], useNA = "always")))
  heads <- c(t(do.call(count_units, c(list(persons), unname(lapply(rows[question$cross], addNA))))))
  in_json("crossed/rows", cells, TRUE, heads)
  counted("cross:rows", "cross:exact", cells, TRUE, heads)

  # A noisy count decides about a column that is close to 80 % complete.
  correlated <- result$`correlations/columns`
  known <- colSums(!is.na(rows[setdiff(numbers, question$dates)]))
  is_clear <- abs(known - 0.8 * nrow(rows)) > 12 * result$noise
  check((names(known) %in% correlated == (known > 0.8 * nrow(rows)))[is_clear], "the correlations are of ", toString(correlated))
  complete <- na.omit(rows[correlated])
  expect("correlations/rows", nrow(complete))
  expect("correlations/leftOut", 0)
  expect("correlations/values", c(cor(complete)), scale = 0.01)
  for (name in correlated) expect(paste0("correlations:", name), cor(complete)[, name], scale = 0.01)
}
