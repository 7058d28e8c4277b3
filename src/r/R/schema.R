# Drafts a schema, with what the data frames declare about their columns, and reads one.

draft_schema <- function(tables, target = NULL, person = NULL, file = NULL, public = NULL) {
  scratch <- new_scratch()
  on.exit(unlink(scratch, recursive = TRUE))
  draft <- file.path(scratch, "schema.json")
  tables <- if (is.data.frame(tables)) list(tables) else as.list(tables)
  if (length(tables) == 0) {
    fail("There are no tables. Give a data frame or a file, or a list of them.")
  }
  declared <- declarations_of(Filter(is.data.frame, tables))
  public <- unescaped(public)
  for (name in Filter(function(name) is.null(declared[[name]]$levels), public)) {
    fail("public names factors of the data frames, and '", name, "' is none.")
  }
  labels <- if (is_named(tables)) names(tables) else paste0("table-", seq_along(tables))
  diagnostics <- new_diagnostics()
  with_diagnostics(diagnostics, {
    sources <- Map(function(table, label) table_source(with_coded_factors(table, declared), label, scratch), tables, labels)
    describe_all <- function(first_options) {
      for (i in seq_along(tables)) {
        options <- if (i == 1) first_options else list(with = draft)
        options <- c(options, list(person = person, out = draft, no_accept = is.data.frame(tables[[i]])))
        ask_program(c("data", "describe", sources[[i]], flags_of(options)), diagnostics)
      }
      jsonlite::read_json(draft)
    }
    drafted <- describe_all(list(target = target))
    # A later table may have added all categories that were rare in an earlier one.
    has_other <- vapply(drafted$fields, function(field) identical(field[["rareAs"]], "(other)"), NA)
    if (length(tables) > 1 && any(has_other)) {
      drafted <- describe_all(list(with = draft, reset_other = TRUE))
    }
    schema <- drafted
    schema$fields <- lapply(schema$fields, function(field) declared_field(field, declared[[field[["name"]]]], field[["name"]] %in% public))
    if (!identical(schema, drafted)) {
      write_text(json_of(schema, pretty = TRUE), draft)
    }
    if (!is.null(file) && !file.copy(draft, file, overwrite = TRUE)) {
      fail("Cannot write the schema to ", file, ".")
    }
    warn_of_questions(schema, declared, diagnostics)
    schema
  })
}

warn_of_questions <- function(schema, declared, diagnostics) {
  for (field in Filter(function(field) !is.null(field[["question"]]), schema[["fields"]])) {
    name <- field[["name"]]
    text <- paste0("Column '", name, "' has an open question in the schema: ", field[["question"]])
    if (!is.null(declared[[name]]$levels) && identical(field[["type"]], "string")) {
      text <- paste0(text, " To publish all of the factor's levels, add public = \"", name, "\" to draft_schema().")
    }
    add_diagnostic(diagnostics, list(code = "schema-question-open", severity = "warning", subject = name, text = text))
  }
}

# By its name, each column as a list of its vectors in the frames that have it.
columns_of <- function(frames) {
  columns <- unlist(lapply(unname(frames), as.list), recursive = FALSE)
  names <- unescaped(names(columns))
  distinct <- unique(names)
  stats::setNames(lapply(distinct, function(name) unname(columns[names == name])), distinct)
}

# The levels of a factor in the order of rbind(), which is that in which the frames first list them.
pooled_levels <- function(columns) {
  levels <- unlist(lapply(Filter(is.factor, columns), levels))
  if (!is.null(levels)) unique(trimws(unescaped(levels)))
}

declarations_of <- function(frames) {
  columns <- columns_of(frames)
  Map(columns, names(columns), f = function(own, name) {
    # REDCap's script adds the factor NAME.factor beside each coded column NAME, which alone has the label.
    coded <- columns[[sub("\\.factor$", "", name)]]
    labels <- category_labels(own)
    # Codes of 0 and 1 stay a yes-or-no column, which conditions and arithmetic can use.
    is_coded <- !is.null(labels) && !setequal(labels, c("0", "1"))
    list(
      levels = if (is_coded) unname(labels) else pooled_levels(own),
      is_coded = is_coded,
      is_ordered = any(vapply(own, is.ordered, NA)),
      labels = labels,
      title = text_attribute(c(own, coded), "label"),
      unit = text_attribute(own, "units"),
      missing = unique(unlist(lapply(own, missing_codes))),
      ranges = unique(Filter(length, lapply(own, missing_range)))
    )
  })
}

# The program would take the labelled codes for numbers.
with_coded_factors <- function(table, declared) {
  if (!is.data.frame(table)) {
    return(table)
  }
  table <- plain_frame(table)
  for (i in seq_along(table)) {
    column <- declared[[names(table)[i]]]
    if (isTRUE(column$is_coded)) {
      table[[i]] <- factor(code_texts(table[[i]]), column$levels)
    }
  }
  table
}

declared_field <- function(field, column, is_public) {
  if (is.null(column)) {
    return(field)
  }
  field <- with_missing(field, column)
  if (!is.null(column$levels)) {
    field <- with_levels(field, column, is_public)
  }
  if (!is.null(column$labels)) {
    field <- with_labels(field, column$labels)
  }
  field[["title"]] <- column$title
  if (!is.null(column$unit) && field[["type"]] %in% c("number", "integer")) {
    field[["unit"]] <- column$unit
  }
  field
}

# A file among the tables, or a frame without the declaration, may have made a category of a missing-value code.
with_missing <- function(field, column) {
  if (length(column$missing) > 0) {
    field[["missingValues"]] <- as.list(unique(c("", unlist(field[["missingValues"]]), column$missing)))
  }
  if (length(column$ranges) > 0) {
    field[["missingRanges"]] <- column$ranges
  }
  is_missing <- function(category) {
    number <- suppressWarnings(as.numeric(category))
    is_in <- function(range) isTRUE(number >= max(range$minimum, -Inf) && number <= min(range$maximum, Inf))
    category %in% column$missing || any(vapply(column$ranges, is_in, NA))
  }
  if (!is.null(field[["categories"]])) {
    field[["categories"]] <- Filter(Negate(is_missing), field[["categories"]])
  }
  field
}

# The program sees one table at a time, so it appends the levels that the first one lacks. It also hides rare categories.
with_levels <- function(field, column, is_public) {
  levels <- column$levels
  positions <- match(tolower(categories_of(field)), tolower(levels))
  if (identical(field[["type"]], "boolean") && isTRUE(positions[1] > positions[2])) {
    field[c("type", "categories")] <- list("string", as.list(categories_of(field)))
    field[c("falseValues", "trueValues")] <- NULL
  }
  if (!identical(field[["type"]], "string")) {
    return(field)
  }
  if (is_public) {
    field[c("rareAs", "question")] <- NULL
    field[["categories"]] <- as.list(setdiff(levels, c("", unlist(field[["missingValues"]]))))
  } else if (!is.null(field[["categories"]])) {
    field[["categories"]] <- field[["categories"]][order(match(field[["categories"]], levels))]
  }
  if (column$is_ordered && !is.null(field[["categories"]])) {
    field[["categoriesOrdered"]] <- TRUE
  }
  field
}

with_labels <- function(field, labels) {
  with_label <- function(value) if (value %in% labels) list(value = value, label = names(labels)[match(value, labels)]) else value
  categories <- categories_of(field)
  if (length(categories) > 0) {
    field[["categories"]] <- lapply(categories, with_label)
  }
  field
}

# A schema that is a list or a file on this machine; otherwise NULL, and the program says what is wrong with it.
read_schema <- function(schema) {
  if (is_text(schema) && file.exists(schema)) {
    schema <- tryCatch(suppressWarnings(jsonlite::read_json(schema)), error = function(error) NULL)
  }
  if (is.list(schema)) schema
}

fields_of <- function(schema) {
  fields <- Filter(function(field) is.list(field) && is_text(field[["name"]]), schema[["fields"]])
  if (length(fields) > 0) stats::setNames(fields, as_utf8(vapply(fields, `[[`, "", "name")))
}

# The key column, and those of free text.
identifiers_of <- function(schema) {
  is_free_text <- function(field) all(field[["type"]] %in% c("string", "any")) && length(categories_of(field)) == 0
  c(as_utf8(as.character(schema[["primaryKey"]])), names(Filter(is_free_text, fields_of(schema))))
}

# A field's categories in their order; for a yes-or-no column, its no and its yes.
categories_of <- function(field) {
  if (identical(field[["type"]], "boolean")) {
    return(c(c(unlist(field[["falseValues"]]), "no")[1], c(unlist(field[["trueValues"]]), "yes")[1]))
  }
  listed <- c(field[["categories"]], field[["constraints"]][["enum"]])
  vapply(listed, function(category) as.character(if (is.list(category)) category[["value"]] else category), "", USE.NAMES = FALSE)
}
