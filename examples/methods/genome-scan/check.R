# Compares the driver's results with PLINK 2 and with R's glm, on the pooled files.
suppressPackageStartupMessages(library(snpStats))

# The difference is absolute for numbers below 1, and relative for larger ones.
compare <- function(quantity, ours, theirs, reference, seconds, limit = 1e-6) {
  stopifnot(length(ours) == length(theirs), length(ours) > 0)
  data.frame(quantity, reference, seconds, difference = max(abs(ours - theirs) / pmax(1, abs(theirs))), limit)
}

ours <- read.csv("results/variants.csv")

# --glm counts the minor allele, unless omit-ref makes it count the first allele of the .bim file.
options <- "--bfile data/pooled/data --covar data/pooled/data.cov --glm no-firth hide-covar omit-ref --memory 1000 --out results/plink"
plink_seconds <- system.time(stopifnot(system2("plink2", options, stdout = FALSE) == 0))[["elapsed"]]
plink <- read.delim("results/plink.PHENO1.glm.logistic", row.names = "ID", check.names = FALSE)[ours$id, ]
stopifnot(identical(plink$A1, ours$effect), identical(is.na(plink$OR), is.na(ours$p)))
fitted <- which(!is.na(ours$p))

# glm is slow, so it fits the 20 strongest variants and 480 others.
chosen <- ours[union(order(ours$p)[1:20], fitted[seq(1, length(fitted), length.out = 480)]), ]
glm_seconds <- system.time({
  pooled <- read.plink("data/pooled/data", select.snps = chosen$id)
  copies <- 2 - as(pooled$genotypes, "numeric")
  asian <- read.table("data/pooled/data.cov", header = TRUE, row.names = "IID")[pooled$fam$member, "asian"]
  fits <- sapply(chosen$id, function(id) {
    fit <- glm(pooled$fam$affected == 2 ~ asian + copies[, id], binomial, control = list(epsilon = 1e-14))
    coef(summary(fit))[3, ]
  })
})[["elapsed"]]

# PLINK 2 computes in single precision.
checks <- rbind(
  compare("persons", ours$persons, plink$OBS_CT, "plink2", plink_seconds, 0),
  compare("log odds ratio", ours$log_odds_ratio[fitted], log(plink$OR[fitted]), "plink2", plink_seconds, 1e-4),
  compare("standard error", ours$error[fitted], plink[fitted, "LOG(OR)_SE"], "plink2", plink_seconds, 1e-4),
  compare("log odds ratio", chosen$log_odds_ratio, fits[1, ], "glm (500 variants)", glm_seconds),
  compare("standard error", chosen$error, fits[2, ], "glm (500 variants)", glm_seconds),
  compare("log p", log(chosen$p), log(fits[4, ]), "glm (500 variants)", glm_seconds)
)
checks$passed <- !is.na(checks$difference) & checks$difference <= checks$limit
write.csv(checks, "results/check.csv", row.names = FALSE)
print(checks, digits = 2, row.names = FALSE)
quit(status = if (all(checks$passed)) 0 else 1)
