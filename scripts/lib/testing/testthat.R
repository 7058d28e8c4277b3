# Tests the installed R package, and writes the outcomes as JUnit XML: testthat.R PACKAGE_FOLDER FILTER RESULTS_FILE
# A test with a warning that it does not expect has failed.
# If DEMOFL_HOST names the assembly of tools/differential/DemoFl.CommandHost, the commands run in one process of it, as pytest's do.

python <- "/usr/bin/python3"

# Makes DEMOFL lead to the host, and keeps the real program in DEMOFL_REAL. The host ends with its input.
start_command_host <- function(assembly, root) {
  address <- tempfile("socket")
  host <- processx::process$new("dotnet", c(assembly, address), stdin = "|", stdout = "|", stderr = "")
  while (length(host$read_output_lines()) == 0) {
    stopifnot("The command host does not start." = host$is_incomplete_output())
    host$poll_io(-1)
  }
  client <- c(python, "-IS", "-Xutf8", file.path(root, "tools", "differential", "harness", "hosted_program.py"), address)
  Sys.setenv(DEMOFL_REAL = Sys.getenv("DEMOFL"), DEMOFL = paste(shQuote(client), collapse = " "))
  host
}

arguments <- commandArgs(trailingOnly = TRUE)
uses_host <- nzchar(Sys.getenv("DEMOFL_HOST")) && file.exists(python)
if (uses_host) {
  host <- start_command_host(Sys.getenv("DEMOFL_HOST"), root = file.path(arguments[1], "..", ".."))
}
results <- testthat::test_dir(
  file.path(arguments[1], "tests", "testthat"),
  filter = arguments[2], reporter = "check", package = "demofl", load_package = "installed", stop_on_failure = FALSE
)
if (uses_host) {
  close(host$get_input_connection())
  host$wait()
}

# Unlike as.data.frame(), this also sees an error outside of any test.
has <- function(kinds) vapply(results, function(test) any(vapply(test$results, inherits, NA, paste0("expectation_", kinds))), NA)
failed <- has(c("failure", "error", "warning"))
skipped <- has("skip") & !failed
titles <- gsub("[<&\"]", " ", vapply(results, function(test) paste(test$file, test$test), ""))
seconds <- vapply(results, function(test) sum(test$real, na.rm = TRUE), 0)
outcomes <- paste0(strrep("<failure/>", failed), strrep("<skipped/>", skipped))
writeLines(con = arguments[3], c(
  sprintf('<testsuite name="testthat" tests="%d" failures="%d" skipped="%d">', length(results), sum(failed), sum(skipped)),
  sprintf('  <testcase name="%s" time="%.3f">%s</testcase>', titles, seconds, outcomes),
  "</testsuite>"
))
cpu_folder <- Sys.getenv("DEMOFL_CPU_FOLDER")
if (nzchar(cpu_folder)) {
  # The command host works for all files, so each gets a share of the CPU time by its duration. The summary counts child processes.
  spent <- summary(proc.time())
  shares <- tapply(seconds, vapply(results, function(test) test$file, ""), sum) / max(sum(seconds), 0.001)
  rows <- sprintf("src/r/tests/testthat/%s\t%.3f\t%.3f", names(shares), shares * spent[[1]], shares * spent[[2]])
  writeLines(rows, file.path(cpu_folder, "testthat.tsv"))
}
quit(status = any(failed))
