# Differential expression with the moderated t statistic of Smyth (2004), from two secure sums.
#   Rscript driver.R [PROFILE]      rehearses on data/, or runs on the service of that profile
library(demofl)

laboratories <- c("north", "east", "south")
covariates <- c("fusion", "male", "age")
genes <- readLines("data/genes.txt")

open_laboratories <- function(profile) {
  terms <- 1 + length(covariates)
  numbers <- terms^2 + (terms + 1) * length(genes)
  open_job <- function(...) {
    open_sites("sites", ..., sample = "data/sample", purpose = "Genes that differ with BCR/ABL", max_calls = 2, max_numbers = numbers)
  }
  if (length(profile) == 0) {
    return(open_job(setNames(file.path("data", laboratories), laboratories), folder = "results/rehearsal"))
  }
  open_job(service = connect(profile = profile), sites = laboratories)
}

# Fits a scaled F distribution to the genes' variances, by the mean and the variance of their logarithms.
variance_prior <- function(variances, df) {
  centred <- log(pmax(variances, 1e-5 * median(variances))) - digamma(df / 2) + log(df / 2)
  excess <- var(centred) - trigamma(df / 2)
  if (excess <= 0) {
    return(list(df = Inf, variance = mean(variances)))
  }
  half_df <- exp(uniroot(function(x) trigamma(exp(x)) - excess, c(-20, 40), tol = 1e-13)$root)
  list(df = 2 * half_df, variance = exp(mean(centred) + digamma(half_df) - log(half_df)))
}

moderated_test <- function(estimates, unscaled_variance, variances, df) {
  prior <- variance_prior(variances, df)
  own_share <- df / (df + prior$df)
  moderated <- own_share * variances + (1 - own_share) * prior$variance
  t <- estimates / sqrt(unscaled_variance * moderated)
  p <- 2 * pt(-abs(t), min(df + prior$df, df * length(variances)))
  data.frame(gene = names(estimates), log_fold_change = estimates, t, p, adjusted_p = p.adjust(p, "BH"), row.names = NULL)
}

draw_volcano <- function(tests, path) {
  png(path, 720, 440, res = 96)
  on.exit(dev.off())
  par(mar = c(4, 4, 2, 1))
  plot(
    tests$log_fold_change, -log10(tests$p),
    pch = 20, cex = 0.6, col = ifelse(tests$adjusted_p < 0.05, "firebrick", "grey60"), bty = "l", las = 1,
    xlab = "log2 fold change with BCR/ABL", ylab = "-log10 p", main = "Genes with a false discovery rate below 5 % are red"
  )
  top <- head(tests[order(tests$p), ], 3)
  text(top$log_fold_change, -log10(top$p), top$gene, pos = 2, cex = 0.7)
}

dir.create("results", showWarnings = FALSE)
sites <- open_laboratories(commandArgs(trailingOnly = TRUE))
total <- sites$cross_products(genes = genes, covariates = covariates)
beta <- solve(total$xx, total$xy)
squares <- sites$residual_squares(genes = genes, covariates = covariates, beta = beta)
close(sites)

df <- total$xx["intercept", "intercept"] - nrow(beta)
tested <- covariates[1]
tests <- moderated_test(beta[tested, ], solve(total$xx)[tested, tested], squares / df, df)
write.csv(tests, "results/genes.csv", row.names = FALSE)
draw_volcano(tests, "results/volcano.png")
print(head(tests[order(tests$p), ], 5), digits = 3, row.names = FALSE)
