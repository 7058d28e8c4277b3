# The driver of site functions. It keeps one process of `demofl drive`, and exchanges values with it in files.

open_sites <- function(code, parties = NULL, ..., service = NULL, sample = NULL, folder = NULL, job = NULL, name = NULL,
                       progress = TRUE, options = list()) {
  if (is.null(parties) == is.null(service) || inherits(parties, "demofl_service")) {
    fail("Give either parties, to rehearse on this machine, or service = connect(...).")
  }
  if (!is_text(code) || (basename(code) %in% c("sites.R", "sites.py") && !dir.exists(code))) {
    fail("code is the path of a folder with the file sites.R or sites.py.")
  }
  caller <- list(call = sys.call(), env = parent.frame())
  request <- new_request(NULL, c(list(code = path.expand(code)), captured_keys(caller, ...)), caller$env, parties, service)
  if (!is.null(service)) {
    require_own_project(service, request)
  }
  if (progress) {
    show_filled(request)
  }
  driver <- list2env(list(scratch = new_scratch(), progress = progress, is_waiting = TRUE, is_kept = !is.null(c(service, folder))))
  on.exit(if (is.null(driver$job)) end_driver(driver))
  exchange <- driver$scratch
  if (is.data.frame(sample)) {
    sample <- table_source(sample, "sample", exchange)
  }
  own <- list(exchange = exchange, job = job, name = name, sample = sample, folder = folder, code_rscript = own_rscript())
  arguments <- c(
    "drive", request_arguments(request, exchange),
    flags_of(c(options, own[setdiff(names(own), names(options))])),
    if (is.null(service)) party_options(parties, exchange) else service_options(service, exchange)
  )
  diagnostics <- new_diagnostics()
  with_diagnostics(diagnostics, notes = progress, work = {
    driver$program <- start_program(arguments, diagnostics)
    opened <- await_outcome(driver)
    driver$kinds <- vapply(opened[["functions"]], `[[`, "", "kind")
    names(driver$kinds) <- vapply(opened[["functions"]], `[[`, "", "name")
    driver$job <- opened[["job"]]
    reg.finalizer(driver, leave_open, onexit = TRUE)
    structure(list(), driver = driver, class = "demofl_sites")
  })
}

own_rscript <- function() {
  file.path(R.home("bin"), if (.Platform$OS.type == "windows") "Rscript.exe" else "Rscript")
}

call_sites <- function(sites, name, arguments = list(), by_site = NULL, returns = NULL, max_rows = NULL) {
  driver <- driver_of(sites)
  if (is.null(driver$program)) {
    fail("These sites are closed. Open them again with open_sites().")
  }
  if (!is_text(name)) {
    fail("name is the name of a site function.")
  }
  # A call that was interrupted twice has not ended, and its answer must not be taken for this one's.
  cancel_call(driver)
  write_value_file(call_request(unname(driver$kinds[name]), arguments, by_site, returns, max_rows), file.path(driver$scratch, "request"))
  on.exit(cancel_call(driver))
  diagnostics <- driver$program$diagnostics
  with_diagnostics(diagnostics, notes = driver$progress, work = {
    begin(driver, list(op = "call", `function` = name))
    outcome <- await_outcome(driver)
    if (!is_event(outcome, "answered")) {
      fail_call(outcome)
    }
    result <- read_value_file(file.path(driver$scratch, "reply"))
    driver$versions <- outcome[["versions"]]
    if (identical(unname(driver$kinds[name]), "kept")) {
      return(jsonlite::parse_json(result[["schema"]]))
    }
    if (!is.data.frame(result) && identical(names(result), "")) result[[1]] else result
  })
}

# `kind` is NA if this machine cannot run the code.
call_request <- function(kind, arguments, by_site, returns, max_rows) {
  if (!is.null(by_site)) {
    if (!is.list(by_site) || !is_named(by_site)) {
      fail("by_site has a list of arguments for each site's name, as in list(north = list(covariates = \"age\")).")
    }
    by_site <- as_map(lapply(by_site, named_arguments))
  }
  if (!is.null(returns)) {
    is_released <- if (is.na(kind)) is.data.frame(returns) else kind == "released"
    convert <- if (is_released) released_result else if (identical(kind, "kept")) kept_result else summed_result
    returns <- convert(returns)
  }
  if (!is.null(max_rows)) {
    max_rows <- row_limit(max_rows)
  }
  list(arguments = named_arguments(arguments), siteArguments = by_site, returns = returns, maxRows = max_rows)
}

named_arguments <- function(arguments) {
  if (!is.list(arguments) || (length(arguments) > 0 && !is_named(arguments))) {
    fail("Every argument of a site function needs its name, as in sites$newton(beta = beta).")
  }
  for (name in names(Filter(loses_logic, arguments))) {
    fail(
      "The argument '", name, "' has logical values with NA or in a data frame. They would arrive as 0 and 1, which as an index are row ",
      "numbers. Send a logical vector without NA, or convert them with as.integer()."
    )
  }
  as_map(arguments)
}

loses_logic <- function(value, is_column = FALSE) {
  if (is.list(value)) {
    return(any(vapply(unclass(value), loses_logic, NA, is_column = is.data.frame(value))))
  }
  is.logical(value) && !all(is.na(value)) && (is_column || anyNA(value))
}

fail_call <- function(outcome) {
  text <- if (is_event(outcome, "cancelled")) "The call was cancelled." else outcome[["message"]]
  faults <- data.frame(site = vapply(outcome[["faults"]], `[[`, "", "site"), kind = vapply(outcome[["faults"]], `[[`, "", "kind"))
  stop(errorCondition(text, exit_code = 1L, faults = faults, class = c("demofl_site_error", "demofl_error")))
}

# Interrupts wait while a line is sent or read, so that `is_waiting` always says whether an outcome is still to come.
begin <- function(driver, command) {
  suspendInterrupts({
    send(driver, command)
    driver$is_waiting <- TRUE
  })
}

# If the program has ended, reading its output gives the reason.
send <- function(driver, command) {
  try(driver$program$process$write_input(charToRaw(paste0(as_utf8(json_of(command)), "\n"))), silent = TRUE)
}

await_outcome <- function(driver) {
  program <- driver$program
  while (has_output(program)) {
    suspendInterrupts({
      events <- read_events(program)
      outcome <- Find(function(event) is_event(event, c("opened", "answered", "callFailed", "cancelled", "closed")), events)
      driver$is_waiting <- is.null(outcome)
    })
    show_messages(program, only_due = is.null(outcome))
    for (event in Filter(function(event) driver$progress && is_event(event, "progress"), events)) {
      message("After ", round(event[["seconds"]]), " s: ", event[["text"]])
    }
    if (!is.null(outcome)) {
      return(outcome)
    }
  }
  end_driver(driver)
  check_exit(program)
  fail("The program demofl has ended without an answer.", exit_code = 1L)
}

cancel_call <- function(driver) {
  if (driver$is_waiting && !is.null(driver$program)) {
    send(driver, list(op = "cancel"))
    await_outcome(driver)
  }
}

close.demofl_sites <- function(con, ...) {
  driver <- driver_of(con)
  program <- driver$program
  if (is.null(program)) {
    return(invisible())
  }
  on.exit(end_driver(driver))
  invisible(with_diagnostics(program$diagnostics, notes = driver$progress, work = {
    cancel_call(driver)
    begin(driver, list(op = "close"))
    await_outcome(driver)
    while (has_output(program)) read_events(program)
    check_exit(program)
  }))
}

site_versions <- function(sites) {
  versions <- driver_of(sites)$versions
  data.frame(
    site = rep(as.character(names(versions)), lengths(versions)),
    package = as.character(unlist(lapply(versions, names))),
    version = as.character(unlist(versions))
  )
}

detach_sites <- function(sites) {
  leave_open(driver_of(sites))
}

leave_open <- function(driver) {
  if (!is.null(driver$program) && driver$is_kept) {
    message("Job ", driver$job, " stays open. To resume it, add job = ", driver$job, " to open_sites().")
  }
  end_driver(driver)
}

end_driver <- function(driver) {
  program <- driver$program
  driver$program <- NULL
  on.exit(unlink(driver$scratch, recursive = TRUE))
  if (!is.null(program)) {
    stop_program(program)
  }
  invisible()
}

driver_of <- function(sites) {
  if (!inherits(sites, "demofl_sites")) {
    fail("sites is the value of open_sites(), and this one has the class ", class(sites)[1], ".")
  }
  attr(sites, "driver")
}

`$.demofl_sites` <- function(x, name) {
  driver <- driver_of(x)
  if (name == "job") {
    return(driver$job)
  }
  if (length(driver$kinds) > 0 && !name %in% names(driver$kinds)) {
    fail("The code has no site function '", name, "'. It has: ", toString(names(driver$kinds)), ".")
  }
  function(...) call_sites(x, name, list(...))
}

print.demofl_sites <- function(x, ...) {
  driver <- driver_of(x)
  state <- if (is.null(driver$program)) "closed" else "open"
  writeLines(c(paste0("<DemoFl sites of job ", driver$job, ": ", state, ">"), sprintf("  %s (%s)", names(driver$kinds), driver$kinds)))
  invisible(x)
}
