# Asks a question again with changes, in the way in which it was asked: as a rehearsal, or on a service.

# Keys that a plan has once, and not for each question.
plan_keys <- c("schema", "data", "dataset", "fitted", "k-min", "level", "min-rows", "project", "purpose")

# nolint start: object_name_linter. The argument has R's name.
update.demofl_result <- function(object, formula., ..., question = NULL, parties = NULL, service = NULL, folder = NULL, progress = NULL,
                                 timeout = Inf) {
  # nolint end
  caller <- list(call = sys.call(), env = parent.frame())
  answer <- if (is.null(question)) object else question_of(object, question)
  request <- attr(answer, "request")
  if (is.null(request)) {
    fail("update() needs the value of rehearse(), or of following the value of submit(). This result was read later, so ask it anew.")
  }
  request$origin <- changed_origin(request$origin, substitute(parties), substitute(service))
  origin <- request$origin
  progress <- if (is.null(progress)) origin$progress else progress
  if (is.null(service) && is.null(parties)) {
    service <- if (origin$is_submitted) original(origin, "service", caller$env)
    parties <- if (!origin$is_submitted) original(origin, "parties", caller$env)
  }
  changes <- captured_keys(caller, ...)
  if (!is.null(origin$data) && is.null(changes[["data"]])) {
    changes[["data"]] <- original(origin, "data", caller$env)
  }
  request <- updated_request(request, answer, if (!missing(formula.)) formula., changes, caller$env, parties, service)
  question <- attr(answer, "question")
  # A handler of a warning finds the plan's result in the condition, and the caller gets the question's.
  result <- if (is.null(service)) {
    run_rehearsal(parties, request, folder, resume = FALSE, progress = progress, options = origin$options)
  } else {
    follow(submit_request(service, request, origin$name, progress), folder, progress, timeout)
  }
  if (is.null(question)) result else result$questions[[question]]
}

# What update() evaluates again, as R's does with a model's data. An expression with a text could have a token.
rehearsal_origin <- function(parties, data, progress, options) {
  list(is_submitted = FALSE, parties = kept_expression(parties), data = kept_expression(data), progress = progress, options = options)
}

service_origin <- function(service, name) {
  has_text <- any(grepl("\"", deparse(service), fixed = TRUE))
  list(is_submitted = TRUE, service = if (is.language(service) && !has_text) service, name = name, progress = TRUE)
}

# do.call() puts the rows themselves into a call.
kept_expression <- function(expression) {
  if (!is.list(expression)) expression
}

changed_origin <- function(origin, parties, service) {
  if (!is.null(parties) && !is.null(service)) {
    fail("Give either parties, to rehearse on this machine, or service = connect(...).")
  }
  if (!is.null(parties)) {
    return(rehearsal_origin(parties, origin$data, origin$progress, as.list(origin$options)))
  }
  if (is.null(service)) origin else service_origin(service, origin$name)
}

original <- function(origin, name, env) {
  expression <- origin[[name]]
  remedy <- paste0("Give update() the argument ", name, ".")
  if (is.null(expression) && name == "service") {
    fail("A result does not keep its connection. ", remedy)
  }
  tryCatch(eval(expression, env), error = function(error) {
    fail("update() evaluates ", deparse1(expression), " again, which fails: ", conditionMessage(error), ". ", remedy)
  })
}

updated_request <- function(request, answer, formula, changes, env, parties, service = NULL) {
  if (length(changes) > 0 && !is_named(changes)) {
    fail("Every job key needs a name, as in update(fit, where = ~ age >= 55).")
  }
  names(changes) <- key_names(changes)
  if ("evaluate" %in% names(changes) || ("data" %in% names(changes) && is.null(request$origin$data))) {
    fail("update() takes neither data nor evaluate. It always asks the question, of other tables if you give it parties or a service.")
  }
  question <- attr(answer, "question")
  request$keys <- with_file_keys(request)
  request$file <- NULL
  if (!is.null(question)) {
    request$keys[["questions"]] <- request$keys[["questions"]][question]
  }
  changes <- settled_keys(changes, known_columns(with_changes(request, changes, question), parties, service, question))
  if (is.null(formula)) {
    return(filled_request(with_changes(request, changes, question), env, parties, service))
  }
  old <- stats::formula(answer)
  changes[["formula"]] <- if (is.character(formula)) stats::as.formula(formula, env) else formula
  # Filled in first, so that a term with a variable can remove the same term of the old formula.
  request <- filled_request(with_changes(request, changes, question), env, parties, service)
  own_keys <- if (is.null(question)) request$keys else request$keys[["questions"]][[question]]
  with_changes(request, list(formula = updated_formula(old, own_keys[["formula"]])), question)
}

# NULL removes a key.
with_changes <- function(request, changes, question) {
  for (key in names(changes)) {
    is_of_question <- !is.null(question) && !key %in% plan_keys
    if (is_of_question) {
      request$keys[["questions"]][[question]][[key]] <- changes[[key]]
    }
    # A question's subset would otherwise narrow the plan's, and not replace it.
    if (!is_of_question || is.null(changes[[key]]) || key == "subset") {
      request$keys[[key]] <- if (!is_of_question) changes[[key]]
    }
  }
  request
}

# update.formula() deparses each variable, which rounds its numbers. It therefore gets a placeholder for each.
updated_formula <- function(old, new) {
  with_dot <- function(side, value) do.call(substitute, list(side, list(. = value)))
  outcome <- if (length(new) == 3) with_dot(new[[2]], old[[2]]) else old[[2]]
  terms <- with_dot(new[[length(new)]], call("(", old[[3]]))
  variables <- variables_of(call("~", terms))
  texts <- vapply(variables, expression_text, "")
  placeholders <- paste0("v", match(texts, texts))
  masked <- map_variables(terms, function(variable) as.name(placeholders[match(expression_text(variable), texts)]))
  simplified <- stats::update.formula(call("~", quote(y), masked), . ~ .)[[3]]
  call("~", outcome, map_variables(simplified, function(name) variables[[match(as.character(name), placeholders)]]))
}
