# The job queue of a server that runs with --service. Every call connects anew, so there is nothing to close.

connect <- function(server = NULL, token = NULL, token_file = NULL, tls_ca = NULL, tls_cert = NULL, tls_key = NULL, proxy = NULL,
                    profile = NULL) {
  if (!is.null(token) && (!is_text(token) || !is.null(token_file))) {
    fail("Give either a token, as one string, or a token_file.")
  }
  files <- Filter(Negate(is.null), list(token_file = token_file, tls_ca = tls_ca, tls_cert = tls_cert, tls_key = tls_key))
  files <- lapply(files, normalizePath, mustWork = FALSE)
  if (is.null(c(server, profile, token, token_file, tls_cert))) {
    # Chosen once, so that a later change of the default cannot send this service's calls to another federation.
    profile <- default_profile()
  }
  options <- c(list(server = server, profile = profile, proxy = proxy), files)
  # In an environment, the token is not shown by str() or in a traceback.
  service <- structure(list(options = options, secret = list2env(list(token = token))), class = "demofl_service")
  jobs(service)
  service
}

default_profile <- function() {
  if (nzchar(Sys.getenv("DEMOFL_PROFILE"))) {
    return(Sys.getenv("DEMOFL_PROFILE"))
  }
  profiles <- ask_program(c("profile", "list"), new_diagnostics())[[1]][["profiles"]]
  default <- Find(function(profile) profile[["default"]], profiles)
  if (is.null(default)) "none" else default[["name"]]
}

# A token goes into a file, because other users can read a command line.
service_options <- function(service, scratch) {
  if (!inherits(service, "demofl_service")) {
    fail("service is the value of connect(), and this one has the class ", class(service)[1], ".")
  }
  options <- service$options
  if (!is.null(service$secret$token)) {
    options$token_file <- file.path(scratch, "token")
    file.create(options$token_file)
    Sys.chmod(options$token_file, "0600")
    write_text(service$secret$token, options$token_file)
  }
  flags_of(options)
}

ask_service <- function(service, arguments, diagnostics) {
  scratch <- new_scratch()
  on.exit(unlink(scratch, recursive = TRUE))
  ask_program(c(arguments, service_options(service, scratch)), diagnostics)
}

jobs <- function(service) {
  diagnostics <- new_diagnostics()
  with_diagnostics(diagnostics, {
    listed <- ask_service(service, c("job", "list"), diagnostics)
    texts <- function(field) vapply(listed, function(job) as.character(job[[field]]), "")
    data.frame(
      number = as.integer(texts("number")), name = texts("name"), state = state_name(texts("state")), author = texts("author"),
      submitted = .POSIXct(as.double(texts("submittedUnixMs")) / 1000), reason = texts("reason"), waiting = texts("waiting")
    )
  })
}

state_name <- function(state) {
  tolower(sub("^JOB_STATE_", "", state))
}

nodes <- function(service) {
  diagnostics <- new_diagnostics()
  with_diagnostics(diagnostics, {
    listed <- ask_service(service, "status", diagnostics)[[1]][["nodes"]]
    data.frame(
      name = vapply(listed, `[[`, "", "name"),
      online = vapply(listed, function(node) node[["inRun"]] || !node[["left"]], NA),
      datasets = vapply(listed, function(node) toString(node[["datasets"]]), "")
    )
  })
}

submit <- function(service, job = NULL, ..., name = NULL) {
  caller <- list(call = sys.call(), env = parent.frame())
  request <- new_request(job, captured_keys(caller, ...), caller$env, service = service)
  request$origin <- service_origin(substitute(service), name)
  submit_request(service, request, name, progress = TRUE)
}

submit_request <- function(service, request, name, progress) {
  require_own_project(service, request)
  scratch <- new_scratch()
  on.exit(unlink(scratch, recursive = TRUE))
  if (is.null(name) && is.null(request$file)) {
    name <- request$keys[["task"]]
  }
  arguments <- c("job", "submit", request_arguments(request, scratch), flags_of(list(name = name)))
  if (progress) {
    show_filled(request)
  }
  diagnostics <- new_diagnostics()
  with_diagnostics(diagnostics, {
    job <- new_job(service, ask_service(service, arguments, diagnostics)[[1]][["number"]], diagnostics)
    job$request <- request
    job
  })
}

get_job <- function(service, number) {
  job <- new_job(service, number, new_diagnostics())
  job_record(job)
  job
}

new_job <- function(service, number, diagnostics) {
  if (!is.numeric(number) || length(number) != 1) {
    fail("number is a job's number, as jobs() lists it.")
  }
  structure(list(service = service, number = number, diagnostics = diagnostics, told = new.env()), class = "demofl_job")
}

require_job <- function(job) {
  if (!inherits(job, "demofl_job")) {
    fail("job is the value of submit() or get_job(), and this one has the class ", class(job)[1], ".")
  }
}

job_command <- function(job, command) {
  require_job(job)
  c("job", command, number_text(job$number))
}

ask_about <- function(job, command, ...) {
  arguments <- c(job_command(job, command), ...)
  ask_service(job$service, arguments, job$diagnostics)[[1]]
}

# Following and downloading the job issue its warnings.
job_record <- function(job) {
  ask_service(job$service, job_command(job, "show"), new_diagnostics())[[1]]
}

follow <- function(job, folder = NULL, progress = TRUE, timeout = Inf) {
  scratch <- new_scratch()
  on.exit(unlink(scratch, recursive = TRUE))
  arguments <- c(job_command(job, "logs"), service_options(job$service, scratch), follow_flags)
  if (!is.null(folder) && length(dir(folder)) > 0) {
    fail(folder, " is not empty. Name a new folder.")
  }
  deadline <- Sys.time() + timeout
  check_deadline <- function() {
    if (Sys.time() >= deadline) {
      fail("Job ", job$number, " has not ended in time. It stays in the queue: follow it again.", exit_code = 1L, class = "demofl_timeout")
    }
  }
  show_progress <- progress_printer(progress)
  on_event <- function(event) {
    show_progress(event)
    check_refusal(job, event)
  }
  say_how_to_continue <- function(interrupt) {
    message("Job ", job$number, " continues. Give get_job(service, ", job$number, ") to follow() or stop_job().")
  }
  with_diagnostics(job$diagnostics, notes = progress, work = {
    withCallingHandlers(run_program(arguments, job$diagnostics, on_event, check_deadline), interrupt = say_how_to_continue)
    fetch_result(job, folder)
  })
}

# Events are replayed from the job's start, so the job's record says whether a refusal still holds.
is_current_refusal <- function(job, event) {
  is_refusal <- is_event(event, "waiting") && isTRUE(event[["refused"]])
  is_refusal && identical(job_record(job)[["waiting"]], event[["reason"]])
}

check_refusal <- function(job, event) {
  if (is.null(job$told$refusal) && is_current_refusal(job, event)) {
    job$told$refusal <- TRUE
    fail(
      "Job ", job$number, " cannot begin: ", event[["reason"]], ". It stays queued in case the owners allow it. ",
      "Follow it again then, or end it with stop_job().",
      exit_code = 1L
    )
  }
}

download <- function(job, folder = NULL) {
  require_job(job)
  with_diagnostics(job$diagnostics, fetch_result(job, folder))
}

fetch_result <- function(job, folder) {
  if (is.null(folder)) {
    folder <- new_folder(paste0("job-", job$number))
    on.exit(if (length(dir(folder, all.files = TRUE, no.. = TRUE)) == 0) unlink(folder, recursive = TRUE))
  }
  downloaded <- ask_about(job, "download", paste0("--out=", path.expand(folder)))
  result <- with_request(load_result(downloaded[["folder"]], job$diagnostics), job[["request"]])
  result$diagnostics <- diagnostics_frame(job$diagnostics$found)
  result
}

resume <- function(job) {
  change_job(job, "resume")
}

stop_job <- function(job) {
  change_job(job, "stop")
}

change_job <- function(job, command) {
  ask_about(job, command)
  invisible(with_diagnostics(job$diagnostics, job))
}

print.demofl_service <- function(x, ...) {
  place <- if (is.null(x$options$server)) paste("profile", toString(x$options$profile)) else toString(x$options$server)
  writeLines(paste0("<DemoFl service: ", place, ">"))
  invisible(x)
}

print.demofl_job <- function(x, ...) {
  record <- job_record(x)
  remarks <- Filter(nzchar, c(state_name(record[["state"]]), record[["reason"]], record[["waiting"]]))
  writeLines(paste0("<DemoFl job ", x$number, ": ", paste(remarks, collapse = "; "), ">"))
  invisible(x)
}
