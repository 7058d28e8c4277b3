# Rscript reference.R FOLDER COHORT...: writes each cohort's rows to FOLDER/COHORT.rows, and R's answers to FOLDER/COHORT.txt.
# A cohort is a seed, or the name of a real table. With DEMOFL_DRAWS, standardised risks are also compared with riskRegression.
arguments <- commandArgs(TRUE)
source(file.path(dirname(sub("--file=", "", grep("--file=", commandArgs(), value = TRUE))), "cohorts.R"))
exact <- glm.control(epsilon = 1e-14, maxit = 200)
tight <- coxph.control(eps = 1e-12, toler.chol = 1e-13, iter.max = 50)
times <- c(20, 40)

line <- function(table, column, values) paste(table, "|", column, "|", paste(sprintf("%.15g", values), collapse = " "))
block <- function(question, ...) paste(c(question, ...), collapse = "\n")
slopes <- function(fit) !grepl("site", names(coef(fit))) & !(names(coef(fit)) == "(Intercept)" & "factor(site)2" %in% names(coef(fit)))
estimates <- function(fit, covariance = vcov(fit), kept = slopes(fit)) {
  c(line("coefficients", "coefficient", coef(fit)[kept]), line("coefficients", "std. error", sqrt(diag(covariance))[kept]))
}

# The weights of glm() are those of its last but one step, so it starts again from its estimate.
converged <- function(formula, family, d, start = NULL) {
  first <- suppressWarnings(glm(formula, family, d, start = start, control = exact))
  Reduce(function(fit, again) glm(formula, family, d, start = coef(fit), control = exact), 1:12, first)
}

families <- function(d, terms, stated) {
  of <- function(outcome, more = "") as.formula(paste(outcome, "~", terms, more))
  asked <- function(outcome, keys, more = "") paste0("regression | formula=", outcome, " ~ ", stated, more, " | family=", keys)
  width <- ncol(model.matrix(of("y"), d))
  risk <- converged(of("y"), binomial("log"), d, start = c(log(mean(d$y)), numeric(width - 1)))
  modified <- converged(of("y"), poisson, d)
  offset <- " + offset(log(w))"
  quasi <- converged(of("visits", offset), quasipoisson, d)
  shape <- suppressWarnings(MASS::glm.nb(of("visits", offset), d, control = glm.control(epsilon = 1e-13, maxit = 100)))
  counts <- converged(of("visits", offset), MASS::negative.binomial(shape$theta), d, start = coef(shape))
  c(
    block(asked("y", "log-binomial"), estimates(risk), line("", "aic", AIC(risk))),
    block(asked("y", "log-binomial | robust=true"), estimates(risk, sandwich::sandwich(risk))),
    block(asked("y", "poisson | robust=true"), line("coefficients", "risk ratio", exp(coef(modified))[slopes(modified)]),
      estimates(modified, sandwich::sandwich(modified))),
    block(asked("visits", "quasipoisson", offset), estimates(quasi), line("coefficients", "p", coef(summary(quasi))[slopes(quasi), 4]),
      line("", "dispersion", summary(quasi)$dispersion)),
    block(asked("visits", "negative-binomial", offset), estimates(counts, vcov(counts, dispersion = 1)), line("", "theta", shape$theta),
      line("", "aic", AIC(shape)), line("", "deviance", deviance(counts)))
  )
}

curves <- function(d) {
  means <- summary(survfit(Surv(time, status > 0) ~ arm, d), rmean = 40)$table
  entered <- summary(survfit(Surv(entry, time, status > 0) ~ arm, d), times = times)
  entered_test <- coxph(Surv(entry, time, status > 0) ~ arm + strata(site), d, method = "breslow", iter.max = 0)
  propensity <- fitted(glm(arm == "b" ~ age, binomial, d, control = exact))
  d$ipw <- ifelse(d$arm == "b", 1 / propensity, 1 / (1 - propensity))
  weighted <- sapply(split(d, d$arm), weighted_mean, 40)
  mean_lines <- function(mean, error) c(line("rmean", "mean", c(mean, diff(mean))), line("rmean", "std. error", c(error, sqrt(sum(error^2)))))
  question <- "survival | formula=Surv(time, status > 0) ~ arm"
  c(
    block(paste(question, "+ strata(stage, sex)"),
      line("tests", "statistic", survdiff(Surv(time, status > 0) ~ arm + strata(site, stage, sex), d)$chisq)),
    block(paste(question, "| rmean=40"), mean_lines(means[, "rmean"], means[, "se(rmean)"])),
    block(paste(question, "| rmean=40 | exact-curves=false"), mean_lines(means[, "rmean"], means[, "se(rmean)"])),
    block(paste(question, "| rmean=40 | propensity=arm ~ age"), mean_lines(weighted[1, ], weighted[2, ])),
    block("survival | formula=Surv(entry, time, status > 0) ~ arm | times=20,40", line("times", "survival", entered$surv),
      line("times", "std. error", entered$std.err), line("tests", "statistic", log_rank(coxph.detail(entered_test))))
  )
}

# survdiff() takes no delayed entry. The score test has its terms, but for the hypergeometric factor of tied events.
log_rank <- function(detail) {
  factor <- (detail$nrisk - detail$nevent) / pmax(1, detail$nrisk - 1)
  sum(detail$score)^2 / sum(detail$imat * factor)
}

# The error of the infinitesimal jackknife, from each row's influence on the whole curve.
weighted_mean <- function(d, horizon) {
  fit <- survfit(Surv(time, status > 0) ~ 1, d, weights = d$ipw, id = seq_len(nrow(d)), influence = TRUE)
  widths <- diff(pmin(c(0, fit$time, Inf), horizon))
  c(sum(widths * c(1, fit$surv)), sqrt(sum((fit$influence.surv %*% widths[-1])^2)))
}

# By setting and time: the mean risk of all rows, each with its site's baseline.
standardised <- function(fit, d, settings, weights = rep(1, nrow(d))) {
  hazards <- basehaz(fit, centered = FALSE)
  baselines <- sapply(split(hazards, hazards$strata), function(own) c(0, own$hazard)[findInterval(times, own$time) + 1])
  unlist(lapply(settings, function(setting) {
    d[names(setting)] <- setting
    relative <- exp(predict(fit, d, reference = "zero"))
    sapply(seq_along(times), function(i) weighted.mean(1 - exp(-baselines[i, d$site] * relative), weights))
  }))
}

arms <- list(list(arm = "a"), list(arm = "b"))
risk_lines <- function(risks, errors = NULL) {
  c(line("risks", "risk", risks), line("risk-differences", "difference", risks[3:4] - risks[1:2]),
    if (!is.null(errors)) c(line("risks", "std. error", errors[1:4]), line("risk-differences", "std. error", errors[5:6])))
}

models <- function(d) {
  d$id <- seq_len(nrow(d))
  cox <- coxph(Surv(time, status == 1) ~ arm + age + stage + strata(site), d, control = tight, model = TRUE)
  expanded <- finegray(Surv(time, factor(status, 0:2)) ~ arm + age + stage + id + strata(site), d, etype = "1")
  expanded$site <- d$site[expanded$id]
  gray <- coxph(Surv(fgstart, fgstop, fgstatus) ~ arm + age + stage + strata(site), expanded, weights = fgwt, cluster = id,
    control = tight, model = TRUE)
  split <- survSplit(Surv(time, status == 1) ~ arm + age + site + id, d, cut = times, episode = "period")
  by_period <- sapply(1:3, function(period) (split$arm == "b") * (split$period == period))
  periods <- coxph(Surv(tstart, time, event) ~ by_period + age + strata(site), split, control = tight)
  contrast <- cbind(-1, diag(2), 0)
  differences <- contrast %*% coef(periods)
  profiles <- list(list(arm = "a", age = 70, stage = "II"), list(arm = "b", age = 70, stage = "II"))
  question <- "cox | formula=Surv(time, status == 1) ~ arm + age + stage | times=20,40"
  varying <- "cox | formula=Surv(time, status == 1) ~ tt(arm) + age | periods=20,40"
  c(
    block(paste(question, "| at=arm | censoring=status == 2"), estimates(cox), risk_lines(standardised(cox, d, arms))),
    block(paste(question, "| at=arm; age = 70; stage = 'II' | censoring=status == 2"), risk_lines(standardised(cox, d, profiles))),
    block(paste(question, "| at=arm | competing=status == 2"), estimates(gray), risk_lines(standardised(gray, d, arms))),
    block(varying, estimates(periods), line("", "logLikelihood", logLik(periods)),
      line("periods", "chi-squared", t(differences) %*% solve(contrast %*% vcov(periods) %*% t(contrast), differences))),
    block(paste(varying, "| robust=true"), estimates(update(periods, cluster = id)))
  )
}

# The errors of standardised risks, from the numerical derivative by each person's weight. It takes a fit for each, so the table is small.
jackknifed <- function(d) {
  d <- transform(d, id = seq_along(site))
  expanded <- finegray(Surv(time, factor(status, 0:2)) ~ arm + age + id + strata(site), d, etype = "1")
  expanded$site <- d$site[expanded$id]
  answer <- function(keys, fit_with) {
    risks_with <- function(weights) standardised(fit_with(weights), d, arms, weights)
    risks <- risks_with(d$w)
    influences <- sapply(d$id, function(id) (risks_with(d$w * (1 + 1e-6 * (d$id == id))) - risks) / 1e-6)
    errors <- sqrt(rowSums(rbind(influences, influences[3:4, ] - influences[1:2, ])^2))
    block(paste("cox | formula=Surv(time, status == 1) ~ arm + age | times=20,40 | at=arm | weights=w", keys), risk_lines(risks, errors))
  }
  c(
    answer("| censoring=status == 2", function(weights) {
      coxph(Surv(time, status == 1) ~ arm + age + strata(site), d, weights = weights, robust = FALSE, control = tight, model = TRUE)
    }),
    answer("| competing=status == 2", function(weights) {
      expanded$weight <- expanded$fgwt * weights[expanded$id]
      coxph(Surv(fgstart, fgstop, fgstatus) ~ arm + age + strata(site), expanded, weights = weight, robust = FALSE, control = tight,
        model = TRUE)
    })
  )
}

# riskRegression's influences are those of Breslow's method, so the ties are broken.
of_risk_regression <- function(d) {
  d <- transform(d, time = time - 1 + untied, event = as.integer(status == 1), arm = factor(arm), site = factor(site))
  fit <- coxph(Surv(time, event) ~ arm + age + stage + strata(site), d, control = tight, x = TRUE)
  effect <- riskRegression::ate(fit, treatment = "arm", data = d, times = times, cause = 1, verbose = FALSE)
  risks <- effect$meanRisk[order(effect$meanRisk$treatment), ]
  question <- "cox | formula=Surv(t, status == 1) ~ arm + age + stage | derive=t = time - 1 + untied | times=20,40 | at=arm"
  block(paste(question, "| censoring=status == 2"), risk_lines(risks$estimate, c(risks$se, effect$diffRisk$se)))
}

for (name in arguments[-1]) {
  is_small <- name == "small"
  d <- if (grepl("^[0-9]+$", name)) drawn_cohort(as.integer(name)) else if (is_small) drawn_cohort(0)[c(TRUE, FALSE, FALSE), ] else real_cohort(name)
  d$untied <- round(seq_len(nrow(d)) / (nrow(d) + 1), 6)
  blocks <- if (is_small) jackknifed(d) else c(
    families(d, "arm + age + stage", "arm + age + stage"), families(d, "arm + age + factor(site)", "arm + age + strata(site)"),
    curves(d), models(d), if (nzchar(Sys.getenv("DEMOFL_DRAWS"))) of_risk_regression(d)
  )
  write.csv(d, file.path(arguments[1], paste0(name, ".rows")), row.names = FALSE, quote = FALSE)
  writeLines(paste(trimws(blocks), collapse = "\n\n"), file.path(arguments[1], paste0(name, ".txt")))
}
