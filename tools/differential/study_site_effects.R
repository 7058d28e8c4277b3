# Strata, random intercepts, splines, the test of proportional hazards and propensity weights.

strata_of <- function(rows) factor(paste0("site", rows$site, "_", as.integer(rows$stratum)))

survival_of <- function(rows) if (is.null(rows$start)) Surv(rows$time, rows$event) else Surv(rows$start, rows$time, rows$event)

spline_of <- function(x, knots) {
  basis <- splines::ns(x, knots = knots[-c(1, length(knots))], Boundary.knots = range(knots))
  matrix(basis, length(x), dimnames = list(NULL, paste0("[", seq_len(ncol(basis)), "]")))
}

# Whether a row's stratum has a finite intercept, or for a Cox model an event.
is_informative <- function(rows, question) {
  y <- if (is.null(question$family)) rows$event else rows$y
  mean <- ave(y, strata_of(rows))
  identical(question$family, "gaussian") | (mean > 0 & (mean < 1 | !identical(question$family, "binomial")))
}

# The part of each column that compares rows of one stratum. Only that decides which columns are aliased.
within_strata <- function(x, rows, question) (x - apply(x, 2, ave, strata_of(rows))) * is_informative(rows, question)

# A site whose own design has full rank informs every coefficient, and one at which a column is constant does not inform that one.
expect_informing_sites <- function(question, cohort, result, design) {
  if (!has_baseline(question)) return()
  sites <- split.data.frame(within_strata(design$x, cohort$rows, question), cohort$rows$site)
  ranks <- sapply(sites, function(x) qr(x)$rank)
  varying <- Reduce(`+`, lapply(sites, function(x) colSums(abs(x)) > 1e-9))
  paths <- paste0("informingSites/", colnames(design$x))
  complete <- sum(ranks == ncol(design$x))
  for (j in which(complete > 0 | design$order == 1 | paths %in% names(result))) expect(paths[j], complete, varying[[j]])
}

# The hypotheses are made orthonormal, which keeps the digits of a year and its square.
expect_wald_tests <- function(cohort, result, design, model, slack = NULL, table = "tests") {
  tested <- lapply(c(list("all terms" = design$term > 0), lapply(design$droppable, `==`, design$term)), `&`, !is.na(model$coefficients))
  tested <- Filter(any, tested)
  statistic <- sapply(tested, function(columns) {
    contrasts <- qr.Q(qr(t(model$back[columns, , drop = FALSE]), tol = 1e-14))
    mahalanobis(c(model$estimates %*% contrasts), FALSE, t(contrasts) %*% model$covariance %*% contrasts)
  })
  df <- sapply(tested, sum)
  if (is.null(slack)) return(expect_tests(table, cohort, names(tested), statistic, df))
  expect_rows("tests", cohort, term = names(tested), "chi-squared" = between(statistic, scale = 2 * slack * pmax(1, statistic)), df = df,
              p = pchisq(result$`tests:chi-squared`, df, lower.tail = FALSE))
}

# Each site's score and information at the pooled fit, in the basis, with its own intercepts profiled out.
site_sums <- function(model, rows) {
  fit <- model$fit
  if (inherits(fit, "coxph")) {
    detail <- coxph.detail(fit)
    site <- rep(sub("_.*", "", names(detail$strata)), detail$strata)
    information <- matrix(detail$imat, model$rank^2)
    return(lapply(split(seq_along(site), site), function(own) {
      list(score = colSums(as.matrix(detail$score)[own, , drop = FALSE]),
           information = matrix(rowSums(information[, own, drop = FALSE]), model$rank))
    }))
  }
  w <- model$weights * fit$family$variance(fitted(fit))
  centred <- apply(model$basis, 2, function(x) x - ave(w * x, strata_of(rows)) / ave(w, strata_of(rows)))
  lapply(split(seq_along(w), rows$site), function(own) {
    x <- centred[own, , drop = FALSE]
    list(score = colSums(x * (model$weights * (rows$y - fitted(fit)))[own]), information = crossprod(x, w[own] * x))
  })
}

# Cochran's Q of the estimates that one Newton step from the pooled fit gives each site that can estimate the coefficient.
expect_heterogeneity <- function(cohort, design, model, shown) {
  sites <- site_sums(model, cohort$rows)
  negligible <- 1e-11 * max(Reduce(`+`, lapply(sites, `[[`, "information")))
  dispersion <- if (inherits(model$fit, "glm")) summary(model$fit)$dispersion else 1
  for (column in shown[!is.na(model$coefficients[shown])]) {
    own <- do.call(rbind, lapply(sites, function(site) {
      parts <- eigen(site$information, symmetric = TRUE)
      loadings <- c(model$back[column, ] %*% parts$vectors)
      known <- parts$values > negligible
      if (sum(loadings[!known]^2) > 1e-14 * sum(loadings^2)) return(NULL)
      inverse <- ifelse(known, 1 / parts$values, 0)
      c(shift = sum(loadings * inverse * c(site$score %*% parts$vectors)), weight = 1 / sum(loadings^2 * inverse))
    }))
    if (NROW(own) < 3) next
    q <- sum(own[, "weight"] * (own[, "shift"] - weighted.mean(own[, "shift"], own[, "weight"]))^2) / dispersion
    df <- nrow(own) - 1
    expect_rows("heterogeneity", cohort, term = colnames(design$x)[column], Q = between(q, scale = 1), df = df,
                "I² (%)" = between(100 * max(0, 1 - df / q), scale = 100), p = pchisq(q, df, lower.tail = FALSE))
  }
}

# cox.zph tests terms, so the model is fitted again with one matrix for each.
expect_proportional_hazards <- function(question, cohort, model) {
  kept <- which(!is.na(model$coefficients))
  terms <- split(kept, model$design$term[kept])
  data <- setNames(lapply(terms, function(columns) scale(model$x[, columns, drop = FALSE])), paste0("term", names(terms)))
  formula <- reformulate(c(names(data), "offset(known)", "strata(stratum)"), "outcome")
  data <- c(data, list(outcome = survival_of(cohort$rows), known = model$offset, stratum = strata_of(cohort$rows), w = model$weights))
  start <- model$coefficients[kept] * apply(model$x[, kept, drop = FALSE], 2, sd)
  tests <- cox.zph(coxph(formula, data, w, init = start, robust = FALSE, x = TRUE), question$transform)$table
  labels <- c(model$design$labels[as.integer(names(terms))], "all terms")
  expect_tests("proportional-hazards", cohort, labels, tests[, "chisq"], tests[, "df"])
}

# lme4 searches without derivatives, so estimates agree within 1e-3 of a standard error, and not within 1e-6.
MIXED_SLACK <- 1e3

expect_random_intercept <- function(question, cohort, result, ratio) {
  design <- design_of(question, cohort)
  model <- fit_columns(design$x, cohort$rows, question)
  size <- sqrt(nrow(cohort$rows))
  data <- list(y = cohort$rows$y, basis = size * model$basis, patient = cohort$rows$patient, w = model$weights, known = model$offset)
  formula <- y ~ 0 + basis + offset(known) + (1 | patient)
  is_linear <- is.null(ratio)
  if (is_linear) {
    fit <- lme4::lmer(formula, data, weights = w, control = lme4::lmerControl("bobyqa", check.conv.singular = "ignore"))
    # The restricted likelihood depends on the columns' scale.
    likelihood <- c(logLik(fit)) + sum(log(abs(size * diag(model$back[!is.na(model$coefficients), , drop = FALSE]))))
  } else {
    control <- lme4::glmerControl("bobyqa", tolPwrss = 1e-12, check.conv.singular = "ignore")
    fit <- lme4::glmer(formula, data, question$family, control, weights = w, nAGQ = 25)
    # With quadrature, glmer leaves out the saturated model's likelihood.
    likelihood <- c(logLik(fit)) + if (question$family == "poisson") sum(data$w * dpois(data$y, data$y, log = TRUE)) else 0
  }
  model <- with_estimates(model, size * lme4::fixef(fit), size^2 * as.matrix(vcov(fit)))
  expect_coefficients(cohort, result, design, model, ratio, Inf, MIXED_SLACK)
  expect_wald_tests(cohort, result, design, model, MIXED_SLACK)
  expect("groups", length(unique(data$patient)))
  expect("groupSd", lme4::getME(fit, "theta") * sigma(fit), scale = MIXED_SLACK * sigma(fit))
  expect("residualSd", if (is_linear) sigma(fit) else NA, scale = MIXED_SLACK * sigma(fit))
  expect("logLikelihood", likelihood)
  expect("aic", 2 * (attr(logLik(fit), "df") - likelihood))
}

# The question and cohort of the propensity model.
propensity_of <- function(question, cohort) {
  cohort$rows <- transform(cohort$rows[setdiff(names(cohort$rows), c("offset", "weights", "stratum"))], y = as.numeric(treated == "true"))
  within_sites <- !is.null(question$shape) && has_baseline(question)
  question <- list(variables = question$variables, shape = question$propensity$shape, family = "binomial", robust = FALSE,
                   has_strata = within_sites)
  list(question = question, cohort = cohort)
}

# Gives the rows their inverse probability weights, if the question has any.
weighed <- function(question, cohort) {
  if (is.null(question$propensity)) return(cohort)
  own <- propensity_of(question, cohort)
  chance <- fitted(fit_columns(design_of(own$question, own$cohort)$x, own$cohort$rows, own$question)$fit)
  weights <- 1 / ifelse(own$cohort$rows$y == 1, chance, 1 - chance)
  cohort$truncated <- sum(weights > question$propensity$bound)
  cohort$rows$weights <- pmin(weights, question$propensity$bound)
  cohort
}

check_truncation <- function(question, cohort, result) {
  told <- sub(" propensity weights are truncated.*", "", grep("propensity weights are truncated", result$warnings, value = TRUE))
  check(sum(as.numeric(gsub(",", "", told))) == sum(cohort$truncated), "no warning counts ", sum(cohort$truncated), " truncated weights")
}

# The table `balance`, with the variance of survey::svyvar.
expect_balance <- function(cohort, name, x, by) {
  groups <- split(data.frame(x, w = cohort$rows$weights)[!is.na(x), ], by[!is.na(x)])
  if (is.factor(x)) {
    shares <- lapply(groups, function(own) c(proportions(xtabs(w ~ x, own))))
    smd <- between(if (nlevels(x) > 1) category_smd(shares[[1]], shares[[2]]) else NA, scale = 0.01)
    for (label in levels(x)) {
      expect_rows("balance", cohort, variable = name, category = label, group = names(groups), mean = NA, sd = NA,
                  percent = 100 * sapply(shares, `[[`, label), smd = smd)
    }
    return()
  }
  moments <- sapply(groups, function(own) with(cov.wt(own["x"], own$w, method = "ML"), c(center, cov * nrow(own) / (nrow(own) - 1))))
  expect_rows("balance", cohort, variable = name, category = NA, group = names(groups), percent = NA,
              mean = between(moments[1, ], scale = sqrt(moments[2, ])), sd = sqrt(moments[2, ]),
              smd = between(abs(diff(moments[1, ])) / sqrt(mean(moments[2, ])), scale = 0.01))
}
