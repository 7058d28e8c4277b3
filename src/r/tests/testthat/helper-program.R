skip_without_program <- function() {
  testthat::skip_if(!nzchar(Sys.getenv("DEMOFL")) && !nzchar(Sys.which("demofl")), "The program demofl is not installed.")
}

# The repository runs most commands in one shared process, which cannot take a driver's input.
local_real_program <- function(frame = parent.frame()) {
  withr::local_envvar(DEMOFL = Sys.getenv("DEMOFL_REAL", Sys.getenv("DEMOFL")), .local_envir = frame)
}

local_program <- function(..., frame = parent.frame()) {
  program <- start_program(c(..., "--exit-with-input"), new_diagnostics())
  withr::defer(stop_program(program), frame)
  program
}

address_of <- function(server) {
  while (has_output(server)) {
    for (event in read_events(server)) {
      if (is_event(event, "listening")) return(event$address)
    }
  }
  check_exit(server)
}

# Three unlike sites. The levels of `arm` are not in alphabetical order, and `ward` is text that looks like numbers.
trial_sites <- function() {
  site_of <- function(rows, mean_age) {
    age <- stats::rnorm(rows, mean_age, 8)
    arm <- factor(sample(c("placebo", "drug"), rows, TRUE), c("placebo", "drug"))
    score <- replace(20 + age / 10 + stats::rnorm(rows), 1:12, NA)
    days <- ceiling(stats::rexp(rows, exp(age / 40 - (arm == "drug") / 2) / 2000))
    data.frame(age, arm, ward = sample(c("007", "7"), rows, TRUE), score, days, died = stats::runif(rows) < stats::plogis(age / 30 - 1.5))
  }
  withr::with_seed(1, list(north = site_of(150, 55), east = site_of(101, 60), south = site_of(120, 65)))
}

pooled_rows <- function(sites) {
  do.call(rbind, Map(cbind, sites, site = names(sites)))
}

trial_schema <- list(target = "died", fields = list(
  list(name = "age", type = "number", constraints = list(minimum = 0, maximum = 120)),
  list(name = "arm", type = "string", categories = c("placebo", "drug")),
  list(name = "score", type = "number", constraints = list(minimum = 0, maximum = 100)),
  list(name = "days", type = "integer", constraints = list(minimum = 0, maximum = 20000)),
  list(name = "died", type = "boolean")
))

# Evaluates `work`, and interrupts R as Ctrl-C does at the first message that matches. Returns the later messages, or fails.
interrupt_at <- function(pattern, work) {
  testthat::skip_on_os("windows")
  later <- NULL
  on_message <- function(said) {
    if (!is.null(later)) {
      later <<- c(later, conditionMessage(said))
    } else if (grepl(pattern, conditionMessage(said))) {
      later <<- character()
      tools::pskill(Sys.getpid(), tools::SIGINT)
    }
    invokeRestart("muffleMessage")
  }
  was_interrupted <- tryCatch(is.null(list(withCallingHandlers(work, message = on_message))), interrupt = function(interrupt) TRUE)
  testthat::expect_true(was_interrupted)
  paste(later, collapse = "")
}

expect_same <- function(ours, reference) {
  testthat::expect_equal(unname(ours), unname(reference), tolerance = 1e-7)
}
