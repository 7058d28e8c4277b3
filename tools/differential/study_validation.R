# The covariance matrix and predictions of a fitted formula, and the task validate.

# `scale` is that of the coefficients' tolerance, in the result's order.
expect_fitted <- function(cohort, result, design, model, shown, scale) {
  covariance <- (model$back %*% model$covariance %*% t(model$back))[shown, shown, drop = FALSE]
  terms <- colnames(design$x)[shown]
  expect("covariance:term", terms)
  for (j in seq_along(terms)) expect(paste0("covariance:", terms[j]), covariance[, j], scale = 2 * scale * model$errors[shown[j]])
  if (is.null(result$`predictions:position`)) return()

  # Rows outside the cohort have no counterpart here.
  rows <- match(result$`predictions:position`, rownames(cohort$rows))
  kept <- !is.na(model$coefficients)
  x <- design$x[rows, kept, drop = FALSE]
  loadings <- x %*% model$back[kept, , drop = FALSE]
  error <- sqrt(rowSums((loadings %*% model$covariance) * loadings))
  slack <- max(scale / model$errors[shown], na.rm = TRUE)
  state <- function(column, values, scale) {
    path <- paste0("predictions:", column)
    expect(path, ifelse(is.na(rows), result[[path]], values), scale = scale)
  }
  state("position", result$`predictions:position`, 0)
  state("linear predictor", c(loadings %*% model$estimates) + model$offset[rows], slack * error)
  # The quadratic form of a year and its square cancels, and each of its terms has a rounding error.
  state("std. error", error, slack * error + 1e-9 * c(abs(x) %*% model$errors[kept])^2 / error)
}

outcome_of <- function(rows) if (is.null(rows$event)) rows$y else rows$event

# Each site deals its patients in the file's order, or else its rows in the order of their outcomes.
folds_of <- function(question, rows) {
  first <- match(units_of(rows), units_of(rows))
  is_by_row <- is.null(rows$patient) && !anyDuplicated(first)
  turn <- if (is_by_row) order(order(outcome_of(rows), if (is.null(rows$time)) rows$y else rows$time)) else first
  (ave(turn, rows$site, FUN = function(own) match(own, sort(unique(own)))) - 1) %% question$folds
}

fold_fits <- function(question, cohort) {
  x <- design_of(question, cohort)$x
  fold <- folds_of(question, cohort$rows)
  lapply(split(seq_along(fold), fold), function(own) fit_columns(x[-own, , drop = FALSE], cohort$rows[-own, ], question))
}

held_out_scores <- function(question, cohort) {
  x <- design_of(question, cohort)$x
  if (has_baseline(question)) x <- scale(x, scale = FALSE)
  slopes <- do.call(rbind, lapply(fold_fits(question, cohort), `[[`, "coefficients"))[folds_of(question, cohort$rows) + 1, , drop = FALSE]
  rowSums(x * slopes) + if (is.null(cohort$rows$offset)) 0 else cohort$rows$offset
}

expect_measure <- function(cohort, name, value, error = NA, scale = abs(error)) {
  expect_rows("measures", cohort, measure = name, estimate = between(value, scale = scale), "std. error" = error,
              low = between(value - qnorm(0.975) * error, scale = scale), high = between(value + qnorm(0.975) * error, scale = scale))
}

# The interval of the first measure, which is a probability, follows from the result's own estimate and error.
expect_share <- function(cohort, result, name, value, error) {
  share <- result$`measures:estimate`[1]
  margin <- qnorm(0.975) * result$`measures:std. error`[1] / (share * (1 - share))
  expect_rows("measures", cohort, measure = name, estimate = value, "std. error" = error,
              low = plogis(qlogis(share) - margin), high = plogis(qlogis(share) + margin))
}

expect_last <- function(cohort, name, fit) expect_measure(cohort, name, tail(coef(fit), 1), sqrt(tail(diag(vcov(fit)), 1)))

# Bins of ten to thirty rows hide the order within them. That moves the area by about 2.3 sqrt(n) pairs, and a little towards one half.
expect_auc <- function(cohort, result, y, s) {
  placements <- list((rank(s)[y == 1] - rank(s[y == 1])) / sum(y == 0), (rank(s)[y == 0] - rank(s[y == 0])) / sum(y == 1))
  margin <- 0.002 + 10 * sqrt(length(y)) / prod(lengths(placements))
  error <- sqrt(sum(sapply(placements, function(own) var(own) / length(own))))
  expect_share(cohort, result, "AUC", between(mean(placements[[1]]) - margin, mean(placements[[1]]) + margin),
               between(0.85 * error, 1.15 * error))
}

expect_groups <- function(question, cohort, result, s, predicted) {
  y <- outcome_of(cohort$rows)
  n <- result$`calibration:n`
  group <- rep(seq_along(n), n)[order(order(s))]
  check(sum(n) == length(s) && all(n >= MIN_ROWS), "the groups have ", toString(n), " rows")
  expect_rows("calibration", cohort, group = seq_along(n), n = n, observed = between(tapply(y, group, mean), scale = sd(y)))
  expect(paste0("calibration:", if (question$is_calibrated) "predicted" else "mean score"),
         tapply(predicted, group, mean), scale = sd(predicted))
  if (isTRUE(question$family %in% c("gaussian", "poisson"))) return(expect("events", NA))

  events <- c(tapply(y, group, sum))
  check(!is_small(count_units(persons_of(cohort$rows), group, y)), "a group has few persons with or without the event")
  Map(expect, c("events", "calibration:events"), list(sum(y), events))
  if (is.null(question$family)) return()
  rate <- function(counts) c(0, cumsum(rev(counts))) / sum(counts)
  expect_rows("roc", cohort, "from group" = c(NA, rev(seq_along(n))), "false positive rate" = rate(n - events),
              "true positive rate" = rate(events))
}

expect_validate <- function(question, result, merged) {
  cohort <- answered_cohort(question, result, merged)
  rows <- cohort$rows
  # Rounding keeps the scores of equal rows tied.
  s <- signif(if (is.null(question$folds)) rows$score else held_out_scores(question, cohort), 13)
  y <- outcome_of(rows)
  expect("family", if (is.null(question$family)) "cox" else question$family)
  if (!is.null(question$folds)) expect_informing_sites(question, cohort, result, design_of(question, cohort))
  expect("bins", 1, min(500, nrow(rows) / MIN_ROWS))
  predicted <- s
  if (is.null(question$family)) {
    ranks <- concordance(survival_of(rows) ~ s + strata(rows$site), reverse = TRUE, timefix = FALSE)
    expect("informingSites/C-index", length(unique(rows$site[rows$event == 1])))
    expect_share(cohort, result, "C-index", coef(ranks), sqrt(c(vcov(ranks))))
    if (question$is_calibrated) {
      expect_last(cohort, "calibration slope", coxph(survival_of(rows) ~ s + strata(rows$site), eps = 1e-11))
      predicted <- y - residuals(coxph(survival_of(rows) ~ s + strata(rows$site), init = 1, iter.max = 0))
    }
    return(expect_groups(question, cohort, result, s, predicted))
  }
  if (question$family == "binomial") expect_auc(cohort, result, y, s)
  if (question$is_calibrated) {
    predicted <- get(question$family)()$linkinv(s)
    refit <- function(formula) glm(formula, question$family, start = coef(glm(formula, question$family, epsilon = 1e-12)))
    e <- y - predicted
    errors <- if (question$family == "binomial") list("Brier score" = mean(e^2)) else list(RMSE = sqrt(mean(e^2)), MAE = mean(abs(e)))
    Map(expect_measure, list(cohort), names(errors), errors)
    if (question$family != "binomial") {
      expect_measure(cohort, "mean error", mean(e), scale = sd(y))
      expect_measure(cohort, "R-squared", 1 - sum(e^2) / sum((y - mean(y))^2), scale = 1)
    }
    expect_last(cohort, "calibration slope", refit(y ~ I(s - mean(s))))
    if (question$family == "binomial") expect_last(cohort, "calibration intercept", refit(y ~ offset(s)))
    if (question$family != "gaussian") expect_measure(cohort, "observed / expected", mean(y) / mean(predicted))
  }
  expect_groups(question, cohort, result, s, predicted)
}

# A refusal does not say how categories were merged, so these reasons are checked on the categories as drawn.
REASONS[["thin fold"]] <- function(question, cohort, name) {
  any(sapply(split(cohort$rows, folds_of(question, cohort$rows)), function(rows) {
    own <- replace(cohort, "rows", list(rows))
    y <- outcome_of(rows)
    has_events <- !isTRUE(question$family %in% c("gaussian", "poisson"))
    counted <- if (is.null(question$family)) 1 else 0:1  # a Cox model needs no censored rows
    is_rare <- if (has_events) any(count_units(units_of(rows), factor(y, counted)) < MIN_ROWS)
               else varying(y, rows$site, units_of(rows)) < MIN_ROWS
    is_rare || REASONS[["small cell"]](question, own, name)
  }))
}
REASONS$separation <- local({
  whole <- REASONS$separation
  function(question, cohort, name) {
    whole(question, cohort, name) || (!is.null(question$folds) && !all(sapply(fold_fits(question, cohort), `[[`, "converged")))
  }
})
