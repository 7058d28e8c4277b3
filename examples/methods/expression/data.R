# Deals the B-cell samples of Bioconductor's ALL to three laboratories, and writes the analyst's list of genes and a synthetic sample.
suppressPackageStartupMessages(library(Biobase))
data("ALL", package = "ALL")
set.seed(1)

write_site <- function(name, expression, samples) {
  folder <- file.path("data", name)
  dir.create(folder, recursive = TRUE, showWarnings = FALSE)
  write <- function(table, file) {
    write.table(cbind(id = rownames(table), table), file.path(folder, file), sep = "\t", quote = FALSE, row.names = FALSE)
  }
  write(expression, "expression.tsv")
  write(samples, "samples.tsv")
}

leukaemia <- ALL[, startsWith(as.character(ALL$BT), "B") & ALL$mol.biol %in% c("BCR/ABL", "NEG")]
expression <- round(exprs(leukaemia), 5)
samples <- with(pData(leukaemia), cbind(fusion = mol.biol == "BCR/ABL", male = sex == "M", age))
rownames(samples) <- colnames(expression)

# The laboratories differ in size, in their share of BCR/ABL fusions, and in the order of their genes.
by_fusion <- order(samples[, "fusion"] + rnorm(nrow(samples), sd = 0.6))
members <- split(by_fusion, rep(c("north", "east", "south"), c(38, 25, 16)))
for (name in names(members)) {
  write_site(name, expression[sample(nrow(expression)), members[[name]]], samples[members[[name]], ])
}

writeLines(rownames(expression), "data/genes.txt")
write_site(
  "sample",
  matrix(8, nrow(expression), 2, dimnames = list(rownames(expression), c("a", "b"))),
  rbind(a = c(fusion = 0, male = 1, age = 30), b = c(fusion = 1, male = 0, age = 40))
)
