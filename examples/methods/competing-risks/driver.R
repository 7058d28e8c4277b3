# A Fine-Gray model at each site, with that site's covariates, and a random-effects meta-analysis of the treatment's effect.
#   Rscript driver.R [PROFILE]      rehearses on data/, or runs on the service of that profile
library(demofl)

cohorts <- list(
  north = list(covariates = c("treated", "age", "stage", "marker")),
  east = list(covariates = c("treated", "age", "stage")),
  south = list(covariates = c("treated", "age", "marker")),
  west = list(covariates = c("treated", "age"))
)

open_cohorts <- function(profile) {
  open_job <- function(...) {
    open_sites("sites", ..., schema = "schema.json", purpose = "The treatment's effect on relapse", max_calls = 1, max_numbers = 4)
  }
  if (length(profile) == 0) {
    return(open_job(setNames(sprintf("data/%s.csv", names(cohorts)), names(cohorts)), folder = "results/rehearsal"))
  }
  open_job(service = connect(profile = profile), sites = names(cohorts))
}

# The variance between sites, tau2, is the root of the restricted likelihood's score, or 0 if the score is negative there.
meta_analysis <- function(estimates, errors) {
  score <- function(tau2) {
    weights <- 1 / (errors^2 + tau2)
    sum(weights^2 * (estimates - weighted.mean(estimates, weights))^2) - sum(weights) + sum(weights^2) / sum(weights)
  }
  tau2 <- if (score(0) <= 0) 0 else uniroot(score, c(0, var(estimates)), extendInt = "downX", tol = 1e-14)$root
  weights <- 1 / (errors^2 + tau2)
  list(estimate = weighted.mean(estimates, weights), error = sqrt(1 / sum(weights)), tau2 = tau2)
}

draw_forest <- function(ratios, path) {
  png(path, 720, 320, res = 96)
  on.exit(dev.off())
  par(mar = c(4, 8, 3, 1))
  rows <- rev(seq_len(nrow(ratios)))
  colours <- ifelse(rows == 1, "firebrick", "black")
  plot(
    ratios$ratio, rows,
    log = "x", xlim = range(ratios$lower, ratios$upper, 1), pch = 15, col = colours, yaxt = "n", bty = "n",
    xlab = "subdistribution hazard ratio of relapse, 95 % CI", ylab = "", main = "The treatment's effect in each cohort"
  )
  segments(ratios$lower, rows, ratios$upper, col = colours)
  abline(v = 1, lty = 2)
  axis(2, rows, ratios$site, las = 1, tick = FALSE)
}

dir.create("results", showWarnings = FALSE)
sites <- open_cohorts(commandArgs(trailingOnly = TRUE))
fits <- call_sites(sites, "fine_gray", by_site = cohorts)
close(sites)

overall <- meta_analysis(fits$estimate, fits$error)
saveRDS(list(cohorts = cohorts, fits = fits, overall = overall), "results/fit.rds")
estimates <- c(fits$estimate, overall$estimate)
margins <- qnorm(0.975) * c(fits$error, overall$error)
ratios <- data.frame(
  site = c(as.character(fits$site), "random effects"),
  ratio = exp(estimates), lower = exp(estimates - margins), upper = exp(estimates + margins)
)
draw_forest(ratios, "results/forest.png")
print(ratios, digits = 3, row.names = FALSE)
