# ComBat (Johnson, Li and Rabinovic 2007) with parametric priors, as in sva::ComBat. Each site is one batch.
regions <- c("frontal", "parietal", "temporal", "occipital", "cingulate", "insula")

covariates_of <- function(table) {
  cbind(age = table$age, male = table$sex == "male", patient = table$group == "patient")
}

# The cross-products around each site's own means give the least-squares fit with one intercept for each site.
moments <- summed(function(table) {
  columns <- na.omit(cbind(covariates_of(table), as.matrix(table[regions])))
  list(n = nrow(columns), sums = colSums(columns), products = crossprod(scale(columns, scale = FALSE)))
}, by_site = "products")

# The empirical Bayes estimates of this site's shift and variance in each region. They do not leave the site.
site_effects <- function(standardised) {
  n <- nrow(standardised)
  means <- colMeans(standardised)
  variances <- apply(standardised, 2, var)
  shape <- 2 + mean(variances)^2 / var(variances)
  scale <- mean(variances) * (shape - 1)
  old <- list(shift = means, variance = variances)
  repeat {
    shift <- (var(means) * n * means + old$variance * mean(means)) / (var(means) * n + old$variance)
    variance <- (colSums(sweep(standardised, 2, shift)^2) / 2 + scale) / (n / 2 + shape - 1)
    change <- max(abs(shift - old$shift) / old$shift, abs(variance - old$variance) / old$variance)
    old <- list(shift = shift, variance = variance)
    if (change <= 1e-4) return(old)
  }
}

harmonise <- kept_at_site(function(table, coefficients, sigma) {
  expected <- cbind(1, covariates_of(table)) %*% coefficients
  standardised <- sweep(as.matrix(table[regions]) - expected, 2, sigma, "/")
  standardised[!complete.cases(standardised), ] <- NA
  effects <- site_effects(na.omit(standardised))
  adjusted <- sweep(sweep(standardised, 2, effects$shift), 2, sigma / sqrt(effects$variance), "*")
  setNames(as.data.frame(expected + adjusted), paste0(regions, "_combat"))
})
