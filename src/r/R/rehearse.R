# A whole federation on this machine, and the tables that it reads.

rehearse <- function(parties = NULL, job = NULL, ..., folder = NULL, resume = FALSE, progress = TRUE, options = list()) {
  caller <- list(call = sys.call(), env = parent.frame())
  request <- new_request(job, captured_keys(caller, ...), caller$env, parties)
  request$origin <- rehearsal_origin(substitute(parties), substitute(list(...))[["data"]], progress, options)
  run_rehearsal(parties, request, folder, resume, progress, options)
}

run_rehearsal <- function(parties, request, folder, resume, progress, options) {
  if (resume && is.null(folder)) {
    fail("resume = TRUE needs the folder of the run to continue.")
  }
  scratch <- new_scratch()
  on.exit(unlink(scratch, recursive = TRUE))
  is_new <- is.null(folder) || !dir.exists(folder)
  folder <- if (is.null(folder)) new_folder(format(Sys.time(), "%Y%m%d-%H%M%S")) else made_folder(folder)
  on.exit(if (is_new && !has_begun(folder)) unlink(folder, recursive = TRUE), add = TRUE)

  frames <- frames_of(parties, request)
  sent <- request
  if (is.data.frame(request$keys[["data"]])) {
    sent$keys[["data"]] <- table_source(request$keys[["data"]], "data", scratch)
    request$keys[["data"]] <- NULL
  }
  sources <- party_options(parties, scratch)
  run_options <- flags_of(c(options, list(folder = folder, resume = resume)))
  arguments <- c("run", request_arguments(sent, folder), sources, run_options, follow_flags)
  if (progress) {
    show_filled(request)
  }
  say_how_to_resume <- function(interrupt) {
    if (has_begun(folder)) {
      message("Interrupted. To continue, add folder = ", deparse(folder), ", resume = TRUE.")
    }
  }
  diagnostics <- new_diagnostics()
  with_diagnostics(diagnostics, notes = progress, work = {
    withCallingHandlers(run_program(arguments, diagnostics, progress_printer(progress)), interrupt = say_how_to_resume)
    result <- load_result(folder, diagnostics)
    if (has_model(result) || length(result$questions) > 0) {
      request$checksums <- sort(checksums_of(c(sources, sent$keys[["data"]])))
    }
    result <- with_request(result, request)
    require_orders(result, frames)
    result$diagnostics <- diagnostics_frame(diagnostics$found)
    result
  })
}

frames_of <- function(parties, request) {
  Filter(is.data.frame, c(if (is.list(parties)) parties, list(request$keys[["data"]])))
}

# Tells anova() whether two rehearsals have read the same tables. A folder or a query has NA.
checksums_of <- function(sources) {
  paths <- sub(",[a-z]+=.*", "", sub("^--party=[^=]*=", "", sources))
  is_file <- utils::file_test("-f", paths)
  replace(rep(NA_character_, length(paths)), is_file, tools::md5sum(paths[is_file]))
}

party_options <- function(parties, scratch) {
  if (is.null(parties)) {
    return(character())
  }
  if (is.numeric(parties) && length(parties) == 1) {
    return(paste0("--set=parties=", number_text(parties)))
  }
  if (is.data.frame(parties) || length(parties) == 0) {
    fail("parties is a list with a data frame or a file for each site. To divide one data frame, use split(patients, ~ hospital).")
  }
  labels <- if (is.null(names(parties))) sprintf("node-%03d", seq_along(parties)) else names(parties)
  is_wrong <- !grepl("^[^=,:/\\\\]+$", labels) | duplicated(labels)
  if (any(is_wrong)) {
    fail("'", labels[is_wrong][1], "' cannot name a party. Give each its own name, of lower-case letters, digits and hyphens.")
  }
  paste0("--party=", labels, "=", unlist(Map(table_source, parties, labels, scratch)))
}

# A table as the program takes it. A data frame becomes a file with the label's name, which messages then show.
table_source <- function(table, label, scratch) {
  if (is_text(table)) {
    return(path.expand(table))
  }
  if (!is.data.frame(table)) {
    fail("The table '", label, "' has the class ", class(table)[1], ". Give a data frame or a file's path.")
  }
  path <- file.path(made_folder(tempfile("frame-", scratch)), paste0(gsub("[^[:alnum:]-]", "_", label), ".parquet"))
  write_parquet(plain_frame(table), path)
  paste0(path, ",decimal=point")
}

# Creates runs/STEM, or runs/STEM-2 and so on if that exists.
new_folder <- function(stem) {
  parent <- made_folder("runs")
  folder <- file.path(parent, stem)
  number <- 1
  while (!dir.create(folder, showWarnings = FALSE)) {
    if (!file.exists(folder)) {
      fail("Cannot create ", folder, ". Name another folder.")
    }
    number <- number + 1
    folder <- file.path(parent, paste0(stem, "-", number))
  }
  folder
}

made_folder <- function(folder) {
  dir.create(folder, showWarnings = FALSE, recursive = TRUE)
  if (!dir.exists(folder)) {
    fail("Cannot create ", folder, ". Name another folder.")
  }
  normalizePath(folder, winslash = "/")
}

# Whether the program has stored a run there.
has_begun <- function(folder) {
  any(file.exists(file.path(folder, c("journal", "ledger"))))
}
