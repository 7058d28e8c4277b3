# Selects the cohort from the exported rows without SQL, and compares the driver's model with glm on all persons.
#   Rscript check.R FOLDER SITE...
arguments <- commandArgs(trailingOnly = TRUE)

read_table <- function(site, table, classes) {
  read.csv(file.path(arguments[1], paste(site, table, "csv", sep = ".")), colClasses = classes)
}

# A table has few distinct dates, and parsing is slow.
day_of <- function(dates) as.Date(levels(dates))[dates]

cohort_of <- function(site) {
  drugs <- read_table(site, "drug_exposure", c(rep("integer", 3), "factor"))
  drugs$day <- day_of(drugs$drug_exposure_start_date)
  drugs <- drugs[drugs$drug_concept_id %in% c(1308216, 974166), ]
  drugs <- drugs[order(drugs$day, drugs$drug_exposure_id), ]
  first <- drugs[!duplicated(drugs$person_id), ]

  conditions <- read_table(site, "condition_occurrence", c(rep("integer", 3), "factor"))
  days <- as.numeric(day_of(conditions$condition_start_date) - first$day[match(conditions$person_id, first$person_id)])
  has <- function(concept, when) first$person_id %in% conditions$person_id[which(conditions$condition_concept_id == concept & when)]

  persons <- read_table(site, "person", "integer")
  persons <- persons[match(first$person_id, persons$person_id), ]
  cohort <- data.frame(
    event = has(432791, days >= 1 & days <= 365), treated = first$drug_concept_id == 1308216,
    decades = (as.POSIXlt(first$day)$year + 1900 - persons$year_of_birth - 60) / 10,
    female = persons$gender_concept_id == 8532, diabetes = has(201826, days <= 0), row.names = NULL
  )
  cohort[!has(432791, days <= 0), ]
}

pooled <- do.call(rbind, c(lapply(arguments[-1], cohort_of), make.row.names = FALSE))
model <- glm(event ~ ., binomial, pooled, control = list(epsilon = 1e-12))
theirs <- coef(summary(model))
ours <- read.csv("results/model.csv")
stopifnot(nrow(ours) == nrow(theirs))
difference <- max(abs(ours$estimate - theirs[, "Estimate"]), abs(ours$error - theirs[, "Std. Error"]))
cat(sprintf("The estimates and standard errors differ from glm on %d pooled persons by at most %.1e.\n", nrow(pooled), difference))
quit(status = if (isTRUE(difference <= 1e-6)) 0 else 1)
