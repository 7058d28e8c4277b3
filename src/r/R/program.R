# Finds the program demofl, and runs it as a child process that prints JSON lines.

how_to_get <- paste(
  "Unpack it from a release's archive for your platform, or install the .NET 11 SDK and use scripts/demofl in a clone.",
  "Then put it on the PATH, or name it with Sys.setenv(DEMOFL = \"/path/to/demofl\"). See docs/start/install.md."
)

# For long commands: events carry a line for people, and the command ends with this R session, even if that is killed.
follow_flags <- c("--with-text", "--exit-with-input")

# The package and the program must speak the same version of their protocol.
protocol_flag <- "--package-protocol"
protocol_version <- 2L

program_command <- function() {
  named <- Sys.getenv("DEMOFL")
  if (!nzchar(named)) {
    found <- unname(Sys.which("demofl"))
    if (!nzchar(found)) {
      fail("The program demofl is not installed, and this package needs it. ", how_to_get)
    }
    return(found)
  }
  words <- if (file.exists(named)) path.expand(named) else scan(text = named, what = "", quiet = TRUE)
  if (!file.exists(words[1]) && !nzchar(Sys.which(words[1]))) {
    fail("The variable DEMOFL names ", named, ", which does not exist. You need the program demofl. ", how_to_get)
  }
  if (length(words) == 1 && endsWith(words, ".dll")) c("dotnet", words) else words
}

# The child has a session of its own, so it does not get a terminal's Ctrl-C: R decides what stops.
start_program <- function(arguments, diagnostics) {
  words <- c(program_command(), arguments, "--json", "--diagnostics=json", paste0(protocol_flag, "=", protocol_version))
  process <- tryCatch(
    processx::process$new(words[1], unmarked(words[-1]), stdin = "|", stdout = "|", stderr = "|", encoding = "UTF-8"),
    error = function(error) fail("Cannot start ", words[1], ". ", how_to_get, "\n", conditionMessage(error))
  )
  list2env(list(process = process, arguments = arguments, diagnostics = diagnostics, messages = character()))
}

# In the C locale, processx would turn marked text into escapes such as <U+00E9>.
unmarked <- function(words) {
  words <- as_utf8(words)
  if (.Platform$OS.type == "unix") {
    Encoding(words) <- "unknown"
  }
  words
}

has_output <- function(program) {
  program$process$is_incomplete_output() || program$process$is_incomplete_error()
}

# Waits briefly, so that R can be interrupted, and returns the events that have arrived.
read_events <- function(program) {
  process <- program$process
  process$poll_io(100)
  # In this order, the warnings that were printed before an event arrive with it.
  lines <- process$read_output_lines()
  lines <- c(process$read_error_lines(), lines)
  events <- list()
  for (line in lines[nzchar(lines)]) {
    event <- if (startsWith(line, "{")) tryCatch(jsonlite::parse_json(line), error = function(error) NULL)
    if (is.null(event)) {
      hold_message(program, line)
    } else if (is_event(event, "diagnostic")) {
      add_diagnostic(program$diagnostics, event)
    } else {
      events[[length(events) + 1]] <- event
    }
  }
  events
}

# Log lines are shown a second late, because the last ones before a failure belong in the error alone.
hold_message <- function(program, line) {
  if (length(program$messages) == 0) {
    program$shown_at <- Sys.time() + 1
  }
  program$messages <- c(program$messages, line)
}

show_messages <- function(program, only_due = FALSE) {
  lines <- program$messages
  if (length(lines) > 0 && (!only_due || (Sys.time() > program$shown_at && program$process$is_alive()))) {
    program$messages <- character()
    message(native_text(paste(lines, collapse = "\n")))
  }
}

is_event <- function(event, kinds) {
  isTRUE(event[["event"]] %in% kinds)
}

# Raises unless the ended command has succeeded.
check_exit <- function(program, reason = NULL) {
  program$process$wait()
  code <- program$process$get_exit_status()
  if (code == 0) {
    show_messages(program)
    return(invisible())
  }
  lines <- c(utils::tail(program$messages, 40), sprintf("The job failed: %s.", reason))
  text <- if (length(lines) > 0) paste(lines, collapse = "\n") else paste0("The program demofl ended with exit code ", code, ".")
  if (grepl(protocol_flag, text, fixed = TRUE)) {
    text <- paste0(
      "The protocol versions differ: this package speaks version ", protocol_version, ", and the program demofl states none. ",
      "Upgrade the program. ", how_to_get
    )
  }
  # The caller wrote an argument, and not --set.
  for (setting in grep("^--set=", program$arguments, value = TRUE)) {
    text <- sub(paste0(sub("=", " ", setting), ": "), "", text, fixed = TRUE)
  }
  fail(text, exit_code = if (code %in% 2:4) code else 1L)
}

# Lets the command stop in order. Kills it and its children after 30 s, or at a second interrupt.
stop_program <- function(program) {
  process <- program$process
  if (!process$is_alive()) {
    return(invisible())
  }
  on.exit(process$kill())
  close(process$get_input_connection())
  if (.Platform$OS.type == "unix" || !"--exit-with-input" %in% program$arguments) {
    process$signal(tools::SIGTERM)
  }
  deadline <- Sys.time() + 30
  while (process$is_alive() && Sys.time() < deadline) {
    read_events(program)
  }
}

# Runs a command to its end. `check` is called ten times a second or more, and raises to stop waiting.
run_program <- function(arguments, diagnostics, on_event, check = function() NULL) {
  program <- start_program(arguments, diagnostics)
  on.exit(stop_program(program))
  reason <- NULL
  while (has_output(program)) {
    check()
    show_messages(program, only_due = TRUE)
    for (event in read_events(program)) {
      on_event(event)
      if (is_event(event, "finished")) {
        reason <- event[["reason"]]
      }
    }
  }
  check_exit(program, reason)
}

# Runs a short command, and returns the objects that it printed.
ask_program <- function(arguments, diagnostics) {
  printed <- list()
  run_program(arguments, diagnostics, function(event) printed[[length(printed) + 1]] <<- event)
  printed
}

routine_events <- c(
  "listening", "waitingForNodes", "leadersSeated", "keysReady", "calibrated", "leaderLost", "reorganising", "replaced", "resumed",
  "tenureOver", "roundTakenUp", "round", "warning"
)

# A function that shows each completed step, and every event that is not routine. The caller prints a query's result.
progress_printer <- function(progress) {
  done <- 0
  function(event) {
    step <- event[["progress"]]
    is_routine <- is_event(event, routine_events) || !is.null(event[["diagnostic"]]) || !is.null(event[["tables"]])
    if (progress && is_event(event, "round") && isTRUE(step[["done"]] > done)) {
      done <<- step[["done"]]
      message(step[["unit"]], " ", done, " of ", step[["total"]])
    } else if (progress && !is_routine && isTRUE(nzchar(event[["text"]]))) {
      message(native_text(event[["text"]]))
    }
  }
}

# A folder that only this user can read, for files that a command needs. The caller removes it.
new_scratch <- function() {
  folder <- tempfile("demofl-")
  dir.create(folder, mode = "0700")
  folder
}
