# Turns R's values into the program's options. The program alone knows and validates the keys.

# The options for a job file or a list of keys, and for further keys. A schema that is a list becomes a file in `folder`.
job_arguments <- function(job, settings, folder) {
  keys <- job_keys(merged_keys(job, settings))
  if (is.list(keys[["schema"]])) {
    file <- file.path(folder, "job-schema.json")
    # A run that is resumed keeps its own.
    if (!has_begun(folder)) {
      write_text(json_of(keys[["schema"]], pretty = TRUE), file)
    }
    keys[["schema"]] <- file
  }
  texts <- vapply(keys, function(value) if (is_text(value)) value else json_of(value), "")
  c(if (is_text(job)) path.expand(job), sprintf("--set=%s=%s", names(keys), texts))
}

# `settings` override those of a `job` that is a list.
merged_keys <- function(job, settings) {
  if (!is.null(job) && !is.list(job) && !is_text(job)) {
    fail("job is a job file or a list of job keys. Name every other argument, as in formula = died ~ age.")
  }
  keys <- named_keys(settings)
  listed <- if (is.list(job)) named_keys(job)
  c(listed[setdiff(names(listed), names(keys))], keys)
}

# The keys that are set, as a job file spells them.
named_keys <- function(settings) {
  settings <- Filter(Negate(is.null), settings)
  if (length(settings) > 0 && !is_named(settings)) {
    fail("Every job key needs a name, as in formula = died ~ age.")
  }
  keys <- key_names(settings)
  if (anyDuplicated(keys)) {
    fail("The job key ", keys[anyDuplicated(keys)], " is given twice.")
  }
  stats::setNames(settings, keys)
}

key_names <- function(settings) {
  gsub("[_.]", "-", names(settings))
}

# Each value is a text, or a list for JSON.
job_keys <- function(settings) {
  keys <- named_keys(settings)
  stats::setNames(Map(key_value, names(keys), keys), names(keys))
}

key_value <- function(key, value) {
  if (key %in% c("schema", "config") && is.list(value)) {
    return(value)
  }
  if (key == "where" && is.logical(value)) {
    fail("R has evaluated the condition of where. Put a tilde before it, as in where = ~ age >= 55.")
  }
  if (key == "questions" && is.list(value)) {
    require_questions(value)
    return(lapply(value, job_keys))
  }
  if (key == "derive" && is_named(value) && !is.language(value)) {
    lapply(value, require_no_vector, key)
    columns <- vapply(derived_names(value), quoted_name, "")
    return(paste(columns, "=", vapply(value, setting_text, "", key = key), collapse = "; "))
  }
  if (key == "at" && !is.null(names(value)) && !is.language(value)) {
    return(paste(unlist(Map(at_item, names(value), value)), collapse = "; "))
  }
  if (key %in% c("by", "weights", "where", "score", "outcome")) {
    require_no_vector(value, key)
  }
  is_several <- !is.language(value) && !is.function(value) && !is.object(value) && (is.list(value) || length(value) != 1)
  if (!is_several) {
    return(setting_text(value, key))
  }
  if (length(value) == 0) {
    fail("The job key ", key, " is empty. Give it a value, or leave it out.")
  }
  lapply(unname(value), setting_text, key = key)
}

# An item without a name is a column, all of whose categories are set in turn.
at_item <- function(name, values) {
  if (!nzchar(name)) {
    return(setting_text(values, "at"))
  }
  if (!is.atomic(values) || anyNA(values)) {
    fail("at takes numbers and categories, as in at = list(arm = c(\"control\", \"drug\"), age = 60).")
  }
  texts <- if (is.numeric(values)) number_text(values) else if (is.logical(values)) values else lapply(as.character(values), quoted_text)
  sprintf("%s = c(%s)", quoted_name(name), toString(texts))
}

require_no_vector <- function(value, key) {
  if (is.atomic(value) && length(value) > 1) {
    fail(
      "The job key ", key, " has ", length(value), " values, and takes one column or expression. ",
      "A job cannot have a value for each row, so name the sites' column, as in ~ age."
    )
  }
}

require_questions <- function(questions) {
  if (!is_named(questions) || !all(vapply(questions, is.list, NA))) {
    fail("questions is a named list of lists, such as list(baseline = list(task = \"table-one\", by = \"arm\")).")
  }
}

setting_text <- function(value, key) {
  if (is.language(value)) {
    return(expression_text(value))
  }
  if (key == "family" && (is.function(value) || inherits(value, "family"))) {
    return(family_name(value))
  }
  if (inherits(value, "demofl_result")) {
    return(model_file(value))
  }
  if (is_project(value)) {
    return(number_text(value$number))
  }
  if (!is.atomic(value) || anyNA(value)) {
    given <- if (is.atomic(value)) "NA" else class(value)[1]
    fail("The job key ", key, " takes text, numbers, TRUE, FALSE or a formula, and no ", given, ".")
  }
  if (inherits(value, "difftime")) {
    return(sprintf("%.0fms", 1000 * as.numeric(value, units = "secs")))
  }
  if (is.numeric(value)) {
    value <- number_text(value)
  } else if (is.logical(value)) {
    value <- tolower(value)
  }
  paste(unescaped(value), collapse = ",")
}

family_name <- function(family) {
  if (is.function(family)) {
    family <- family()
  }
  known <- c(
    "gaussian identity" = "gaussian", "binomial logit" = "binomial", "binomial log" = "log-binomial",
    "poisson log" = "poisson", "quasipoisson log" = "quasipoisson"
  )
  name <- unname(known[paste(family$family, family$link)])
  if (is.na(name)) {
    fail(
      "There is no family ", family$family, " with the link ", family$link, ". Use gaussian, binomial, binomial(\"log\"), poisson, ",
      "quasipoisson or \"negative-binomial\", or write the model as site functions."
    )
  }
  name
}

# 15 digits if they give the same number back, and otherwise 17. R's own parser does not always round correctly, so it cannot tell.
number_text <- function(numbers) {
  texts <- sprintf("%.15g", as.double(numbers))
  finite <- which(is.finite(numbers))
  parsed <- unlist(jsonlite::parse_json(paste0("[", paste(texts[finite], collapse = ","), "]")))
  inexact <- finite[parsed != numbers[finite]]
  texts[inexact] <- sprintf("%.17g", numbers[inexact])
  texts
}

# A vector of length one is a scalar, and a list without names is an array.
json_of <- function(value, pretty = FALSE) {
  exact <- function(item) {
    if (is.list(item)) {
      return(lapply(item, exact))
    }
    if (!is.numeric(item)) {
      return(if (is.character(item)) as_utf8(item) else item)
    }
    if (!all(is.finite(item))) {
      fail("Settings are sent as JSON, which has no NA, NaN or Inf.")
    }
    numbers <- lapply(number_text(item), structure, class = "json")
    if (length(item) == 1) numbers[[1]] else numbers
  }
  as.character(jsonlite::toJSON(exact(value), auto_unbox = TRUE, null = "null", json_verbatim = TRUE, pretty = pretty))
}

# TRUE is a bare flag, FALSE and NULL are left out, and a vector repeats its option.
flags_of <- function(options) {
  if (length(options) > 0 && !is_named(options)) {
    fail("Every option needs a name, as in list(keep_checkpoints = \"all\").")
  }
  flag_of <- function(name, value) {
    if (is.logical(value)) paste0("--", name)[isTRUE(value)] else sprintf("--%s=%s", name, vapply(value, setting_text, "", key = name))
  }
  as.character(unlist(Map(flag_of, gsub("_", "-", names(options)), options)))
}

is_text <- function(value) {
  is.character(value) && length(value) == 1 && !is.na(value)
}

write_text <- function(text, path) {
  writeLines(as_utf8(text), path, useBytes = TRUE)
}
