# Compares the driver's results with limma on the pooled files.
library(limma)

# The difference is absolute for numbers below 1, and relative for larger ones.
compare <- function(quantity, ours, theirs, reference, seconds, limit = 1e-6) {
  stopifnot(length(ours) == length(theirs), length(ours) > 0)
  data.frame(quantity, reference, seconds, difference = max(abs(ours - theirs) / pmax(1, abs(theirs))), limit)
}

read <- function(site, name) {
  as.matrix(read.delim(file.path("data", site, name), row.names = "id", colClasses = c(id = "character"), check.names = FALSE))
}

ours <- read.csv("results/genes.csv")
seconds <- system.time({
  laboratories <- c("north", "east", "south")
  samples <- do.call(rbind, lapply(laboratories, read, "samples.tsv"))
  expression <- do.call(cbind, lapply(laboratories, function(site) read(site, "expression.tsv")[readLines("data/genes.txt"), ]))
  design <- model.matrix(~ fusion + male + age, as.data.frame(samples))
  fit <- eBayes(lmFit(expression[, rownames(design)], design))
  theirs <- topTable(fit, "fusion", number = Inf, sort.by = "none")[ours$gene, ]
})[["elapsed"]]

checks <- rbind(
  compare("log fold change", ours$log_fold_change, theirs$logFC, "limma", seconds),
  compare("moderated t", ours$t, theirs$t, "limma", seconds),
  compare("log p", log(ours$p), log(theirs$P.Value), "limma", seconds),
  compare("log adjusted p", log(ours$adjusted_p), log(theirs$adj.P.Val), "limma", seconds)
)
checks$passed <- !is.na(checks$difference) & checks$difference <= checks$limit
write.csv(checks, "results/check.csv", row.names = FALSE)
print(checks, digits = 2, row.names = FALSE)
quit(status = if (all(checks$passed)) 0 else 1)
