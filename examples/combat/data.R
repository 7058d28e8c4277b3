# Writes synthetic cortical thicknesses for three sites. Their scanners differ, and so do their shares of patients.
set.seed(2007)
regions <- c("frontal", "parietal", "temporal", "occipital", "cingulate", "insula")
thinning <- c(0.10, 0.06, 0.15, 0, 0.04, 0)
sites <- data.frame(
  name = c("north", "east", "south"), n = c(260, 180, 220), patients = c(0.2, 0.5, 0.75), shift = c(-0.12, 0.02, 0.14),
  spread = c(0.8, 1, 1.4)
)

dir.create("data")
for (site in split(sites, sites$name)) {
  table <- data.frame(
    age = round(runif(site$n, 50, 85)), sex = sample(c("female", "male"), site$n, replace = TRUE),
    group = ifelse(runif(site$n) < site$patients, "patient", "control")
  )
  for (i in seq_along(regions)) {
    biology <- 3 - 0.006 * table$age + 0.03 * (table$sex == "male") - thinning[i] * (table$group == "patient")
    scanner <- rnorm(1, site$shift, 0.04) + rnorm(site$n, sd = 0.12 * site$spread * runif(1, 0.85, 1.15))
    table[[regions[i]]] <- round(biology + scanner, 3)
  }
  write.csv(table, sprintf("data/%s.csv", site$name), row.names = FALSE)
}
