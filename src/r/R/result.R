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
  keys <- report[["job"]]
  questions <- if (length(json[["questions"]]) > 0 && !is.null(keys)) jsonlite::parse_json(keys[["questions"]])
  attr(result, "keys") <- keys
  attr(result, "sites") <- json[["sitesAsked"]]
  for (name in names(json[["questions"]])) {
    answer <- json[["questions"]][[name]]
    answer$shown <- Filter(function(table) startsWith(table[["name"]], paste0(name, "-")), json[["shown"]])
    own_sites <- questions[[name]][["sites"]]
    result$questions[[name]] <- structure(
      new_result(answer, result$folder, stored_diagnostics(answer), question = name),
      keys = utils::modifyList(as.list(keys), as.list(questions[[name]])),
      sites = if (is.null(own_sites)) json[["sitesAsked"]] else own_sites
    )
  }
  result
}

# A stored result may have only the texts of its warnings.
stored_diagnostics <- function(stored) {
  if (!is.null(stored[["diagnostics"]])) {
    return(stored[["diagnostics"]])
  }
  lapply(stored[["warnings"]], function(text) list(code = "uncoded", severity = "warning", subject = text, text = text))
}

new_result <- function(json, folder, found, question = NULL) {
  tables <- lapply(json[["tables"]], function(table) frame_of(unlist(table[["columns"]]), table[["rows"]]))
  names(tables) <- vapply(json[["tables"]], `[[`, "", "name")
  fields <- list(tables = tables, questions = list(), notes = as.character(json[["notes"]]), diagnostics = diagnostics_frame(found))
  # The fitted formula is read now, so that the result outlasts its folder.
  file <- model_path(folder, question)
  model <- if (file.exists(file)) paste(readLines(file, encoding = "UTF-8", warn = FALSE), collapse = "\n")
  # With this class, the functions of the package survival reach the methods that say what to call instead.
  classes <- c("demofl_result", if (identical(json[["task"]], "cox")) "coxph")
  structure(c(fields, list(folder = folder, json = json)), question = question, model = model, class = classes)
}

diagnostics_frame <- function(found) {
  columns <- c("code", "severity", "subject", "text")
  diagnostics <- frame_of(columns, lapply(unname(found), `[`, columns))
  diagnostics[] <- lapply(diagnostics, as.character)
  diagnostics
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
  in_utf8({
    print_report(x)
    writeLines(filled_text(x[["filled"]]))
  })
  invisible(x)
}

print_report <- function(x) {
  report <- file.path(x$folder, "result.txt")
  if (!is.null(attr(x, "question"))) {
    print_question(x)
  } else if (file.exists(report)) {
    writeLines(readLines(report, encoding = "UTF-8"))
  } else {
    writeLines(c(x$report[["reason"]], paste("The model and its report are in", x$folder)))
  }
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

summary.demofl_result <- function(object, question = NULL, names = getOption("demofl.names", "demofl"), ...) {
  chkDots(...)
  if (!is.null(question)) {
    object <- question_of(object, question)
  }
  if (is.null(object$tables[["coefficients"]])) {
    return(object)
  }
  table <- coefficient_table(object, names)
  statistic <- if (any(is.finite(freedom_of(object)))) "t" else "z"
  columns <- c("Estimate", "Std. Error", paste(statistic, "value"), sprintf("Pr(>|%s|)", statistic))
  coefficients <- as.matrix(table[c("coefficient", "std. error", "statistic", "p")])
  dimnames(coefficients) <- list(table$term, columns)
  notes <- c(object$notes, filled_text(object[["filled"]]))
  fields <- list(title = object$json[["title"]], coefficients = coefficients, notes = notes, diagnostics = object$diagnostics)
  fields$conf.int <- ratio_matrix(table)
  structure(fields, class = "summary.demofl_result")
}

# Hazard, odds, risk or rate ratios with their intervals, as in the summary of coxph(); NULL for a linear model.
ratio_matrix <- function(table) {
  ratio <- grep(" ratio$", colnames(table), value = TRUE)
  if (length(ratio) == 0) {
    return(NULL)
  }
  ratios <- exp(as.matrix(table[c("coefficient", "low", "high")]))
  dimnames(ratios) <- list(table$term, c(ratio[1], "lower .95", "upper .95"))
  ratios
}

print.summary.demofl_result <- function(x, ...) {
  in_utf8({
    writeLines(c(x$title, ""))
    stats::printCoefmat(x$coefficients, ...)
    if (!is.null(x$conf.int)) {
      writeLines("")
      print(x$conf.int, digits = 4)
    }
    print_remarks(x)
  })
  invisible(x)
}

coef.demofl_result <- function(object, question = NULL, names = getOption("demofl.names", "demofl"), ...) {
  table <- coefficient_table(model_of(object, question), names)
  stats::setNames(table$coefficient, table$term)
}

vcov.demofl_result <- function(object, question = NULL, names = getOption("demofl.names", "demofl"), ...) {
  model <- model_of(object, question)
  table <- model$tables[["covariance"]]
  if (is.null(table)) {
    fail(
      "This result has no covariance matrix. It needs a regression or Cox formula, and at level strict it can be withheld. ",
      "Ask the question in a study plan, or use the standard errors of summary()."
    )
  }
  terms <- coefficient_table(model, names)
  covariance <- as.matrix(table[-1])[terms$position, terms$position, drop = FALSE]
  dimnames(covariance) <- list(terms$term, terms$term)
  covariance
}

confint.demofl_result <- function(object, parm, level = 0.95, question = NULL, names = getOption("demofl.names", "demofl"), ...) {
  chkDots(...)
  require_level(level, "level")
  model <- model_of(object, question)
  table <- coefficient_table(model, names)
  tails <- c(1 - level, 1 + level) / 2
  freedom <- freedom_of(model)[table$position]
  bounds <- table$coefficient + table$`std. error` * cbind(stats::qt(tails[1], freedom), stats::qt(tails[2], freedom))
  dimnames(bounds) <- list(table$term, paste(format(100 * tails, trim = TRUE, scientific = FALSE, digits = 3), "%"))
  if (missing(parm)) {
    return(bounds)
  }
  if (is.character(parm)) {
    parm <- as_utf8(parm)
  }
  if (is.character(parm) && !all(parm %in% table$term)) {
    fail("The model has no term '", setdiff(parm, table$term)[1], "'. Its terms are ", toString(table$term), ".")
  }
  bounds[parm, , drop = FALSE]
}

require_level <- function(level, name) {
  if (!is.numeric(level) || length(level) != 1 || !isTRUE(level > 0 && level < 1)) {
    fail(name, " is a number between 0 and 1, such as 0.95.")
  }
}

# One number for each coefficient. A model that estimates its dispersion has t tests, and infinite degrees of freedom give normal ones.
freedom_of <- function(model) {
  terms <- model$tables[["coefficients"]]$term
  if (is_imputed(model)) {
    pooled <- model$tables[["missing-information"]]
    return(pooled$df[match(terms, pooled$term)])
  }
  has_dispersion <- is_linear(model) || (identical(model$json[["family"]], "quasipoisson") && !isTRUE(model$json[["robust"]]))
  rep(c(if (has_dispersion) model$json[["freedom"]], Inf)[1], length(terms))
}

question_of <- function(result, question) {
  if (!is_text(question) || !question %in% names(result$questions)) {
    known <- if (length(result$questions) > 0) toString(names(result$questions)) else "none"
    fail("This result has no question ", deparse1(question), ". Its questions are: ", known, ".")
  }
  result$questions[[question]]
}

# The result of one question that has been answered.
answer_of <- function(result, question) {
  if (!is.null(question)) {
    result <- question_of(result, question)
  }
  if (!is.null(result$json[["failure"]])) {
    fail("The question ", attr(result, "question"), " has no answer: ", result$json[["failure"]], ".", exit_code = 1L)
  }
  if (length(result$questions) > 0) {
    fail("This is the result of a plan. Choose one of its questions from its $questions: ", toString(names(result$questions)), ".")
  }
  result
}

model_of <- function(result, question) {
  result <- answer_of(result, question)
  if (is.null(result$tables[["coefficients"]])) {
    fail("This result has no coefficients. Only a regression, a Cox model and survival curves with a hazard ratio have them.")
  }
  result
}

# The file of a fitted formula, for the key `fitted`.
model_file <- function(result) {
  file <- model_path(result$folder, attr(result, "question"))
  if (!file.exists(file)) {
    fail("This result has no fitted formula. Give a regression or a Cox model, such as one of a plan's $questions, or a model's file.")
  }
  file
}

model_path <- function(folder, question) {
  file.path(folder, paste(c("result", question, "model.json"), collapse = "-"))
}
