# A service's projects. A project in R is a copy of its state at one moment, with no connection, so a result can keep it.

propose_project <- function(service, file = NULL, ..., wait = FALSE, progress = TRUE, timeout = Inf) {
  if (!is.null(file) && !is_text(file)) {
    fail("file is the path of a project file. Name every other argument, as in name = \"breast\".")
  }
  caller <- list(call = sys.call(), env = parent.frame())
  request <- new_request(NULL, captured_keys(caller, ...), caller$env)
  if (progress) {
    show_filled(request)
  }
  scratch <- new_scratch()
  on.exit(unlink(scratch, recursive = TRUE))
  arguments <- c("project", "propose", job_arguments(file, request$keys, scratch))
  diagnostics <- new_diagnostics()
  with_diagnostics(diagnostics, notes = progress, work = {
    ask <- function() ask_service(service, arguments, diagnostics)[[1]]
    project <- new_project(if (progress) ask() else suppressMessages(ask()))
    if (wait) await_owners(service, project, progress, timeout) else project
  })
}

# The proposal is a job, which succeeds once every owner has approved it.
await_owners <- function(service, project, progress, timeout) {
  scratch <- new_scratch()
  on.exit(unlink(scratch, recursive = TRUE))
  proposal <- new_job(service, project$number, new_diagnostics())
  arguments <- c(job_command(proposal, "logs"), service_options(service, scratch), follow_flags)
  remedy <- "It stays proposed: call propose_project() again to wait for it."
  deadline <- Sys.time() + timeout
  check_deadline <- function() {
    if (Sys.time() >= deadline) {
      fail("The project ", project$name, " was not approved in time. ", remedy, exit_code = 1L, class = "demofl_timeout")
    }
  }
  show_progress <- progress_printer(progress)
  on_event <- function(event) {
    if (is_event(event, "waiting")) {
      show_progress(event)
    }
    if (is_current_refusal(proposal, event)) {
      fail("The project ", project$name, " is refused: ", event[["reason"]], ".", exit_code = 1L)
    }
  }
  say_how_to_continue <- function(interrupt) message("The project ", project$name, " is not approved yet. ", remedy)
  withCallingHandlers(run_program(arguments, proposal$diagnostics, on_event, check_deadline), interrupt = say_how_to_continue)
  get_project(service, project$number)
}

projects <- function(service) {
  diagnostics <- new_diagnostics()
  with_diagnostics(diagnostics, {
    listed <- lapply(ask_service(service, c("project", "list"), diagnostics)[[1]][["projects"]], new_project)
    texts <- function(field) vapply(listed, function(project) as.character(project[[field]]), "")
    data.frame(
      number = as.integer(texts("number")), name = texts("name"), author = texts("author"), ends = as.Date(texts("ends")),
      sites = vapply(listed, function(project) nrow(project$sites), 0L),
      approved = vapply(listed, function(project) sum(project$sites$state %in% c("approved", "unavailable")), 0L),
      purpose = texts("purpose")
    )
  })
}

get_project <- function(service, project) {
  is_number <- is.numeric(project) && length(project) == 1
  if (!is_project(project) && !is_text(project) && !is_number) {
    fail("project is a name or a number, as projects() lists it, or the value of propose_project() or get_project().")
  }
  diagnostics <- new_diagnostics()
  with_diagnostics(diagnostics, {
    found <- new_project(ask_service(service, c("project", "show", setting_text(project, "project")), diagnostics)[[1]])
    # Every service has its own numbers.
    if (is_project(project) && found$id != project$id) {
      fail("The project ", project$name, " is of another service. Propose it to this one, or give its name.")
    }
    found
  })
}

is_project <- function(value) {
  inherits(value, "demofl_project")
}

# Only its number reaches the program, which cannot tell that a project was found at another service.
require_own_project <- function(service, request) {
  if (is_project(request$keys[["project"]])) {
    get_project(service, request$keys[["project"]])
  }
}

# A job's own schema, or else that of its project. NULL if this machine cannot see it.
job_schema <- function(keys, service) {
  project <- keys[["project"]]
  if (!is.null(keys[["schema"]]) || is.null(project) || identical(project, "none")) {
    return(read_schema(keys[["schema"]]))
  }
  if (is_project(project)) {
    return(project$schema)
  }
  if (!is.null(service)) get_project(service, project)$schema
}

# The program's names of the limits, and R's.
limit_names <- c(questions = "questions", calls = "calls", numbers = "numbers", releasedRows = "released_rows", rounds = "rounds")

new_project <- function(json) {
  project <- list(
    name = json[["name"]], number = json[["number"]], id = json[["id"]], author = json[["author"]], purpose = json[["purpose"]],
    analysts = as.character(json[["analysts"]]), work = as.character(json[["work"]]), ends = as.Date(json[["ends"]]),
    dataset = json[["dataset"]], where = json[["where"]], min_sites = json[["minSites"]], leaders = json[["leaders"]],
    risk = json[["risk"]], free_arguments = json[["freeArguments"]], exact_curves = isTRUE(json[["exactCurves"]]),
    limits = limits_of(json[["limits"]]),
    schema = json[["schema"]], columns = project_columns(json), sites = project_sites(json[["standing"]])
  )
  structure(project, class = "demofl_project")
}

# A site reports its limits only once it has approved.
limits_of <- function(counts) {
  limits <- vapply(names(limit_names), function(name) as.double(c(counts[[name]], NA)[1]), 0)
  stats::setNames(limits, limit_names)
}

project_columns <- function(json) {
  fields <- unname(fields_of(json[["schema"]])[as.character(json[["columns"]])])
  texts <- function(key) vapply(fields, function(field) as.character(c(field[[key]], "")[1]), "")
  categories <- vapply(fields, function(field) toString(categories_of(field)), "")
  data.frame(name = texts("name"), type = texts("type"), categories = categories, title = texts("title"), unit = texts("unit"))
}

project_sites <- function(standing) {
  texts <- function(key) vapply(standing, function(site) paste(unlist(site[[key]]), collapse = "; "), "")
  remaining <- do.call(rbind, lapply(standing, function(site) limits_of(site[["remaining"]])))
  data.frame(site = texts("site"), state = texts("state"), remaining, reason = texts("reason"), narrowed = texts("narrowed"))
}

print.demofl_project <- function(x, ...) {
  terms <- c(
    purpose = x$purpose, analysts = toString(x$analysts), work = toString(x$work), ends = format(x$ends), dataset = x$dataset,
    cohort = x$where, columns = toString(x$columns$name)
  )
  terms <- terms[nzchar(terms)]
  sites <- x$sites
  remarks <- c(paste0(sites$site, ": ", sites$reason), paste0(sites$site, " has narrowed it: ", sites$narrowed))
  has_remark <- nzchar(c(sites$reason, sites$narrowed))
  limits <- unlist(limits_of_work[x$work], use.names = FALSE)
  in_utf8({
    writeLines(paste0("<DemoFl project ", x$name, ": number ", x$number, ", by ", x$author, ">"))
    writeLines(formatDL(names(terms), terms, style = "list", indent = 2))
    writeLines(c("", "Each site's decision, and the limits that remain:"))
    print(format(sites[c("site", "state", limits)], scientific = FALSE), row.names = FALSE)
    writeLines(remarks[has_remark])
  })
  invisible(x)
}

limits_of_work <- list(studies = "questions", functions = c("calls", "numbers", "released_rows"), training = "rounds")
