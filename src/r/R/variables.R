# Fills the values of the analyst's own variables into an expression, because the sites see only its text.
#
# A scope has the `env` in which the expression was written, the `tables` that say which names are columns, the `derived` names, and a
# `record` of what has been filled in.

# Others read a job, so a longer vector is taken for one with a value for each patient.
max_filled_values <- 50

list_functions <- c("%in%", "cut", "factor", "ordered", "ns", "bs", "findInterval", "fct_relevel", "fct_collapse")

r_constants <- c("T", "F", "pi")

fill_formula <- function(formula, scope) {
  if (length(formula) == 3) {
    formula[[2]] <- fill_variable(formula[[2]], scope)
  }
  formula[[length(formula)]] <- map_variables(formula[[length(formula)]], function(variable) fill_variable(variable, scope))
  formula
}

# A variable of a model or a table has to vary between the sites' rows.
fill_variable <- function(variable, scope) {
  if (is_own(variable, scope)) {
    fail(
      "'", deparsed(variable), "' is a value of your R session, and no column of the schema. The sites cannot see it. ",
      "Compute it from their columns with derive. To insert a column's name, use reformulate() or bquote()."
    )
  }
  filled <- fill_expression(variable, scope)
  if (!identical(filled, variable)) {
    scope$record$spellings[[deparsed(filled)]] <- deparsed(variable)
  }
  filled
}

fill_expression <- function(expression, scope, takes_list = FALSE) {
  if (is_own(expression, scope)) {
    return(own_value(expression, scope, takes_list))
  }
  if (!is.call(expression) || is_call(expression, c("$", "@", "::"))) {
    return(expression)
  }
  require_usual_function(expression, scope)
  if (is_call(expression, c("%in%", "==", "!="))) {
    require_comparable(as.list(expression)[-1], scope)
  }
  takes_list <- is_call(expression, list_functions) || (takes_list && is_call(expression, c("c", "(")))
  as.call(c(expression[[1]], lapply(as.list(expression)[-1], fill_expression, scope, takes_list)))
}

# Whether R can evaluate the expression from the analyst's variables alone, as it can cutoff, limits$age or quantile(pilot$age, 0.5).
is_own <- function(expression, scope) {
  names <- names_in(expression)
  is_variable <- vapply(names, is_own_name, NA, scope)
  is_constant <- vapply(names, function(name) name %in% r_constants && !is_column(name, scope), NA)
  any(is_variable) && all(is_variable | is_constant) && has_r_functions(expression, scope$env)
}

# The names that an expression reads, without those of functions, arguments and elements.
names_in <- function(expression) {
  if (is.name(expression)) {
    return(setdiff(as.character(expression), ""))
  }
  if (!is.call(expression) || is_call(expression, "::")) {
    return(character())
  }
  operands <- if (is_call(expression, c("$", "@"))) list(expression[[2]]) else as.list(expression)[-1]
  unique(as.character(unlist(lapply(operands, names_in))))
}

has_r_functions <- function(expression, env) {
  if (!is.call(expression)) {
    return(TRUE)
  }
  called <- expression[[1]]
  is_known <- !is.name(called) || exists(as.character(called), env, mode = "function")
  is_known && !is_call(expression, "~") && all(vapply(as.list(expression)[-1], has_r_functions, NA, env))
}

is_own_name <- function(name, scope) {
  if (name %in% c("site", ".") || !exists(name, scope$env)) {
    return(FALSE)
  }
  # A column wins, so the variable of its name is not even evaluated.
  if (is_column(name, scope) || is.function(get(name, scope$env))) {
    return(FALSE)
  }
  if (name %in% r_constants && !identical(get(name, scope$env), get(name, baseenv()))) {
    fail("Your variable ", name, " hides R's constant of that name, which is what ", name, " means in a job. Rename the variable.")
  }
  !name %in% r_constants
}

# Without a schema on this machine, any name could be a column.
is_column <- function(name, scope) {
  is.null(scope$tables$fields) || unescaped(name) %in% c(scope$tables$columns, scope$derived)
}

# The program would take an analyst's own round() or between() for the usual one.
require_usual_function <- function(call, scope) {
  name <- if (is.name(call[[1]])) as.character(call[[1]])
  found <- if (!is.null(name)) get0(name, scope$env, mode = "function")
  if (typeof(found) == "closure" && !isNamespace(topenv(environment(found)))) {
    fail(
      name, "() is a function of your R session, which the sites cannot run. Write its body into the expression. ",
      "If you mean a usual function of that name, name its package, as in base::round(x)."
    )
  }
}

# The program would refuse a comparison with identifiers too, but only after a server has received them.
require_comparable <- function(operands, scope) {
  is_filled <- vapply(operands, is_own, NA, scope)
  if (!any(is_filled)) {
    return(invisible())
  }
  compared <- unescaped(unlist(lapply(operands[!is_filled], names_in)))
  for (name in intersect(compared, scope$tables$identifiers)) {
    fail("The column '", name, "' identifies persons or is free text, so a job cannot compare it with your values. Use other columns.")
  }
}

own_value <- function(expression, scope, takes_list) {
  text <- deparsed(expression)
  value <- tryCatch(eval(expression, scope$env), error = function(error) fail("Cannot evaluate ", text, ": ", conditionMessage(error)))
  if (is.null(value) && is.call(expression)) {
    fail("'", text, "' is NULL. Check its spelling.")
  }
  if (!is.null(value) && !is.atomic(value)) {
    fail("'", text, "' is no column of the schema, and in your R session it has the class ", class(value)[1], ". Give a number or a text.")
  }
  if (length(value) > 1) {
    require_no_rows(value, expression, scope, takes_list)
  }
  scope$record$values[text] <- list(value)
  literal_of(value)
}

require_no_rows <- function(value, expression, scope, takes_list) {
  counted <- paste0("'", deparsed(expression), "' has ", length(value), " values")
  if (!takes_list) {
    fail(
      counted, " in your R session, and is no column of the schema. A job cannot have a value for each row. ",
      "Name the sites' column without a data frame, or compare with a list by %in%."
    )
  }
  variables <- lapply(names_in(expression), get, scope$env)
  frames <- Filter(is.data.frame, c(variables, scope$tables$frames))
  is_frame_column <- any(vapply(unlist(frames, recursive = FALSE), identical, NA, value))
  if (is_frame_column || length(value) > max_filled_values) {
    fail(
      counted, ", which may be those of patients. The server and the owners read a job, so it was not sent. ",
      "If the values are public, insert them with bquote(), as in bquote(code %in% .(codes))."
    )
  }
}

literal_of <- function(value) {
  value <- plain_expression(value)
  if (is.null(value)) {
    return(NULL)
  }
  # As a call, a negative number gets the parentheses that it needs in (-2)^x.
  signed <- function(item) if (is.numeric(item) && isTRUE(item < 0)) call("-", -item) else item
  items <- lapply(as.vector(unclass(value)), signed)
  if (length(items) == 1) items[[1]] else as.call(c(quote(c), unname(items)))
}

# A sentence on the values that were filled in; none if there are none.
filled_text <- function(values) {
  if (length(values) == 0) {
    return(character())
  }
  texts <- vapply(values, function(value) deparsed(literal_of(value)), "")
  paste0("Filled in from R: ", paste(names(values), "=", texts, collapse = "; "), ".")
}
