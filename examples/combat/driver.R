# Harmonises cortical thickness across three scanners with ComBat, and then fits built-in regressions to the harmonised columns.
#   Rscript driver.R SERVER TOKEN_FILE
library(demofl)

regions <- c("frontal", "parietal", "temporal", "occipital", "cingulate", "insula")

# Returns the schema with the harmonised columns, which stay at the sites.
combat <- function(service, project) {
  sites <- open_sites("sites", service = service, project = project, max_calls = 2, max_numbers = 100)
  on.exit(close(sites))
  total <- sites$moments()
  x <- setdiff(colnames(total$products), regions)
  slopes <- solve(total$products[x, x], total$products[x, regions])
  intercepts <- (total$sums[regions] - total$sums[x] %*% slopes) / total$n
  residual_squares <- diag(total$products[regions, regions] - total$products[regions, x] %*% slopes)
  sites$harmonise(coefficients = unname(rbind(intercepts, slopes)), sigma = unname(sqrt(residual_squares / total$n)))
}

regress <- function(service, project, schema, column) {
  model <- reformulate(c("age", "sex", "group"), column)
  fit <- follow(submit(service, project = project, schema = schema, task = "regression", formula = model), progress = FALSE)
  data.frame(column, term = names(coef(fit)), estimate = coef(fit), error = sqrt(diag(vcov(fit))), row.names = NULL)
}

draw_effects <- function(effects, path) {
  png(path, 720, 400, res = 96)
  on.exit(dev.off())
  par(mar = c(4, 6, 3, 1))
  is_harmonised <- !effects$column %in% regions
  height <- rep(rev(seq_along(regions)), 2) + ifelse(is_harmonised, -0.14, 0.14)
  colour <- ifelse(is_harmonised, "firebrick", "grey45")
  low <- effects$estimate - 1.96 * effects$error
  high <- effects$estimate + 1.96 * effects$error
  plot(
    effects$estimate, height,
    xlim = range(low, high), pch = 19, col = colour, bty = "n", yaxt = "n", ylab = "",
    xlab = "patients minus controls, in mm (95 % CI)", main = "The scanners hide the patients' thinner cortex"
  )
  segments(low, height, high, col = colour, lwd = 2)
  abline(v = 0, lty = 3)
  axis(2, rev(seq_along(regions)), regions, las = 1, tick = FALSE)
  legend("bottomleft", c("as measured", "after ComBat"), pch = 19, col = c("grey45", "firebrick"), bty = "n")
}

arguments <- commandArgs(trailingOnly = TRUE)
service <- connect(arguments[1], token_file = arguments[2])
project <- propose_project(
  service,
  name = "cortex", purpose = "Cortical thickness in patients and controls", sites = c("north", "east", "south"),
  schema = "schema.json", ends = format(Sys.Date() + 30), work = c("studies", "functions"), max_kept_columns = 6, wait = TRUE
)
schema <- combat(service, project)
fits <- do.call(rbind, lapply(c(regions, paste0(regions, "_combat")), function(column) regress(service, project, schema, column)))

write.csv(fits, "results/fits.csv", row.names = FALSE)
effects <- fits[startsWith(fits$term, "group"), ]
draw_effects(effects, "results/effects.png")
print(effects[c("column", "estimate", "error")], digits = 3, row.names = FALSE)
