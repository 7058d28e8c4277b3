# Kaplan-Meier curves and the log-rank test.

# Rounding errors apart, as in 12 * (1 / 12), a time on the grid is that grid time.
snapped <- function(times, grid) {
  nearest <- grid[pmax(1, findInterval(times * (1 + 1e-12), grid))]
  ifelse(abs(times - nearest) <= 1e-12 * times, nearest, times)
}

curve_of <- function(own, time = own$time) {
  if (is.null(own$weights)) return(survfit(Surv(time, own$event) ~ 1, conf.type = "log-log"))
  survfit(Surv(time, own$event) ~ 1, weights = own$weights, id = seq_along(time), robust = TRUE, conf.type = "log-log")
}

# Kaplan-Meier's estimate at these times. Without any event its interval is the point 1, where R has none.
estimates_at <- function(time, own, times) {
  at <- summary(curve_of(own, time), times = times, extend = TRUE)
  list(survival = at$surv, error = at$std.err, low = ifelse(at$surv == 1, 1, at$lower), high = ifelse(at$surv == 1, 1, at$upper))
}

# The times if the censored rows inside each interval of the grid left before its events, or after them.
coarsened <- function(time, event, grid, are_censored_first) {
  edges <- c(grid, max(grid, time) + 1)
  before <- findInterval(time, edges)
  ifelse(time == edges[before] | (are_censored_first & event == 0), edges[before], edges[before + 1])
}

# The columns of estimates at grid times. On a coarse grid they lie between those of the two orders, as the true ones do.
estimates_on <- function(own, grid, times, result, shown) {
  if (isTRUE(result$exact)) return(setNames(estimates_at(own$time, own, times), c("survival", "std. error", "low", "high")))
  least <- estimates_at(coarsened(own$time, own$event, grid, TRUE), own, times)
  most <- estimates_at(coarsened(own$time, own$event, grid, FALSE), own, times)
  survival <- shown("survival")
  relative <- function(at) ifelse(at$survival > 0, at$error / at$survival, NA)
  spread <- ifelse(survival == 1, 0, qnorm(0.975) * shown("std. error") / (survival * -log(survival)))
  list(survival = between(least$survival, most$survival), "std. error" = between(survival * relative(most), survival * relative(least)),
       low = survival^exp(spread), high = survival^exp(-spread))
}

at_risk <- function(time, times) length(time) - findInterval(times, sort(time), left.open = TRUE)

medians_of <- function(own, grid, result, stated, shown) {
  true <- unlist(quantile(curve_of(own), 0.5), use.names = FALSE)
  # A curve that ends at exactly one half gives only a lower bound.
  if (isTRUE(result$exact) && abs(tail(shown("survival"), 1) - 0.5) > 1e-9) {
    true[true > max(grid) * (1 + 1e-12)] <- NA
    return(list(median = true[1], "median from" = true[1], "median to" = true[1], "median low" = true[2], "median high" = true[3]))
  }
  # The range holds the true median, and is no wider than the intervals in which the two orders pass one half.
  bound <- function(are_censored_first) estimates_at(coarsened(own$time, own$event, grid, are_censored_first), own, grid)$survival
  reached <- function(values) which(values <= 0.5 + 1e-9)[1]
  around <- function(index) between(grid[max(1, index - 1)], grid[index])
  from <- between(around(reached(bound(TRUE)))$low, min(true[1], max(grid), na.rm = TRUE))
  passed <- grid[which(bound(FALSE) < 0.5 - 1e-9)[1]]
  to <- between(if (is.na(passed)) NA else true[1], passed)
  is_narrow <- isTRUE(stated("median to") - stated("median from") <= 0.05 * stated("median to"))
  list(median = if (is_narrow) to else NA, "median from" = from, "median to" = to,
       "median low" = around(reached(shown("low"))), "median high" = around(reached(shown("high"))))
}

expect_curve <- function(question, cohort, result, group, own) {
  column_of <- function(table) function(column) result[[paste0(table, ":", column)]][result[[paste0(table, ":group")]] == group]
  grid <- column_of("survival")("time")
  own$time <- snapped(own$time, grid)
  last <- sort(tapply(own$time, persons_of(own), max), decreasing = TRUE)[[MIN_ROWS]]
  check(grid[1] == 0 && max(grid) <= last && max(grid) + result$step > last * (1 + 1e-12),
        "the curve of '", group, "' runs from ", grid[1], " to ", max(grid), ", and ", MIN_ROWS, " persons are at risk until ", last)
  interval <- findInterval(own$time, grid, left.open = TRUE) + 1
  exits <- function(event) tabulate(interval[own$event == event], length(grid))
  do.call(expect_rows, c(
    list("survival", cohort, group = group, time = grid, "at risk" = at_risk(own$time, grid), events = exits(1), censored = exits(0)),
    estimates_on(own, grid, grid, result, column_of("survival"))))
  do.call(expect_rows, c(
    list("groups", cohort, group = group, n = nrow(own), events = sum(own$event)),
    medians_of(own, grid, result, column_of("groups"), column_of("survival"))))

  times <- if (is.null(question$times)) column_of("times")("time") else question$times
  for (i in seq_along(times)) {
    at <- snapped(times[i], grid)
    columns <- c(list("at risk" = at_risk(own$time, at)), estimates_on(own, grid, at, result, function(name) column_of("times")(name)[i]))
    if (at > last) columns[] <- NA
    do.call(expect_rows, c(list("times", cohort, group = group, time = times[i]), columns))
  }
}

expect_survival <- function(question, result, merged) {
  cohort <- answered_cohort(question, result, merged)
  rows <- cohort$rows
  if (question$must_be_exact) expect("exact", TRUE)
  expect("step", if (is.null(question$step)) result$step else question$step)
  groups <- if (is.null(rows$by)) list(all = rows) else split(rows, rows$by)
  expect("events", sum(rows$event))
  # Curves have no reference category, so naming one need not change their order.
  if (is.character(question$variables$by$reference)) groups <- groups[order(match(names(groups), result$`groups:group`))]
  for (group in names(groups)) expect_curve(question, cohort, result, group, groups[[group]])
  if (!is.null(rows$by) && is.null(question$propensity)) {
    test <- survdiff(Surv(time, event) ~ by + strata(site), rows)
    df <- length(groups) - 1
    informs <- sapply(split(rows, rows$site), function(own) any(own$event == 1) & table(own$by) > 0 & table(own$by) < nrow(own))
    expect("informingSites/log-rank", min(rowSums(informs)))
    expect_rows("tests", cohort, statistic = between(test$chisq, scale = 1), df = df, p = pchisq(test$chisq, df, lower.tail = FALSE))
  }
}
