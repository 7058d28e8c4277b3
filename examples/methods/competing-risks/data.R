# Writes four synthetic cohorts, in which death competes with relapse. Each has recorded other covariates, and has its own treatment effect.
set.seed(1)
dir.create("data", showWarnings = FALSE)

write_cohort <- function(name, n, effect, unrecorded) {
  age <- round(rnorm(n, 60, 10))
  stage <- sample(1:3, n, replace = TRUE)
  marker <- round(rnorm(n), 2)
  treated <- rbinom(n, 1, plogis(0.3 * (stage - 2) - 0.02 * (age - 60)))
  relapse <- rexp(n, 0.02 * exp(effect * treated + 0.4 * (stage - 2) + 0.3 * marker))
  death <- rexp(n, 0.01 * exp(0.04 * (age - 60)))
  times <- cbind(relapse, death, censored = runif(n, 6, 96))
  event <- colnames(times)[max.col(-times, "first")]
  cohort <- data.frame(months = ceiling(apply(times, 1, min)), event, treated, age, stage = c("I", "II", "III")[stage], marker)
  cohort[unrecorded] <- NA
  write.csv(cohort, sprintf("data/%s.csv", name), row.names = FALSE, na = "")
}

write_cohort("north", 700, -0.7, character())
write_cohort("east", 450, -0.1, "marker")
write_cohort("south", 300, -0.5, "stage")
write_cohort("west", 160, -0.9, c("stage", "marker"))
