# Fine and Gray's (1999) model of the subdistribution hazard of relapse. Only the first covariate's estimate and error leave the site.

fine_gray <- released(max_rows = 1, function(table, covariates) {
  stopifnot("The events must be censored, relapse and death." = setequal(levels(table$event), c("censored", "relapse", "death")))
  table <- na.omit(table[c("months", "event", covariates)])
  x <- scale(model.matrix(~., table[covariates])[, -1, drop = FALSE], scale = FALSE)
  time <- table$months
  relapsed <- which(table$event == "relapse")
  censored <- which(table$event == "censored")

  # Rows are persons and columns are relapses. The dead stay at risk, weighted by the Kaplan-Meier chance of remaining uncensored.
  ends <- sort(unique(time[censored]))
  followed <- outer(time, ends, ">=")
  is_censored <- outer(time, ends, "==") & table$event == "censored"
  censoring <- colSums(is_censored) / colSums(followed)
  uncensored <- c(1, cumprod(1 - censoring))[1 + findInterval(time, ends, left.open = TRUE)]
  at_risk <- ifelse(outer(time, time[relapsed], ">="), 1, outer((table$event == "death") / uncensored, uncensored[relapsed]))

  beta <- numeric(ncol(x))
  for (iteration in 1:30) {
    share <- proportions(at_risk * exp(drop(x %*% beta)), 2)
    means <- crossprod(share, x)
    inverse <- solve(crossprod(x, rowSums(share) * x) - crossprod(means))
    step <- drop(inverse %*% colSums(x[relapsed, , drop = FALSE] - means))
    beta <- beta + step
    if (max(abs(step)) < 1e-10) break
  }
  stopifnot("The fit does not converge." = max(abs(step)) < 1e-10)

  # Each person's influence on the estimate: through the score, and through the estimated weights.
  centred <- outer(drop(x %*% inverse[, 1]), drop(means %*% inverse[, 1]), "-")
  influence <- -rowSums(centred * share)
  influence[relapsed] <- influence[relapsed] + centred[cbind(relapsed, seq_along(relapsed))]
  q <- rowSums(crossprod(!followed, centred * share) * outer(ends, time[relapsed], "<="))
  influence <- influence + (is_censored - sweep(followed, 2, censoring, "*")) %*% (q / colSums(followed))
  list(persons = nrow(x), relapses = length(relapsed), estimate = beta[[1]], error = sqrt(sum(influence^2)))
})
