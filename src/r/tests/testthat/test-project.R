skip_without_program()
withr::local_dir(withr::local_tempdir())
sites <- trial_sites()
pooled <- pooled_rows(sites)

address <- address_of(local_program("server", "--service", "--port=0", "--folder=service"))
service <- connect(address, token_file = "service/admin.token")
has_sandbox <- nzchar(Sys.which("bwrap"))
for (name in names(sites)) {
  data <- table_source(sites[[name]], name, ".")
  options <- list(server = address, name = name, keys = name, data = data, stay = TRUE, code_rscript = if (has_sandbox) own_rscript())
  local_program("node", flags_of(options), frame = environment())
}

as_owner <- function(site, ...) {
  ask_program(c(..., paste0("--keys=", site)), new_diagnostics())[[1]]
}

decide <- function(site) {
  requests <- as_owner(site, "approve", "--wait=1m")$requests
  pending <- Find(function(request) request$state == "pending", requests)
  stopifnot("No request has come." = !is.null(pending))
  as_owner(site, "approve", pending$number, "--show")
  as_owner(site, "approve", pending$number)
}

# Nodes report their remaining limits once a second.
expect_questions_left <- function(expected) {
  deadline <- Sys.time() + 60
  while (!identical(left <- as.double(get_project(service, "trial")$sites$questions), expected) && Sys.time() < deadline) {
    Sys.sleep(0.1)
  }
  testthat::expect_equal(left, expected)
}

schema <- trial_schema
youngest <- 45
ends <- Sys.Date() + 30
propose_trial <- function(...) {
  propose_project(service,
    name = "trial", purpose = "Scores, by arm", sites = names(sites), schema = schema, ends = ends, where = ~ age >= youngest,
    work = c("studies", "functions"), risk = "medium", max_questions = 20, ...
  )
}

test_that("a proposal outlasts a timeout and an interrupt, and shows each site's decision", {
  expect_equal(nrow(projects(service)), 0)
  expect_error(propose_trial(wait = TRUE, progress = FALSE, timeout = 0), "stays proposed", class = "demofl_timeout")
  decide("north")
  expect_match(interrupt_at("approv", propose_trial(wait = TRUE)), "trial is not approved yet")
  as_owner("east", "approve", "--wait=1m")
  as_owner("east", "node", "project", "trial", "--set=max-questions=7", "--set=risk=low")
  decide("east")
  decide("south")
  expect_questions_left(c(7, 20, 20))

  trial <- expect_silent(propose_trial(wait = TRUE, progress = FALSE))
  expect_equal(trial$sites[1:3], data.frame(site = c("east", "north", "south"), state = "approved", questions = c(7, 20, 20)))
  expect_equal(trial$columns$categories, c("", "placebo, drug", "", "", "no, yes"))
  expect_output(print(trial), "cohort: age >= 45.*east approved +7.*east has narrowed it")
  listed <- data.frame(number = 1L, name = "trial", ends = ends, sites = 3L, approved = 3L, purpose = "Scores, by arm")
  expect_equal(projects(service)[names(listed)], listed)
})

test_that("a project's schema tells variables from columns, and serves update and predict", {
  centre <- 60
  age <- "a variable that the column hides"
  expect_message(job <- submit(service, project = "trial", task = "regression", formula = score ~ I(age - centre)), "centre = 60")
  small <- suppressWarnings(follow(job, progress = FALSE))
  trial <- get_project(service, "trial")
  large <- suppressWarnings(update(small, . ~ . + arm, project = trial, progress = FALSE))
  expected <- lm(score ~ I(age - centre) + arm, pooled, subset = age >= 45)
  expect_equal(coef(large, names = "R"), coef(expected), tolerance = 1e-7)
  expect_same(predict(large, sites$north[1:5, ]), predict(expected, sites$north[1:5, ]))
  expect_questions_left(c(5, 18, 18))
  expect_equal(get_project(service, trial)$number, trial$number)
})

test_that("site functions get the project's cohort, and a filter with a variable", {
  skip_if_not(has_sandbox, "Nodes need bubblewrap to run code.")
  local_real_program()
  dir.create("code")
  # Without declared arguments, each owner would also be asked about the job.
  writeLines("counts <- summed(function(table, by) table(table[[by]]), arguments = list(by = arg_one_of('arm')))", "code/sites.R")
  oldest <- 60
  opened <- open_sites("code", service = service, project = "trial", where = ~ age < oldest, gather_deadline = "3m", progress = FALSE)
  withr::defer(close(opened))
  lapply(names(sites), decide)
  expect_same(opened$counts(by = "arm"), as.vector(table(pooled$arm[pooled$age >= 45 & pooled$age < 60])))
})

test_that("a project of another service, or of an unknown name, is refused", {
  other <- get_project(service, 1)
  other$id <- "of other terms"
  expect_error(submit(service, project = other, task = "table-one"), "another service", class = "demofl_error")
  expect_error(open_sites(".", service = service, project = other), "another service", class = "demofl_error")
  expect_error(get_project(service, "absent"), "no project 'absent'", class = "demofl_error")
  expect_error(get_project(service, NULL), "a name or a number", class = "demofl_error")
})
