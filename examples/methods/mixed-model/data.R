# Writes synthetic lengths of stay at six hospitals, which differ in size, in their patients, and in the effect of severity.
set.seed(1)
dir.create("data", showWarnings = FALSE)

sizes <- c(north = 900, east = 420, south = 260, west = 150, coast = 80, hills = 45)
for (name in names(sizes)) {
  n <- sizes[[name]]
  age <- round(rnorm(n, runif(1, 50, 70), 10))
  severity <- round(rnorm(n, runif(1, -0.5, 0.5)), 2)
  admission <- sample(c("planned", "urgent"), n, replace = TRUE, prob = c(runif(1), 0.5))
  days <- 9 + rnorm(1, sd = 1.5) + 0.04 * age + 1.2 * (admission == "urgent") + rnorm(1, 1.5, 0.7) * severity + rnorm(n, sd = 2)
  age[runif(n) < 0.03] <- NA
  write.csv(data.frame(days = round(days, 1), age, severity, admission), sprintf("data/%s.csv", name), row.names = FALSE, na = "")
}
