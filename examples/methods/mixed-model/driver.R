# A linear mixed model with a random intercept and slope for each site, fitted by restricted maximum likelihood (REML).
#   Rscript driver.R [PROFILE]      rehearses on data/, or runs on the service of that profile
library(demofl)

hospitals <- c("north", "east", "south", "west", "coast", "hills")
outcome <- "days"
fixed <- c("age", "severity", "admission")
random <- "severity"

open_hospitals <- function(profile) {
  open_job <- function(...) {
    open_sites("sites", ..., schema = "schema.json", purpose = "Length of stay by severity", max_calls = 50, max_numbers = 7000)
  }
  if (length(profile) == 0) {
    return(open_job(setNames(sprintf("data/%s.csv", hospitals), hospitals), folder = "results/rehearsal"))
  }
  open_job(service = connect(profile = profile), sites = hospitals)
}

# The optimiser's parameters are the lower triangle of the Cholesky factor of the random effects' covariance, divided by sigma.
identity_root <- diag(1 + length(random))
is_free <- lower.tri(identity_root, diag = TRUE)

# The fit at these parameters, with the fixed effects and sigma profiled out. It takes one call.
profile_fit <- function(sites, theta) {
  root <- replace(identity_root, is_free, theta)
  total <- sites$likelihood_terms(outcome = outcome, fixed = fixed, random = random, root = root)
  x <- seq_len(nrow(total$awa) - 1)
  unscaled <- solve(total$awa[x, x])
  beta <- drop(unscaled %*% total$awa[x, "outcome"])
  residual <- c(-beta, 1)
  df <- total$rows - length(x)
  variance <- drop(residual %*% total$awa %*% residual) / df

  weights <- outer(residual, residual) / variance
  weights[x, x] <- weights[x, x] + unscaled
  by_covariance <- total$zwz - apply(total$zwa_products, c(1, 3), function(products) sum(products * weights))
  list(
    theta = theta, beta = beta, errors = sqrt(variance * diag(unscaled)), sigma = sqrt(variance), covariance = variance * tcrossprod(root),
    criterion = total$log_determinant - c(determinant(unscaled)$modulus) + df * (1 + log(2 * pi * variance)),
    gradient = (2 * by_covariance %*% root)[is_free]
  )
}

fit_mixed_model <- function(sites) {
  last <- NULL
  # The optimiser asks for the criterion and its gradient separately, and one call answers both.
  at <- function(theta) {
    if (!identical(theta, last$theta)) {
      last <<- profile_fit(sites, theta)
    }
    last
  }
  gradient <- function(theta) at(theta)$gradient
  best <- nlminb(identity_root[is_free], function(theta) at(theta)$criterion, gradient)
  if (best$convergence != 0) {
    stop("The fit did not converge: ", best$message)
  }
  # Near its minimum, the criterion changes by less than its rounding error. A Newton step needs only gradients, which stay accurate.
  hessian <- optimHess(best$par, function(theta) at(theta)$criterion, gradient)
  at(best$par - solve(hessian, gradient(best$par)))
}

draw_slopes <- function(fit, path) {
  slope <- fit$beta[[random[1]]]
  spread <- sqrt(fit$covariance[2, 2])
  margin <- 1.96 * fit$errors[[random[1]]]
  png(path, 720, 360, res = 96)
  on.exit(dev.off())
  par(mar = c(4, 4, 2, 1))
  slopes <- slope + spread * seq(-3.5, 3.5, 0.02)
  plot(
    slopes, dnorm(slopes, slope, spread),
    type = "l", lwd = 2, bty = "l", las = 1,
    xlab = "a hospital's extra days for each point of severity", ylab = "fitted density", main = "The slope varies between hospitals"
  )
  arrows(slope - margin, 0.1 / spread, slope + margin, angle = 90, code = 3, length = 0.05, col = "firebrick", lwd = 2)
  text(slope, 0.1 / spread, "mean slope, 95 % CI", pos = 3, col = "firebrick")
}

dir.create("results", showWarnings = FALSE)
sites <- open_hospitals(commandArgs(trailingOnly = TRUE))
fit <- fit_mixed_model(sites)
close(sites)

saveRDS(fit, "results/fit.rds")
draw_slopes(fit, "results/slopes.png")
print(cbind(estimate = fit$beta, error = fit$errors), digits = 3)
cat("Standard deviations:\n")
print(setNames(c(sqrt(diag(fit$covariance)), fit$sigma), c("intercept", random, "residual")), digits = 3)
