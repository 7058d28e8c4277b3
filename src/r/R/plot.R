# Survival curves and forest plots in base graphics. Each returns the rows that it has drawn.

# nolint start: object_name_linter. The argument has the name that it has in the package survival.
plot.demofl_result <- function(x, question = NULL, conf.int = NULL, col = NULL, lty = 1, lwd = 1, legend = TRUE,
                               fun = NULL, names = getOption("demofl.names", "demofl"), ...) {
  # nolint end
  answer <- answer_of(x, question)
  has_curves <- any(c("survival", "incidence") %in% names(answer$tables))
  if (!has_curves && is.null(answer$tables[["coefficients"]])) {
    fail("plot() draws survival curves, cumulative incidence and a model's coefficients. This result has none; see its $tables.")
  }
  if (!is.null(fun) && !(identical(fun, "event") && has_curves)) {
    fail("fun is \"event\", which turns survival curves into the probability of the event. For other scales, plot the result's $tables.")
  }
  if ("xscale" %in% base::names(list(...))) {
    fail("plot() has no argument xscale. Divide the time in the formula, as in Surv(days / 365.25, died).")
  }
  style <- list(col = col, lty = lty, lwd = lwd)
  drawn <- in_utf8(
    if (has_curves) plot_curves(answer, fun, conf.int, style, legend, list(...)) else plot_forest(answer, names, style, list(...))
  )
  invisible(drawn)
}

# The caller's arguments override the defaults.
open_plot <- function(defaults, arguments) {
  do.call(graphics::plot.default, utils::modifyList(c(list(x = NA, y = NA), defaults), arguments), quote = TRUE)
}

curve_points <- function(answer) {
  is_survival <- !is.null(answer$tables[["survival"]])
  kind <- if (is_survival) "survival" else "incidence"
  table <- answer$tables[[kind]]
  curve <- table$group
  if (!is_survival) {
    curve <- if (all(table$group == "all")) table$cause else paste0(table$group, ": ", table$cause)
  }
  data.frame(curve, time = table$time, estimate = table[[kind]], low = table$low, high = table$high)
}

plot_curves <- function(answer, fun, has_intervals, style, has_legend, arguments) {
  points <- curve_points(answer)
  is_survival <- !is.null(answer$tables[["survival"]])
  if (is_survival && identical(fun, "event")) {
    points[c("estimate", "low", "high")] <- 1 - points[c("estimate", "high", "low")]
    is_survival <- FALSE
  }
  curves <- unique(points$curve)
  # As in plot.survfit(), only a single curve shows its interval by default.
  has_intervals <- if (is.null(has_intervals)) length(curves) == 1 else has_intervals
  style$col <- if (is.null(style$col)) seq_along(curves) else style$col
  style <- lapply(style, rep_len, length(curves))
  label <- if (is_survival) "Survival" else "Cumulative incidence"
  open_plot(list(xlim = range(0, points$time), ylim = c(0, 1), xlab = "Time", ylab = label), arguments)
  for (i in seq_along(curves)) {
    own <- points[points$curve == curves[i], ]
    graphics::lines(own$time, own$estimate, type = "s", col = style$col[i], lty = style$lty[i], lwd = style$lwd[i])
    if (has_intervals) {
      graphics::matlines(own$time, own[c("low", "high")], type = "s", col = style$col[i], lty = 2)
    }
  }
  if (has_legend && length(curves) > 1) {
    corner <- if (is_survival) "bottomleft" else "topleft"
    graphics::legend(corner, legend = curves, col = style$col, lty = style$lty, lwd = style$lwd, bty = "n")
  }
  points
}

plot_forest <- function(fit, names, style, arguments) {
  table <- coefficient_table(fit, names)
  table <- table[!table$term %in% c("Intercept", "(Intercept)"), ]
  if (nrow(table) == 0) {
    fail("This model has only an intercept, so its forest plot would be empty.")
  }
  ratio <- intersect(c("odds ratio", "rate ratio", "hazard ratio"), colnames(table))
  is_ratio <- length(ratio) > 0
  scaled <- if (is_ratio) exp else identity
  lines <- data.frame(term = table$term, estimate = scaled(table$coefficient), low = scaled(table$low), high = scaled(table$high))
  no_effect <- scaled(0)
  heights <- rev(seq_len(nrow(lines)))

  margins <- graphics::par("mai")
  label_width <- max(graphics::strwidth(lines$term, "inches")) + 0.4
  margins[2] <- min(label_width, graphics::par("fin")[1] / 2)
  before <- graphics::par(mai = margins)
  on.exit(graphics::par(before))
  defaults <- list(
    xlim = range(no_effect, lines$low, lines$high, finite = TRUE), ylim = c(0.5, nrow(lines) + 0.5), log = if (is_ratio) "x" else "",
    xlab = paste(c(ratio, "coefficient")[1], "with 95 % confidence interval"), ylab = "", yaxt = "n"
  )
  open_plot(defaults, arguments)
  colour <- if (is.null(style$col)) graphics::par("fg") else style$col
  graphics::abline(v = no_effect, lty = 3)
  graphics::segments(lines$low, heights, lines$high, heights, col = colour, lty = style$lty, lwd = style$lwd)
  graphics::points(lines$estimate, heights, pch = 15, col = colour)
  graphics::axis(2, heights, lines$term, tick = FALSE, las = 1)
  lines
}
