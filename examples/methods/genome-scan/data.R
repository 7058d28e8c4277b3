# Deals snpStats' case-control study of chromosome 10 to three biobanks, and writes the analyst's list of variants and a synthetic sample.
suppressPackageStartupMessages(library(snpStats))
data("for.exercise", package = "snpStats")
set.seed(1)

variants <- with(snp.support, data.frame(chromosome, id = colnames(snps.10), position, effect = as.vector(A1), other = as.vector(A2)))
persons <- with(subject.support, data.frame(id = rownames(subject.support), status = cc + 1, asian = as.integer(stratum != "CEU")))

write_site <- function(name, genotypes, persons, variants) {
  dir.create(file.path("data", name), recursive = TRUE, showWarnings = FALSE)
  base <- file.path("data", name, "data")
  capture.output(snpStats::write.plink(base, snps = genotypes))
  write <- function(table, ending, header) {
    write.table(table, paste0(base, ending), quote = FALSE, row.names = FALSE, col.names = header)
  }
  write(data.frame(variants[c("chromosome", "id")], 0, variants[c("position", "effect", "other")]), ".bim", FALSE)
  write(data.frame(persons$id, persons$id, 0, 0, 0, persons$status), ".fam", FALSE)
  write(data.frame(FID = persons$id, IID = persons$id, asian = persons$asian)[order(persons$id), ], ".cov", TRUE)
}

by_ancestry <- order(persons$asian + rnorm(nrow(persons), sd = 0.7))
members <- split(by_ancestry, rep(c("north", "east", "south"), c(501, 317, 182)))
pooled <- snps.10
for (name in names(members)) {
  # Each biobank lists a third of the alleles in the other order, and lacks 2 % of the variants. It has other alleles for 20 more.
  own <- variants
  swapped <- sample(nrow(own), nrow(own) / 3)
  own[swapped, c("effect", "other")] <- own[swapped, c("other", "effect")]
  mismatched <- sample(nrow(own), 20)
  own$effect[mismatched] <- "AT"
  kept <- sample(nrow(own), 0.98 * nrow(own))
  write_site(name, switch.alleles(snps.10[members[[name]], ], swapped)[, kept], persons[members[[name]], ], own[kept, ])
  pooled@.Data[members[[name]], -setdiff(kept, mismatched)] <- as.raw(0)
}
write_site("pooled", pooled, persons, variants)

# The list has the variants whose minor allele has a frequency of 5 % or more, as a reference panel would give them.
write.table(variants[col.summary(snps.10)$MAF >= 0.05, ], "data/variants.tsv", sep = "\t", quote = FALSE, row.names = FALSE)
invented <- new("SnpMatrix", matrix(as.raw(1:2), 2, 1, dimnames = list(c("a", "b"), variants$id[1])))
write_site("sample", invented, data.frame(id = c("a", "b"), status = 1:2, asian = 0:1), variants[1, ])
