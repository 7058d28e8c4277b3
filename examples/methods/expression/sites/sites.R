# Sums for one linear model of each gene. A site's folder has two files, whose first column is `id`:
#   expression.tsv  normalised log2 expression, with a row for each gene and a column for each sample
#   samples.tsv     numeric covariates, with a row for each sample

read_matrix <- function(folder, name) {
  as.matrix(read.delim(file.path(folder, name), row.names = "id", colClasses = c(id = "character"), check.names = FALSE))
}

read_site <- function(folder, genes, covariates) {
  samples <- na.omit(read_matrix(folder, "samples.tsv")[, covariates, drop = FALSE])
  expression <- read_matrix(folder, "expression.tsv")[genes, rownames(samples), drop = FALSE]
  list(x = cbind(intercept = 1, samples), y = t(expression))
}

cross_products <- summed(function(folder, genes, covariates) {
  site <- read_site(folder, genes, covariates)
  list(xx = crossprod(site$x), xy = crossprod(site$x, site$y))
})

residual_squares <- summed(function(folder, genes, covariates, beta) {
  site <- read_site(folder, genes, covariates)
  colSums((site$y - site$x %*% beta)^2)
})
