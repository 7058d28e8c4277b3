# A whole federation on this machine, and the tables that it reads.

rehearse <- function(parties = NULL, job = NULL, ..., folder = NULL, resume = FALSE, progress = TRUE, options = list()) {
  if (resume && is.null(folder)) {
    fail("resume = TRUE needs the folder of the run to continue.")
  }
  scratch <- new_scratch()
  on.exit(unlink(scratch, recursive = TRUE))
  is_new <- is.null(folder) || !dir.exists(folder)
  folder <- if (is.null(folder)) new_folder(format(Sys.time(), "%Y%m%d-%H%M%S")) else made_folder(folder)
  on.exit(if (is_new && !has_begun(folder)) unlink(folder, recursive = TRUE), add = TRUE)

  settings <- list(...)
  if (is.data.frame(settings[["data"]])) {
    settings[["data"]] <- table_source(settings[["data"]], "data", scratch)
  }
  run_options <- flags_of(c(options, list(folder = folder, resume = resume)))
  arguments <- c("run", job_arguments(job, settings, folder), party_options(parties, scratch), run_options, follow_flags)
  say_how_to_resume <- function(interrupt) {
    if (has_begun(folder)) {
      message("Interrupted. To continue, add folder = ", deparse(folder), ", resume = TRUE.")
    }
  }
  diagnostics <- new_diagnostics()
  with_diagnostics(diagnostics, notes = progress, work = {
    withCallingHandlers(run_program(arguments, diagnostics, progress_printer(progress)), interrupt = say_how_to_resume)
    load_result(folder, diagnostics)
  })
}

draft_schema <- function(tables, target = NULL, person = NULL, file = NULL, public = NULL) {
  scratch <- new_scratch()
  on.exit(unlink(scratch, recursive = TRUE))
  draft <- file.path(scratch, "schema.json")
  tables <- if (is.data.frame(tables)) list(tables) else as.list(tables)
  if (length(tables) == 0) {
    fail("There are no tables. Give a data frame or a file, or a list of them.")
  }
  levels <- factor_levels(Filter(is.data.frame, tables))
  for (name in setdiff(public, names(levels))) {
    fail("public names factors of the data frames, and '", name, "' is none.")
  }
  labels <- if (is_named(tables)) names(tables) else paste0("table-", seq_along(tables))
  diagnostics <- new_diagnostics()
  with_diagnostics(diagnostics, {
    for (i in seq_along(tables)) {
      options <- if (i == 1) list(target = target) else list(with = draft)
      options <- c(options, list(person = person, out = draft, no_accept = is.data.frame(tables[[i]])))
      ask_program(c("data", "describe", table_source(tables[[i]], labels[i], scratch), flags_of(options)), diagnostics)
    }
    drafted <- jsonlite::read_json(draft)
    schema <- drafted
    schema$fields <- lapply(schema$fields, function(field) with_levels(field, levels[[field[["name"]]]], field[["name"]] %in% public))
    if (!identical(schema, drafted)) {
      write_text(json_of(schema, pretty = TRUE), draft)
    }
    if (!is.null(file) && !file.copy(draft, file, overwrite = TRUE)) {
      fail("Cannot write the schema to ", file, ".")
    }
    for (field in Filter(function(field) !is.null(field[["question"]]), schema[["fields"]])) {
      text <- paste0("Column '", field[["name"]], "' has an open question in the schema: ", field[["question"]])
      if (field[["name"]] %in% names(levels) && identical(field[["type"]], "string")) {
        text <- paste0(text, " To publish all of the factor's levels, add public = ", deparse(field[["name"]]), " to draft_schema().")
      }
      add_diagnostic(diagnostics, list(code = "schema-question-open", severity = "warning", subject = field[["name"]], text = text))
    }
    schema
  })
}

# The levels of each factor, in the order in which the frames first list them.
factor_levels <- function(frames) {
  found <- list()
  for (frame in frames) {
    for (name in names(Filter(is.factor, frame))) {
      found[[name]] <- union(found[[name]], as_utf8(levels(frame[[name]])))
    }
  }
  found
}

# The program hides rare categories, and appends those that the first table lacks, which would change the reference category.
with_levels <- function(field, levels, is_public) {
  if (is.null(levels) || !identical(field[["type"]], "string")) {
    return(field)
  }
  if (is_public) {
    field[c("rareAs", "question")] <- NULL
    field[["categories"]] <- as.list(setdiff(levels, c("", unlist(field[["missingValues"]]))))
  } else if (!is.null(field[["categories"]])) {
    field[["categories"]] <- field[["categories"]][order(match(field[["categories"]], levels))]
  }
  field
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
  write_parquet(table, path)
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
