# A job as the analyst has written it: its `file`, its `keys` with her variables filled in, the `values` of those, and the `spellings`
# that the filled terms had. A result keeps it for update(), so it has no environment, no rows and no token.

# `caller` has the `call` and the `env` in which the analyst has written these job keys.
captured_keys <- function(caller, ...) {
  written <- as.list(substitute(list(...)))[-1]
  keys <- stats::setNames(vector("list", length(written)), names(written))
  for (i in seq_along(written)) {
    name <- c(names(written)[i], "")[1]
    expression <- written[[i]]
    is_rewritten <- name %in% c("subset", "weights") || (name == "questions" && has_unquoted_keys(expression))
    require_job_keys(name, expression)
    keys[i] <- list(if (is_rewritten) unquoted_value(name, expression, writer_of(name, caller)) else ...elt(i))
  }
  keys
}

# Arguments of glm() and coxph() that are no job keys. R would look for their columns in the session.
model_arguments <- c(
  offset = "Write it as a term of the formula, as in + offset(log(years)).",
  cluster = "Write it as a term of the formula, as in + cluster(patient).",
  ties = "A Cox model always uses Efron's method, as coxph() does by default.",
  na.action = "A model leaves out the rows that lack one of its variables, unless you set imputations.",
  contrasts = "A model always has treatment contrasts. Choose their reference with relevel()."
)

require_job_keys <- function(name, expression) {
  questions <- if (name == "questions" && is_call(expression, "list")) as.list(expression)[-1]
  of_questions <- lapply(questions, function(question) if (is_call(question, "list")) names(question))
  for (argument in intersect(c(name, unlist(of_questions)), names(model_arguments))) {
    fail("There is no job key ", argument, ". ", model_arguments[[argument]])
  }
}

# A function that passes its dots on is not where they were written.
writer_of <- function(name, caller) {
  while (!name %in% names(caller$call)) {
    number <- Position(function(frame) identical(frame, caller$env), sys.frames())
    if (is.na(number) || sys.parents()[number] >= number) {
      break
    }
    caller <- list(call = sys.call(number), env = sys.frame(sys.parents()[number]))
  }
  caller$env
}

has_unquoted_keys <- function(expression) {
  if (!is_call(expression, "list")) {
    return(FALSE)
  }
  any(names(expression) %in% c("subset", "weights")) || any(vapply(as.list(expression)[-1], has_unquoted_keys, NA))
}

# As for lm(), subset and weights need no tilde. A value that is a formula, a call or a text stands for itself, unless it is that
# of a variable with a column's name. settled_keys() decides that, once the columns are known.
unquoted_value <- function(name, expression, env) {
  if (name %in% c("subset", "weights") && is.language(expression)) {
    value <- tryCatch(suppressWarnings(eval(expression, env)), error = function(error) NA)
    is_quoted <- is.null(value) || is.language(value) || is_text(value)
    if (!is_quoted) {
      return(eval(call("~", expression), env))
    }
    bare <- without_parentheses(expression)
    return(if (is.name(bare)) structure(list(name = bare, value = value), class = "demofl_bare_name") else value)
  }
  if (!has_unquoted_keys(expression)) {
    return(eval(expression, env))
  }
  items <- as.list(expression)[-1]
  values <- Map(unquoted_value, if (is.null(names(items))) "" else names(items), items, list(env))
  stats::setNames(values, names(items))
}

new_request <- function(job, keys, env, parties = NULL, service = NULL) {
  request <- list(file = if (is_text(job)) job, keys = merged_keys(job, keys), values = list(), spellings = list())
  request$keys <- merged_keys(job, settled_keys(keys, known_columns(request, parties, service)))
  filled_request(request, env, parties, service)
}

# Turns each bare name into the column of that name, or else into its variable's value. This precedes the merging of keys, in which NULL
# has a meaning. `columns` is evaluated only for a bare name, because that may read files.
settled_keys <- function(keys, columns) {
  lapply(keys, function(value) {
    if (inherits(value, "demofl_bare_name")) {
      return(if (unescaped(value$name) %in% columns) call("~", value$name) else value$value)
    }
    if (is.list(value) && !is.object(value)) settled_keys(value, c(columns, derived_names(value[["derive"]]))) else value
  })
}

# The names that are certain to be columns, in a job or in one of its questions.
known_columns <- function(request, parties, service, question = NULL) {
  of_question <- if (!is.null(question)) request$keys[["questions"]][[question]][["derive"]]
  c(known_tables(request, parties, service)$columns, derived_names(request$keys[["derive"]]), derived_names(of_question))
}

filled_request <- function(request, env, parties, service) {
  record <- list2env(request[c("values", "spellings")])
  scope <- list(env = env, tables = known_tables(request, parties, service), derived = character(), record = record)
  request$keys <- filled_keys(request$keys, scope)
  request[c("values", "spellings")] <- list(record$values, record$spellings)
  require_choice_of_errors(request, scope$tables)
  request
}

# coxph() turns to robust errors if a weight is fractional. Only the sites see the weights, so the schema or the analyst has to tell.
require_choice_of_errors <- function(request, tables) {
  questions_of <- function(keys) c(list(keys), if (is.list(keys[["questions"]])) keys[["questions"]])
  is_open <- function(keys) is.list(keys) && !is.null(keys[["weights"]]) && is.null(keys[["robust"]])
  if (!any(vapply(questions_of(request$keys), is_open, NA))) {
    return(invisible())
  }
  for (keys in Filter(function(keys) is_open(keys) && identical(keys[["task"]], "cox"), questions_of(with_file_keys(request)))) {
    weights <- key_value(keys[["weights"]], key = "weights")
    formula <- if (!is.null(keys[["formula"]])) key_value(keys[["formula"]], key = "formula")
    has_clusters <- any(grepl("(?<![\\w.])cluster\\s*\\(", formula, perl = TRUE))
    if (weights != "none" && !has_clusters && !identical(tables$fields[[gsub("`", "", weights)]][["type"]], "integer")) {
      fail(
        "coxph() gives robust standard errors unless all weights are integers, and the schema does not say that of ", weights, ". ",
        "Add robust = TRUE for sampling weights, or robust = FALSE if the weights count persons."
      )
    }
  }
}

# What is known of the sites' columns. Files and projects are read only if the analyst has a variable whose name could be a column.
known_tables <- function(request, parties, service) {
  tables <- new.env()
  frames <- frames_of(parties, request)
  tables$frames <- frames
  delayedAssign("keys", with_file_keys(request))
  delayedAssign("schema", job_schema(keys, service))
  delayedAssign("fields", fields_of(schema), assign.env = tables)
  delayedAssign("identifiers", identifiers_of(schema), assign.env = tables)
  # A derive that R has not given is the job file's.
  delayedAssign("inherited", if (is.null(request$keys[["derive"]])) derived_names(keys[["derive"]]))
  delayedAssign("columns", c(names(tables$fields), unescaped(unlist(lapply(frames, names), use.names = FALSE)), inherited),
    assign.env = tables
  )
  tables
}

# The request's keys, and those of its job file that they do not override.
with_file_keys <- function(request) {
  if (is.null(request$file)) {
    return(request$keys)
  }
  in_file <- ask_program(c("run", path.expand(request$file), "--print-keys"), new_diagnostics())[[1]]
  if (is_text(in_file[["questions"]]) && jsonlite::validate(in_file[["questions"]])) {
    in_file[["questions"]] <- jsonlite::parse_json(in_file[["questions"]])
  }
  merged_keys(in_file, request$keys)
}

derived_names <- function(derive) {
  if (is_named(derive) && !is.language(derive)) {
    return(gsub("`", "", unescaped(names(derive))))
  }
  texts <- unlist(lapply(Filter(is_text, as.list(derive)), items_in))
  unlist(lapply(as_utf8(as.character(texts)), function(text) names(definitions_in(text))))
}

filled_keys <- function(keys, scope) {
  if (!is.null(keys[["derive"]])) {
    keys[["derive"]] <- filled_definitions(keys[["derive"]], scope)
    scope$derived <- c(scope$derived, derived_names(keys[["derive"]]))
  }
  for (key in setdiff(names(keys), c("derive", "questions", "schema", "config"))) {
    keys[[key]] <- filled_value(keys[[key]], key, scope)
  }
  if (is.list(keys[["questions"]])) {
    require_questions(keys[["questions"]])
    keys[["questions"]] <- lapply(keys[["questions"]], function(question) filled_keys(named_keys(question), scope))
  }
  keys
}

# A definition sees the derived columns before it.
filled_definitions <- function(derive, scope) {
  if (!is.list(derive)) {
    return(derive)
  }
  for (i in seq_along(derive)) {
    derive[i] <- list(filled_value(derive[[i]], "derive", scope))
    scope$derived <- c(scope$derived, derived_names(derive[i]))
  }
  derive
}

filled_value <- function(value, key, scope) {
  if (is.list(value) && !is.object(value)) {
    return(lapply(value, filled_value, key, scope))
  }
  if (!is.language(value)) {
    return(value)
  }
  if (is.environment(attr(value, ".Environment"))) {
    scope$env <- environment(value)
  }
  attributes(value) <- NULL
  if (is_call(value, "~") && length(value) == 3) {
    return(fill_formula(value, scope))
  }
  expression <- if (is_call(value, "~")) value[[2]] else value
  is_variable <- key %in% c("by", "columns", "complete", "competing", "censoring", "outcome", "impute")
  call("~", if (is_variable) fill_variable(expression, scope) else fill_expression(expression, scope))
}

# The program has no key subset, so each one narrows the filter that applies.
request_arguments <- function(request, folder) {
  keys <- request$keys
  questions <- if (is.list(keys[["questions"]])) keys[["questions"]]
  subsets <- lapply(c(list(keys), questions), `[[`, "subset")
  if (all(vapply(subsets, is.null, NA))) {
    return(job_arguments(request$file, keys, folder))
  }
  job <- with_file_keys(request)
  if (!is.null(job[["where"]]) || !is.null(job[["subset"]])) {
    keys[["where"]] <- c(all_of(job[["where"]], job[["subset"]]), "none")[1]
  }
  keys[["subset"]] <- NULL
  if (is.list(job[["questions"]])) {
    keys[["questions"]] <- lapply(job[["questions"]], narrowed_question, job)
  }
  job_arguments(request$file, keys, folder)
}

narrowed_question <- function(question, plan) {
  if (!is.null(question[["where"]]) || !is.null(question[["subset"]])) {
    where <- if (is.null(question[["where"]])) plan[["where"]] else question[["where"]]
    question[["where"]] <- c(all_of(where, plan[["subset"]], question[["subset"]]), "none")[1]
    question[["subset"]] <- NULL
  }
  question
}

all_of <- function(...) {
  conditions <- Filter(Negate(is.null), list(...))
  texts <- setdiff(vapply(conditions, key_value, "", key = "where"), "none")
  if (length(texts) > 1) {
    return(paste0("(", texts, ")", collapse = " & "))
  }
  if (length(texts) == 1) texts
}

show_filled <- function(request) {
  for (text in filled_text(request$values)) {
    message(native_text(text))
  }
}

# Gives a result and its questions the request that they answer.
with_request <- function(result, request) {
  if (is.null(request)) {
    return(result)
  }
  attr(result, "request") <- request
  result$filled <- request$values
  result$questions <- lapply(result$questions, with_request, request)
  result
}
