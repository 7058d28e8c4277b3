# Runs a job's sites.R at a site: Rscript --vanilla RUNNER CODE EXCHANGE, where RUNNER is R/values.R followed by this file.
# For each line of input it reads the file EXCHANGE/request, writes EXCHANGE/reply, and prints the line "demofl-reply".

serve <- function(code, exchange) {
  exchange <- normalizePath(exchange, mustWork = TRUE)
  setwd(code)
  prepare_session()
  site <- new.env()
  input <- file("stdin", "r")
  while (length(readLines(input, n = 1)) > 0) {
    answer(site, file.path(exchange, "request"), file.path(exchange, "reply"))
    # A sink that the code has left open would swallow the line.
    while (sink.number() > 0) sink()
    cat("\ndemofl-reply\n")
    flush(stdout())
  }
}

prepare_session <- function() {
  if (!l10n_info()[["UTF-8"]]) {
    suppressWarnings(Sys.setlocale("LC_CTYPE", "C.UTF-8"))
  }
  # All sites must sort text alike, or their sums would add unlike cells.
  Sys.setlocale("LC_COLLATE", "C")
  # They must also name weekdays alike, and read a time without a zone as the table's times are read.
  Sys.setlocale("LC_TIME", "C")
  Sys.setenv(TZ = "UTC")
  options(warn = 1)
  sink(stdout(), type = "message")

  # library(demofl) and demofl::summed work at a site that lacks the package.
  marks <- list(
    summed = summed, released = released, site_seed = site_seed, arg_column = arg_column, arg_category = arg_category,
    arg_formula = arg_formula, arg_unchecked = arg_unchecked, arg_one_of = arg_one_of, arg_plain_name = arg_plain_name,
    arg_numbers = arg_numbers, kept_at_site = kept_at_site, site_workspace = site_workspace
  )
  from_package <- function(package, name) {
    package <- as.character(substitute(package))
    name <- as.character(substitute(name))
    if (package == "demofl" && name %in% names(marks)) marks[[name]] else getExportedValue(package, name)
  }
  attach(c(marks, `::` = from_package), name = "package:demofl", warn.conflicts = FALSE)
}

answer <- function(site, request_path, reply_path) {
  tryCatch(
    {
      request <- with_fault("bad-arguments", read_value_file(request_path))
      options(demofl.site_key = request[["siteKey"]])
      handle <- switch(request[["op"]], load = load_code, call = call_function, try = try_function)
      reply <- handle(site, request)
      with_fault("bad-result", write_value_file(reply, reply_path))
    },
    demofl_fault = function(fault) {
      write_value_file(list(fault = as_text(fault$kind), detail = as_text(conditionMessage(fault))), reply_path)
    }
  )
}

raise_fault <- function(kind, ...) {
  stop(structure(list(message = paste0(...), kind = kind), class = c("demofl_fault", "condition")))
}

with_fault <- function(kind, work) {
  tryCatch(work, error = function(error) raise_fault(kind, conditionMessage(error)))
}

# Evaluates the job's own code. An error becomes a fault, with the calls that led to it.
run_code <- function(work) {
  calls <- list()
  depth <- 0
  enter <- function() {
    depth <<- sys.nframe()
    work
  }
  remember <- function(error) calls <<- as.list(sys.calls())[-c(seq_len(depth), sys.nframe())]
  tryCatch(withCallingHandlers(enter(), error = remember), error = function(error) raise_fault("exception", describe_error(error, calls)))
}

describe_error <- function(error, calls) {
  is_machinery <- function(call) deparse(call[[1]], nlines = 1) %in% c(".handleSimpleError", "eval", "source", "withVisible")
  line_of <- function(call) {
    place <- attr(call, "srcref")
    text <- substr(deparse(call, width.cutoff = 100, nlines = 1), 1, 120)
    if (is.null(place)) text else paste0(text, " at ", basename(attr(place, "srcfile")$filename), ":", place[1])
  }
  lines <- vapply(utils::head(Filter(Negate(is_machinery), calls), 30), line_of, "")
  paste(c(sprintf("  %s", lines), paste("Error:", conditionMessage(error))), collapse = "\n")
}

load_code <- function(site, request) {
  site$data <- if (is.null(request[["table"]])) request[["path"]] else request[["table"]]
  if (is.null(site$data)) {
    site$data <- offered_service()
  }
  site$is_sample <- isTRUE(request[["isSample"]] == 1)
  if (is.data.frame(site$data) && site$is_sample) {
    watch_comparisons(site)
  }
  site$functions <- marked_functions()
  site$options <- options()
  describe <- function(fun, name) {
    list(
      name = as_text(name), kind = as_text(attr(fun, "demofl_kind")), maxRows = attr(fun, "demofl_max_rows"),
      bySite = lapply(unname(attr(fun, "demofl_by_site")), as_text), parameters = attr(fun, "demofl_parameters")
    )
  }
  list(functions = unname(Map(describe, site$functions, names(site$functions))))
}

# The details of the site's data service, of which those that the owner has not set are NULL; or NULL if it offers none.
offered_service <- function() {
  fields <- c("host", "port", "database", "user", "password", "ca_file")
  values <- Sys.getenv(paste0("DEMOFL_DATA_", toupper(fields)))
  service <- lapply(structure(values, names = fields), function(value) if (nzchar(value)) value)
  if (is.null(service$host)) {
    return(NULL)
  }
  service$port <- as.integer(service$port)
  service
}

marked_functions <- function() {
  run_code(source("sites.R", keep.source = TRUE, encoding = "UTF-8"))
  defined <- mget(ls(globalenv()), globalenv())
  Filter(function(value) is.function(value) && !is.null(attr(value, "demofl_kind")), defined)
}

# A trial on the sample calls the function in a newly loaded copy of the code, and leaves the state of the job's own calls alone.
try_function <- function(site, request) {
  kept <- replace_globals(list())
  on.exit(replace_globals(kept))
  changed <- Filter(function(name) !identical(getOption(name), site$options[[name]]), setdiff(names(site$options), "demofl.site_key"))
  kept_options <- options(site$options[changed])
  on.exit(options(kept_options), add = TRUE)
  workspace <- Sys.getenv("DEMOFL_WORKSPACE")
  if (nzchar(workspace)) {
    empty <- tempfile()
    dir.create(empty)
    Sys.setenv(DEMOFL_WORKSPACE = empty)
    on.exit(Sys.setenv(DEMOFL_WORKSPACE = workspace), add = TRUE)
    on.exit(unlink(empty, recursive = TRUE), add = TRUE)
  }
  seeds <- new.env()
  if (!is.null(request[["salt"]])) {
    original <- replace_set_seed(watched_set_seed(seeds, request[["salt"]], unlist(request[["saltedSeeds"]])))
    on.exit(replace_set_seed(original), add = TRUE)
  }

  trial <- new.env()
  trial$data <- if (is.null(request[["table"]])) site$data else request[["table"]]
  trial$functions <- tryCatch(marked_functions(), demofl_fault = function(fault) list())
  seeds$own <- NULL
  reply <- call_function(trial, request)
  list(result = reply$result, seeds = lapply(seeds$found, as_text), ownSeeds = lapply(seeds$own, as_text))
}

# Returns the earlier content of the global environment, which includes the generator's state.
replace_globals <- function(values) {
  earlier <- as.list(globalenv(), all.names = TRUE)
  rm(list = as.character(names(earlier)), envir = globalenv())
  list2env(values, globalenv())
  earlier
}

# Packages call set.seed too, so it is replaced in base R itself. Returns the earlier one.
replace_set_seed <- function(replacement) {
  earlier <- set.seed
  unlockBinding("set.seed", baseenv())
  assign("set.seed", replacement, envir = baseenv())
  lockBinding("set.seed", baseenv())
  earlier
}

# Records the seeds, and which of them no package has set. A salt other than 0 changes the salted ones, or all, to show their effect.
watched_set_seed <- function(seeds, salt, salted) {
  original <- set.seed
  function(seed, ...) {
    if (!is.null(seed)) {
      text <- as.character(as.integer(seed))
      seeds$found <- utils::head(c(seeds$found, text), 1000)
      if (identical(topenv(parent.frame()), globalenv())) {
        seeds$own <- utils::head(c(seeds$own, text), 1000)
      }
      if (is.null(salted) || text %in% salted) {
        seed <- bitwXor(as.integer(seed), salt)
      }
    }
    original(seed, ...)
  }
}

call_function <- function(site, request) {
  name <- request[["function"]]
  kind <- request[["kind"]]
  fun <- site$functions[[name]]
  if (!identical(attr(fun, "demofl_kind"), kind)) {
    raise_fault("unknown-function", "sites.R has no function '", name, "' that is marked with ", kind, "().")
  }
  arguments <- request[["arguments"]]
  check_arguments(fun, name, names(arguments))

  # The call has names in place of values, so a traceback shows no data.
  first <- sub("...", ".data", names(formals(fun))[1], fixed = TRUE)
  values <- list2env(arguments, parent = globalenv())
  values[[first]] <- copy_of(site$data)
  symbols <- sapply(c(first, names(arguments)), as.name, simplify = FALSE)
  if (name %in% names(symbols)) {
    name <- ".function"
  }
  values[[name]] <- fun
  site$impossible <- character()
  result <- run_code(eval(as.call(c(as.name(name), symbols)), values))
  reply <- with_fault("bad-result", {
    list(result = switch(kind,
      summed = in_layout_order(summed_result(result), request[["layout"]]),
      released = released_result(result),
      kept = kept_result(result)
    ))
  })
  if (length(site$impossible) > 0) {
    reply$neverEqual <- lapply(site$impossible, as_text)
  }
  reply
}

# On the analyst's sample, the code's comparisons note a value that no row of a column can have. R makes them FALSE in silence.
watch_comparisons <- function(site) {
  watched <- function(compare, is_symmetric) {
    function(x, table) {
      if (length(x) > 1) {
        site$impossible <- union(site$impossible, impossible_comparison(x, table, site$data))
      } else if (is_symmetric && length(table) > 1) {
        site$impossible <- union(site$impossible, impossible_comparison(table, x, site$data))
      }
      compare(x, table)
    }
  }
  operators <- sapply(c("==", "!=", "%in%"), function(name) watched(get(name, baseenv()), name != "%in%"), simplify = FALSE)
  attach(operators, name = "demofl:comparisons", warn.conflicts = FALSE)
}

# Completes "The function ...", or is NULL if the comparison can hold.
impossible_comparison <- function(cells, values, data) {
  if (!is.character(values) && !(is.numeric(values) && (is.factor(cells) || is.logical(cells)))) {
    return(NULL)
  }
  # A test for missing values often includes the empty text.
  texts <- as.character(values[!is.na(values)])
  texts <- texts[nzchar(trimws(texts))]
  if (is.logical(cells) && !all(is.na(cells))) {
    is_possible <- texts %in% if (is.numeric(values)) c("0", "1") else c("TRUE", "FALSE")
    advice <- "A yes-or-no column is logical, so use it as it is."
  } else if (is.factor(cells) && any(vapply(lapply(data, levels), identical, NA, levels(cells)))) {
    is_possible <- texts %in% levels(cells)
    advice <- paste0("Its levels are: ", toString(utils::head(levels(cells), 10)), ".")
  } else if (is.numeric(cells) && any(vapply(data, identical, NA, cells))) {
    is_possible <- !is.na(suppressWarnings(as.numeric(texts)))
    advice <- "It has numbers, so compare it with a number."
  } else {
    return(NULL)
  }
  if (length(texts) > 0 && !any(is_possible)) {
    paste0("compares a column with '", texts[1], "', which no row can have. ", advice)
  }
}

# Stricter than R, which would match `b` to `beta`, and notice a missing argument only at its use.
check_arguments <- function(fun, name, given) {
  parameters <- formals(fun)
  allowed <- setdiff(names(parameters)[-1], "...")
  unknown <- if ("..." %in% names(parameters)) intersect(given, c("", names(parameters)[1])) else setdiff(given, allowed)
  if (length(unknown) > 0) {
    raise_fault("bad-arguments", name, "() has no argument '", unknown[1], "'. It takes: ", toString(allowed), ".")
  }
  lacks_default <- vapply(parameters[allowed], function(default) is.name(default) && !nzchar(default), NA)
  absent <- setdiff(allowed[lacks_default], given)
  if (length(absent) > 0 && !"missing" %in% all.names(body(fun))) {
    raise_fault("bad-arguments", name, "() needs the argument '", absent[1], "'.")
  }
}

# Packages such as data.table change columns in place.
copy_of <- function(data) {
  if (is.data.frame(data)) list2DF(lapply(data, function(cells) cells[seq_along(cells)]), nrow = nrow(data)) else data
}

# Puts names and labels into the layout's order, if only their order differs. The node refuses any other difference.
in_layout_order <- function(result, layout) {
  for (i in seq_along(result)) {
    expected <- layout[match(names(result)[i], names(layout))]
    result[[i]] <- in_label_order(result[[i]], expected[[1]])
  }
  as_map(unclass(result)[order_like(names(result), names(layout))])
}

in_label_order <- function(value, axes) {
  labels <- if (is.null(dim(value))) list(names(value)) else dimnames(value)
  if (length(labels) != length(axes) || length(axes) == 0) {
    return(value)
  }
  indices <- Map(order_like, labels, axes)
  if (all(vapply(indices, isTRUE, NA))) value else do.call(`[`, c(list(value), indices, drop = FALSE))
}

# An index that puts `labels` into the expected order, or TRUE to keep them as they are.
order_like <- function(labels, expected) {
  positions <- match(as.character(expected), labels)
  is_permutation <- length(positions) == length(labels) && !anyNA(positions) && !anyDuplicated(positions)
  if (is_permutation && is.unsorted(positions)) positions else TRUE
}

# The job's code gets an empty global environment, and its names hide none that the runner uses.
local({
  runner <- list2env(as.list(globalenv()), parent = baseenv())
  for (name in ls(runner)) {
    if (is.function(runner[[name]])) {
      environment(runner[[name]]) <- runner
    }
  }
  rm(list = ls(globalenv()), envir = globalenv())
  folders <- commandArgs(trailingOnly = TRUE)
  runner$serve(folders[1], folders[2])
})
