# Survival curves and forest plots in base graphics. Each returns the rows that it has drawn.

# nolint start: object_name_linter. The arguments have the style of those in the package survival.
plot.demofl_result <- function(x, question = NULL, conf.int = NULL, col = NULL, lty = 1, lwd = 1, legend = TRUE,
                               fun = NULL, names = getOption("demofl.names", "demofl"), at.risk = TRUE, which = NULL, ...) {
  # nolint end
  answer <- answer_of(x, question)
  kind <- intersect(curve_tables, base::names(answer$tables))
  plots <- c(if (length(kind) > 0) "curves", if (!is.null(answer$tables[["coefficients"]])) "forest")
  if (length(plots) == 0) {
    fail("plot() draws survival curves, cumulative incidence and a model's coefficients. This result has none; see its $tables.")
  }
  usual <- if (is_cox(answer) && is.null(fun)) "forest" else plots[1]
  has_curves <- (if (is.null(which)) usual else one_of(which, plots, "which")) == "curves"
  if (!is.null(fun) && !(identical(fun, "event") && has_curves)) {
    fail("fun is \"event\", which turns survival curves into the probability of the event. For other scales, plot the result's $tables.")
  }
  if ("xscale" %in% base::names(list(...))) {
    fail("plot() has no argument xscale. Divide the time in the formula, as in Surv(days / 365.25, died).")
  }
  style <- list(col = col, lty = lty, lwd = lwd)
  shown <- list(intervals = conf.int, legend = legend, at_risk = at.risk)
  drawn <- in_utf8(
    if (has_curves) plot_curves(answer, kind, fun, shown, style, list(...)) else plot_forest(answer, names, style, list(...))
  )
  invisible(drawn)
}

# The caller's arguments override the defaults.
open_plot <- function(defaults, arguments) {
  do.call(graphics::plot.default, utils::modifyList(c(list(x = NA, y = NA), defaults), arguments), quote = TRUE)
}

# The table of each kind of curve.
curve_tables <- c("survival", "incidence", "risk-curves")

# More bands than these would hide each other.
max_bands <- 4

curve_points <- function(answer, kind) {
  table <- answer$tables[[kind]]
  if (kind == "risk-curves") {
    starts <- data.frame(curve = unique(table$at), time = 0, estimate = 0, low = 0, high = 0)
    steps <- data.frame(curve = table$at, time = table$time, estimate = table$risk, low = table$low, high = table$high)
    points <- rbind(starts, steps[!is.na(steps$estimate), ])
    return(points[order(match(points$curve, starts$curve)), ])
  }
  curve <- table$group
  if (kind == "incidence") {
    curve <- if (all(table$group == "all")) table$cause else paste0(table$group, ": ", table$cause)
  }
  data.frame(curve, time = table$time, estimate = table[[kind]], low = table$low, high = table$high)
}

plot_curves <- function(answer, kind, fun, shown, style, arguments) {
  points <- curve_points(answer, kind)
  is_survival <- !identical(fun, "event") && kind != "incidence" && is.null(key_of(answer, "competing"))
  if (is_survival != (kind == "survival")) {
    points[c("estimate", "low", "high")] <- 1 - points[c("estimate", "high", "low")]
  }
  curves <- unique(points$curve)
  style$col <- if (is.null(style$col)) seq_along(curves) else style$col
  style <- lapply(style, rep_len, length(curves))
  label <- if (is_survival) "Survival" else "Cumulative incidence"
  arguments <- utils::modifyList(list(xlim = range(0, points$time), ylim = c(0, 1), xlab = "Time", ylab = label), arguments)
  has_numbers <- shown$at_risk && kind != "risk-curves" && !isTRUE(grepl("y", arguments$log))
  if (has_numbers) open_with_numbers(answer, kind, arguments) else open_plot(list(), arguments)
  for (i in seq_along(curves)) {
    own <- points[points$curve == curves[i], ]
    if (c(shown$intervals, length(curves) <= max_bands)[1]) {
      draw_band(own, style$col[i])
    }
    graphics::lines(own$time, own$estimate, type = "s", col = style$col[i], lty = style$lty[i], lwd = style$lwd[i])
  }
  if (shown$legend && length(curves) > 1) {
    corner <- if (is_survival) "topright" else "topleft"
    graphics::legend(corner, legend = curves, col = style$col, lty = style$lty, lwd = style$lwd, bty = "n")
  }
  points
}

draw_band <- function(points, colour) {
  points <- points[!is.na(points$low), ]
  times <- rep(points$time, each = 2)[-1]
  steps <- function(values) utils::head(rep(values, each = 2), -1)
  shade <- grDevices::adjustcolor(colour, alpha.f = 0.15)
  graphics::polygon(c(times, rev(times)), c(steps(points$low), rev(steps(points$high))), col = shade, border = NA)
}

# The numbers stand inside the plot, beneath its range, so the margins stay as they are and the user can add to it.
open_with_numbers <- function(answer, kind, arguments) {
  table <- answer$tables[[kind]]
  table <- table[!duplicated(table[c("group", "time")]), ]
  groups <- unique(table$group)
  range <- arguments$ylim
  heights <- range[1] - 0.06 * diff(range) * (1 + seq_along(groups))
  open_plot(utils::modifyList(arguments, list(ylim = c(min(heights), range[2]), yaxt = "n")), list())
  graphics::axis(2, Filter(function(tick) tick >= range[1], pretty(range)))
  graphics::text(graphics::par("usr")[1], range[1] - 0.06 * diff(range), "Number at risk", pos = 4, font = 2, cex = 0.8)
  graphics::axis(2, heights, groups, tick = FALSE, las = 1, cex.axis = 0.8, gap.axis = -1)
  for (i in seq_along(groups)) {
    numbers <- numbers_at_risk(table[table$group == groups[i], ], graphics::axTicks(1), isTRUE(answer$json[["exact"]]))
    if (nrow(numbers) > 0) {
      graphics::text(numbers$time, heights[i], numbers$count, cex = 0.8)
    }
  }
}

# An exact curve has its number at every time. Any other has it only at its steps, so the last one before a tick stands for it.
numbers_at_risk <- function(points, ticks, is_exact) {
  points <- points[!is.na(points$`at risk`), ]
  ticks <- ticks[ticks >= min(Inf, points$time) & ticks <= max(-Inf, points$time)]
  if (is_exact) {
    return(data.frame(time = ticks, count = points$`at risk`[findInterval(ticks, points$time, left.open = TRUE) + 1]))
  }
  steps <- unique(findInterval(ticks, points$time))
  data.frame(time = points$time[steps], count = points$`at risk`[steps])
}

plot_forest <- function(fit, names, style, arguments) {
  table <- coefficient_table(fit, names)
  table <- table[!table$term %in% c("Intercept", "(Intercept)"), ]
  if (nrow(table) == 0) {
    fail("This model has only an intercept, so its forest plot would be empty.")
  }
  ratio <- grep(" ratio$", colnames(table), value = TRUE)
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
