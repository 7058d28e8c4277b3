# Errors, warnings and notes as R conditions.

# Raises a demofl_error. The exit codes are the program's: 1 failed, 2 wrong input, 3 refused, 4 server unreachable.
fail <- function(..., exit_code = 2L, class = NULL) {
  stop(errorCondition(native_text(paste0(...)), exit_code = exit_code, class = c(class, "demofl_error")))
}

# The diagnostics of one job. Each is issued once, however many commands and files repeat it.
new_diagnostics <- function() {
  list2env(list(found = list(), issued = character()))
}

add_diagnostic <- function(diagnostics, found) {
  key <- paste(found[["code"]], found[["subject"]])
  if (is.null(diagnostics$found[[key]])) {
    diagnostics$found[[key]] <- found
  }
}

warn_now <- function(code, ...) {
  diagnostics <- new_diagnostics()
  add_diagnostic(diagnostics, list(code = code, severity = "warning", subject = "", text = paste0(...)))
  issue_diagnostics(diagnostics, NULL, notes = FALSE)
}

# Evaluates `work`, and only then issues the new diagnostics. A handler that leaves at the first warning
# therefore interrupts nothing, and finds the value in the condition's `result`.
with_diagnostics <- function(diagnostics, work, notes = TRUE) {
  result <- tryCatch(work, demofl_error = function(error) {
    # The error is more important than any warning before it.
    on.exit(stop(error))
    issue_diagnostics(diagnostics, NULL, notes)
  })
  issue_diagnostics(diagnostics, result, notes)
  result
}

issue_diagnostics <- function(diagnostics, result, notes) {
  for (key in setdiff(names(diagnostics$found), diagnostics$issued)) {
    diagnostics$issued <- c(diagnostics$issued, key)
    found <- diagnostics$found[[key]]
    fields <- list(call = NULL, code = found[["code"]], subject = found[["subject"]], result = result)
    text <- native_text(paste0(found[["text"]], " [", found[["code"]], "]"))
    if (!identical(found[["severity"]], "note")) {
      warning(structure(c(message = text, fields), class = c(fields$code, "demofl_warning", "warning", "condition")))
    } else if (notes) {
      message(structure(c(message = paste0("Note: ", text, "\n"), fields), class = c(fields$code, "demofl_note", "message", "condition")))
    }
  }
}

is_c_locale <- function() {
  Sys.getlocale("LC_CTYPE") %in% c("C", "POSIX")
}

# In the C locale, R writes marked text with escapes such as <U+00E9>, and unmarked text as it is.
native_text <- function(texts) {
  if (is_c_locale() && length(texts) > 0) {
    Encoding(texts) <- "unknown"
  }
  texts
}

# Tables and plots also need the widths of letters, which the C locale lacks.
in_utf8 <- function(work) {
  if (is_c_locale()) {
    on.exit(Sys.setlocale("LC_CTYPE", "C"))
    Find(function(locale) nzchar(suppressWarnings(Sys.setlocale("LC_CTYPE", locale))), c("C.UTF-8", "en_US.UTF-8"))
  }
  work
}
