# The result of a rehearsal or of a downloaded job. Each question of a plan is a result too.

read_result <- function(folder) {
  diagnostics <- new_diagnostics()
  with_diagnostics(diagnostics, load_result(folder, diagnostics))
}

load_result <- function(folder, diagnostics) {
  read_stored <- function(name) if (file.exists(file.path(folder, name))) jsonlite::read_json(file.path(folder, name))
  report <- read_stored("report.json")
  json <- read_stored("result.json")
  if (is.null(report) && is.null(json)) {
    fail(folder, " has no report.json. Name the folder of a run, or of a downloaded job that has run.")
  }
  # Events are replayed from a job's start, and only the stored result says whether an interruption still matters.
  diagnostics$found <- Filter(function(found) found[["code"]] != "fit-interrupted", diagnostics$found)
  for (found in c(stored_diagnostics(report), stored_diagnostics(json))) {
    add_diagnostic(diagnostics, found)
  }
  result <- new_result(json, normalizePath(folder, winslash = "/"), diagnostics$found)
  result$report <- report
  for (name in names(json[["questions"]])) {
    answer <- json[["questions"]][[name]]
    answer$shown <- Filter(function(table) startsWith(table[["name"]], paste0(name, "-")), json[["shown"]])
    result$questions[[name]] <- new_result(answer, result$folder, stored_diagnostics(answer), question = name)
  }
  result
}

# A result of an earlier release has only the texts of its warnings.
stored_diagnostics <- function(stored) {
  if (!is.null(stored[["diagnostics"]])) {
    return(stored[["diagnostics"]])
  }
  lapply(stored[["warnings"]], function(text) list(code = "uncoded", severity = "warning", subject = text, text = text))
}

new_result <- function(json, folder, found, question = NULL) {
  tables <- lapply(json[["tables"]], function(table) frame_of(unlist(table[["columns"]]), table[["rows"]]))
  names(tables) <- vapply(json[["tables"]], `[[`, "", "name")
  columns <- c("code", "severity", "subject", "text")
  diagnostics <- frame_of(columns, lapply(unname(found), `[`, columns))
  diagnostics[] <- lapply(diagnostics, as.character)
  fields <- list(tables = tables, questions = list(), notes = as.character(json[["notes"]]), diagnostics = diagnostics)
  structure(c(fields, list(folder = folder, json = json)), question = question, class = "demofl_result")
}

# Suppressed and undefined cells are null in JSON, and NA here. Counts are doubles, whose products do not overflow.
frame_of <- function(columns, rows) {
  column_at <- function(index) {
    cells <- unlist(lapply(rows, function(row) if (is.null(row[[index]])) NA else row[[index]]))
    if (is.numeric(cells) || all(is.na(cells))) as.double(cells) else cells
  }
  list2DF(stats::setNames(lapply(seq_along(columns), column_at), columns), nrow = length(rows))
}

print.demofl_result <- function(x, ...) {
  report <- file.path(x$folder, "result.txt")
  if (!is.null(attr(x, "question"))) {
    print_question(x)
  } else if (file.exists(report)) {
    writeLines(readLines(report, encoding = "UTF-8"))
  } else {
    writeLines(c(x$report[["reason"]], paste("The model and its report are in", x$folder)))
  }
  invisible(x)
}

print_question <- function(answer) {
  writeLines(paste0(attr(answer, "question"), ": ", answer$json[["title"]]))
  for (table in answer$json[["shown"]]) {
    cells <- lapply(table[["rows"]], lapply, function(cell) if (is.null(cell)) "" else format(cell, digits = 4))
    writeLines(c("", sub("^[^:]*: ", "", table[["title"]])))
    print(frame_of(unlist(table[["columns"]]), cells), row.names = FALSE, right = FALSE)
  }
  print_remarks(answer)
}

print_remarks <- function(result) {
  warnings <- result$diagnostics[result$diagnostics$severity != "note", ]
  writeLines(c("", result$notes, sprintf("Warning: %s [%s]", warnings$text, warnings$code)))
}

summary.demofl_result <- function(object, question = NULL, ...) {
  chkDots(...)
  if (!is.null(question)) {
    object <- question_of(object, question)
  }
  table <- object$tables[["coefficients"]]
  if (is.null(table)) {
    return(object)
  }
  statistic <- if (is.finite(freedom_of(object))) "t" else "z"
  columns <- c("Estimate", "Std. Error", paste(statistic, "value"), sprintf("Pr(>|%s|)", statistic))
  coefficients <- as.matrix(table[c("coefficient", "std. error", "statistic", "p")])
  dimnames(coefficients) <- list(table$term, columns)
  fields <- list(title = object$json[["title"]], coefficients = coefficients, notes = object$notes, diagnostics = object$diagnostics)
  structure(fields, class = "summary.demofl_result")
}

print.summary.demofl_result <- function(x, ...) {
  writeLines(c(x$title, ""))
  stats::printCoefmat(x$coefficients, ...)
  print_remarks(x)
  invisible(x)
}

coef.demofl_result <- function(object, question = NULL, ...) {
  table <- model_of(object, question)$tables[["coefficients"]]
  stats::setNames(table$coefficient, table$term)
}

vcov.demofl_result <- function(object, question = NULL, ...) {
  table <- model_of(object, question)$tables[["covariance"]]
  if (is.null(table)) {
    fail(
      "This result has no covariance matrix. It needs a regression or Cox formula, and at level strict it can be withheld. ",
      "Ask the question in a study plan, or use the standard errors of summary()."
    )
  }
  covariance <- as.matrix(table[-1])
  dimnames(covariance) <- list(table[[1]], table[[1]])
  covariance
}

confint.demofl_result <- function(object, parm, level = 0.95, question = NULL, ...) {
  chkDots(...)
  if (!is.numeric(level) || length(level) != 1 || !isTRUE(level > 0 && level < 1)) {
    fail("level is a number between 0 and 1, such as 0.95.")
  }
  model <- model_of(object, question)
  table <- model$tables[["coefficients"]]
  tails <- c(1 - level, 1 + level) / 2
  bounds <- table$coefficient + outer(table$`std. error`, stats::qt(tails, freedom_of(model)))
  dimnames(bounds) <- list(table$term, paste(format(100 * tails, trim = TRUE, scientific = FALSE, digits = 3), "%"))
  if (missing(parm)) {
    return(bounds)
  }
  if (is.character(parm) && !all(parm %in% table$term)) {
    fail("The model has no term '", setdiff(parm, table$term)[1], "'. Its terms are ", toString(table$term), ".")
  }
  bounds[parm, , drop = FALSE]
}

# A linear model without a random intercept has t tests. Infinite degrees of freedom give the normal distribution.
freedom_of <- function(model) {
  freedom <- model$json[["freedom"]]
  if (identical(model$json[["family"]], "gaussian") && !is.null(freedom)) freedom else Inf
}

question_of <- function(result, question) {
  if (!is_text(question) || !question %in% names(result$questions)) {
    known <- if (length(result$questions) > 0) toString(names(result$questions)) else "none"
    fail("This result has no question ", deparse1(question), ". Its questions are: ", known, ".")
  }
  result$questions[[question]]
}

model_of <- function(result, question) {
  if (!is.null(question)) {
    result <- question_of(result, question)
  }
  if (!is.null(result$json[["failure"]])) {
    fail("The question ", attr(result, "question"), " has no answer: ", result$json[["failure"]], ".", exit_code = 1L)
  }
  if (length(result$questions) > 0) {
    fail("This is the result of a plan. Choose one of its questions with question = : ", toString(names(result$questions)), ".")
  }
  if (is.null(result$tables[["coefficients"]])) {
    fail("This result has no coefficients. Only a regression, a Cox model and survival curves with a hazard ratio have them.")
  }
  result
}

# The file of a fitted formula, for the key `fitted`.
model_file <- function(result) {
  file <- file.path(result$folder, paste(c("result", attr(result, "question"), "model.json"), collapse = "-"))
  if (!file.exists(file)) {
    fail("This result has no fitted formula. Give a regression or a Cox model, such as one of a plan's $questions, or a model's file.")
  }
  file
}
