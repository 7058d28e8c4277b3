# Compares the driver's results with sva::ComBat and lm on the pooled rows.
pooled <- do.call(rbind, lapply(Sys.glob("data/*.csv"), function(path) cbind(read.csv(path), site = path)))
regions <- setdiff(names(pooled), c("age", "sex", "group", "site"))
harmonised <- suppressMessages(sva::ComBat(t(pooled[regions]), pooled$site, model.matrix(~ age + sex + group, pooled)))
pooled[paste0(regions, "_combat")] <- t(harmonised)

ours <- read.csv("results/fits.csv")
columns <- c(regions, paste0(regions, "_combat"))
theirs <- do.call(rbind, lapply(columns, function(column) coef(summary(lm(reformulate(c("age", "sex", "group"), column), pooled)))))
stopifnot(identical(unique(ours$column), columns), nrow(ours) == nrow(theirs))

# The differences are relative.
checks <- data.frame(
  quantity = c("coefficients", "standard errors"),
  difference = c(max(abs(ours$estimate / theirs[, "Estimate"] - 1)), max(abs(ours$error / theirs[, "Std. Error"] - 1))),
  limit = 1e-6
)
checks$passed <- !is.na(checks$difference) & checks$difference <= checks$limit
print(checks, digits = 2, row.names = FALSE)
quit(status = if (all(checks$passed)) 0 else 1)
