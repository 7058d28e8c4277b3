# The coefficients under R's names and in R's order, such as armdrug for arm[T.drug].

# The table of coefficients in the chosen naming. Its column `position` has each row's place in the result's own tables.
coefficient_table <- function(fit, names) {
  if (!is_text(names) || !names %in% c("demofl", "R")) {
    fail("names, or the option demofl.names, is \"demofl\" for names such as arm[T.drug], or \"R\" for armdrug.")
  }
  table <- fit$tables[["coefficients"]]
  table$position <- seq_len(nrow(table))
  if (names == "demofl") {
    return(table)
  }
  if (!has_model(fit)) {
    # Without a fitted formula, a coefficient has one variable, or also its period.
    table$term <- sub("\\[T\\.(.*?)\\](:period\\[.*)?$", "\\1\\2", perl = TRUE, x = sub("^Intercept$", "(Intercept)", table$term))
    return(table)
  }
  model <- stored_model(fit)
  parts <- coefficient_parts(table$term, model$variable_names)
  formula <- formula_call(fit)
  for (polynomial in Filter(function(variable) is_call(variable, "poly"), if (!is.null(formula)) variables_of(formula))) {
    parts <- with_polynomial(parts, polynomial)
  }
  written <- r_variables(colnames(parts), formula, model$fields, attr(fit, "request")$spellings)
  table$term <- r_names(parts, model, written)
  table[r_order(parts), ]
}

literal_pattern <- function(texts) {
  gsub("([][\\\\^$.|?*+(){}])", "\\\\\\1", texts)
}

# A matrix with a row for each coefficient and a column for each variable. A cell has the part of the coefficient's name that follows the
# variable's, such as "[T.drug]" or "", and NA if the coefficient's term lacks the variable.
coefficient_parts <- function(terms, variables) {
  pattern <- paste0("^", paste0("(?:(", literal_pattern(variables), ")(\\[.*?\\])?(?::|$))?", collapse = ""), "$")
  matches <- regmatches(terms, regexec(pattern, terms, perl = TRUE))
  parts <- matrix(NA_character_, length(terms), length(variables), dimnames = list(terms, variables))
  for (row in which(lengths(matches) > 0 & length(variables) > 0)) {
    groups <- matrix(matches[[row]][-1], nrow = 2)
    is_present <- nzchar(groups[1, ])
    parts[row, is_present] <- groups[2, is_present]
  }
  parts
}

# The program fits poly(x, 2, raw = TRUE) as x + I(x^2), and R as one variable with two columns.
with_polynomial <- function(parts, polynomial) {
  arguments <- as.list(match.call(stats::poly, polynomial))[-1]
  degree <- Find(is.numeric, arguments[names(arguments) != "x"], nomatch = 1)
  x <- arguments[["x"]]
  powers <- lapply(seq_len(degree)[-1], function(power) bquote(I(.(x)^.(power))))
  stored <- vapply(c(if (is.name(x)) x else call("I", x), powers), stored_name, "")
  columns <- match(stored, colnames(parts))
  if (anyNA(columns)) {
    return(parts)
  }
  for (power in seq_len(degree)) {
    parts[!is.na(parts[, columns[power]]), columns[1]] <- paste0("[", power, "]")
  }
  colnames(parts)[columns[1]] <- stored_name(polynomial)
  parts[, setdiff(seq_len(ncol(parts)), columns[-1]), drop = FALSE]
}

# Within an interaction, R's first variable varies fastest, and the program's last.
r_order <- function(parts) {
  terms <- vapply(seq_len(nrow(parts)), function(row) paste(which(!is.na(parts[row, ])), collapse = ":"), "")
  order <- seq_along(terms)
  for (term in setdiff(terms, "")) {
    rows <- which(terms == term)
    ranks <- lapply(rev(seq_len(ncol(parts))), function(column) match(parts[rows, column], unique(parts[rows, column])))
    order[rows] <- rows[do.call(base::order, ranks)]
  }
  order
}

# Each of the model's variables as the analyst has written it. The program names factor(x) and relevel(x, "b") by their column, and may
# have respelt others, which then follow from their order.
r_variables <- function(stored, formula, fields, spellings) {
  written <- ifelse(stored %in% names(fields), vapply(stored, quoted_name, ""), stored)
  if (is.null(formula)) {
    return(written)
  }
  variables <- Filter(function(variable) !is_call(variable, c("offset", "strata", "cluster", "(")), variables_of(formula))
  used <- variables_of(updated_formula(formula, quote(. ~ .)))
  variables <- variables[vapply(variables, deparsed, "") %in% vapply(used, deparsed, "")]
  positions <- match(stored, vapply(variables, stored_name, ""))
  unmatched <- setdiff(seq_along(variables), positions)
  if (length(unmatched) == sum(is.na(positions))) {
    positions[is.na(positions)] <- unmatched
  }
  for (i in which(!is.na(positions))) {
    text <- deparsed(variables[[positions[i]]])
    written[i] <- c(spellings[[text]], text)[1]
  }
  written
}

stored_name <- function(variable) {
  if (is_call(variable, c("factor", "as.factor", "relevel", "C"))) {
    return(stored_name(variable[[2]]))
  }
  if (is.name(variable)) unescaped(variable) else expression_text(variable)
}

r_names <- function(parts, model, variables) {
  definitions <- definitions_in(model[["derive"]])
  for (column in seq_along(variables)) {
    rows <- !is.na(parts[, column])
    stored <- colnames(parts)[column]
    field <- model$fields[[stored]]
    is_bare <- variables[column] == quoted_name(stored)
    levels <- r_levels(parts[rows, column], field, is_bare)
    if (is.null(field)) {
      levels <- r_intervals(levels, cut_of(stored, definitions))
    }
    parts[rows, column] <- paste0(variables[column], levels)
  }
  names <- vapply(seq_len(nrow(parts)), function(row) paste(stats::na.omit(parts[row, ]), collapse = ":"), "")
  ifelse(nzchar(names), names, sub("^Intercept$", "(Intercept)", rownames(parts)))
}

# `field` is NULL for a computed variable.
r_levels <- function(suffixes, field, is_bare) {
  levels <- sub("^\\[(T\\.)?(.*)\\]$", "\\2", suffixes)
  is_boolean <- identical(field[["type"]], "boolean")
  if (is_boolean && is_bare && identical(categories_of(field), c("0", "1")) && all(suffixes == "[T.1]")) {
    # In R such a column is a number.
    return("")
  }
  if ((is_boolean || is.null(field)) && all(levels %in% c("false", "true"))) {
    return(toupper(levels))
  }
  levels
}
