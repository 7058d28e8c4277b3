skip_without_program()
local_real_program()
withr::local_dir(withr::local_tempdir())
parties <- trial_sites()
pooled <- pooled_rows(parties)
schema <- trial_schema

dir.create("method")
writeLines(con = "method/sites.R", "
  newton <- summed(function(table, beta) {
    x <- model.matrix(~ arm + age, table)
    p <- plogis(drop(x %*% beta))
    list(score = colSums(x * (table$died - p)), information = crossprod(x, x * p * (1 - p)))
  })
  total <- summed(function(table, column) sum(table[[column]]))
  arms <- summed(function(table) table(table$arm, table$died))
  slope <- released(function(table, covariate) list(covariate = covariate, estimate = coef(lm(table$days ~ table[[covariate]]))[[2]]))
  design <- summed(function(table, formula) colSums(model.matrix(as.formula(formula), table)))
  ages <- summed(function(table) sum(table$age[table$died]))
  random <- summed(function(table) runif(1))
  means <- summed(function(table) list(own = mean(table$days), pooled = mean(table$age)), by_site = 'own')
  oldest <- summed(function(table) mean(table$days[table$age > 1000]))
  draws <- summed(function(table, seed, is_own) {
    set.seed(if (is_own) site_seed(seed) else seed)
    sum(sample(table$age, replace = TRUE))
  })
  own_draw <- released(function(table, seed) {
    set.seed(site_seed(seed))
    list(draw = stats::runif(1))
  })
  limit <- 0
  choose <- summed(function(table, age) sum(table$age > (limit <<- age)))
  chosen <- summed(function(table) sum(table$age > limit))
  cached <- summed(function(table) {
    if (!exists('kept')) kept <<- table$age
    sum(kept * table$days)
  })
  waits <- summed(by_site = TRUE, function(table, file) {
    while (!file.exists(file)) Sys.sleep(0.05)
    1
  })
")

open_method <- function(...) {
  open_sites("method", parties, schema = schema, folder = "kept", options = list(sandbox = "none"), ...)
}
sites <- open_method()
drawn <- sites$random()

test_that("Newton's method on summed results equals glm", {
  beta <- numeric(3)
  for (step in 1:6) {
    total <- sites$newton(beta = beta)
    beta <- beta + solve(total$information, total$score)
  }
  reference <- glm(died ~ arm + age, binomial, pooled, epsilon = 1e-14)
  expect_equal(beta, coef(reference), tolerance = 1e-7)
  expect_equal(solve(total$information), vcov(reference), tolerance = 1e-7)
})

test_that("a table of counts keeps its labels", {
  expect_identical(sites$arms(), matrix(table(pooled$arm, pooled$died), 2, dimnames = list(c("placebo", "drug"), c("FALSE", "TRUE"))))
})

test_that("a yes-or-no column is logical, and selects rows", {
  expect_same(sites$ages(), sum(pooled$age[pooled$died == 1]))
})

refusal_of <- function(call, ...) {
  testthat::expect_error(call, ..., class = "demofl_site_error")$faults$kind
}

test_that("a basis that each site derives from its own rows is refused", {
  expect_identical(refusal_of(sites$design(formula = "~ poly(age, 2)")), "basis-by-site")
  expect_same(sites$design(formula = "~ poly(age, 2, raw = TRUE)"), c(nrow(pooled), sum(pooled$age), sum(pooled$age^2)))
})

test_that("an entry that is no sum is refused, unless it is declared", {
  expect_identical(refusal_of(sites$means(), "of 'pooled' in the result of means"), "not-a-sum")
  expect_identical(refusal_of(sites$oldest(), "undefined without rows"), "not-a-sum")
})

test_that("each site has its own repeatable draws, and one seed for all is refused", {
  expect_silent(sites$draws(seed = 3, is_own = TRUE))
  expect_identical(refusal_of(sites$draws(seed = 3, is_own = FALSE)), "same-seed")
  drawn <- sites$own_draw(seed = 3)$draw
  expect_length(unique(c(drawn, sites$own_draw(seed = 4)$draw)), 6)
  expect_identical(sites$own_draw(seed = 3)$draw, drawn)
  expect_error(site_seed(0.5), "integer", class = "demofl_error")
})

test_that("a result that depends on an earlier call is refused, and a cache is not", {
  expect_silent(sites$choose(age = 60))
  expect_identical(refusal_of(sites$chosen()), "depends-on-calls")
  expect_silent(expect_identical(sites$cached(), sites$cached()))
})

test_that("a result has each site's versions", {
  sites$ages()
  expect_identical(site_versions(sites), data.frame(site = sort(names(parties)), package = "R", version = format(getRversion())))
})

test_that("a released function gets each site's own arguments", {
  covariates <- c(east = "score", north = "age", south = "age")
  slopes <- call_sites(sites, "slope", by_site = lapply(covariates, function(name) list(covariate = name)))
  expect_setequal(as.character(slopes$site), names(parties))
  own_slope <- function(site) coef(lm(reformulate(covariates[[site]], "days"), parties[[site]]))[[2]]
  expect_same(slopes$estimate, vapply(as.character(slopes$site), own_slope, 0))
})

test_that("NA fails the call and names the sites, and the job stays open", {
  error <- expect_error(call_sites(sites, "total", list(column = "score"), returns = 0), class = "demofl_site_error")
  expect_equal(unique(error$faults$kind), "not-finite")
  expect_true(all(error$faults$site %in% names(parties)))
  expect_error(sites$total("age"), "needs its name")
  expect_error(sites$totl, "no site function 'totl'")
  expect_equal(sites$total(column = "age"), sum(pooled$age))
})

test_that("an interrupt cancels a call, whose answer no later call gets", {
  signal <- file.path(getwd(), "signal")
  interrupt_at("After", call_sites(sites, "waits", list(file = signal), returns = 0))
  file.create(signal)
  expect_equal(sites$total(column = "days"), sum(pooled$days))
})

test_that("a detached job is resumed with its stored totals, and then closed", {
  expect_message(detach_sites(sites), "add job = 1 to open_sites")
  resumed <- open_method(job = sites$job)
  expect_identical(resumed$random(), drawn)
  close(resumed)
  expect_error(resumed$random(), "closed")
})
