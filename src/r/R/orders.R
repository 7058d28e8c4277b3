# Refuses a rehearsal whose data frames order a factor otherwise than its schema, so that R would fit another model to them.

require_orders <- function(result, frames) {
  columns <- columns_of(frames)
  for (fit in Filter(has_model, c(list(result), result$questions))) {
    model <- stored_model(fit)
    by_reference <- variables_by_reference(fit)
    for (name in intersect(names(model$fields), names(columns))) {
      factors <- lapply(Filter(is.factor, columns[[name]]), plain_column)
      categories <- categories_of(model$fields[[name]])
      if (!has_positions(name, columns[[name]], categories, model)) {
        refuse_positions(name, categories)
      }
      require_same_coding(name, columns[[name]], model$fields[[name]], fit)
      is_ranked <- any(vapply(factors, is.ordered, NA)) && is_compared_by_rank(name, model)
      if (is_ranked && !has_order(factors, categories, identity)) {
        refuse_order(name, factors, categories, "Comparisons follow")
      }
      if (name %in% by_reference && !has_order(factors, categories, function(levels) levels[1])) {
        refuse_order(name, factors, categories, "The reference category, or the event of an outcome, follows")
      }
    }
  }
}

# The schema's column of 0 and 1 is a number, whereas R codes a frame's text, factor or logical values as categories.
require_same_coding <- function(name, columns, field, fit) {
  is_number <- identical(field[["type"]], "boolean") && identical(categories_of(field), c("0", "1"))
  formula <- if (is_number && !any(vapply(columns, is.numeric, NA))) formula_call(fit)
  model <- if (is_call(formula, "~")) tryCatch(stats::terms(eval(formula)), error = function(error) NULL)
  codes <- attr(model, "factors")
  own <- if (is.matrix(codes)) codes[rownames(codes) == quoted_name(name), ]
  # The code 2 gives every category a column, as the first factor has in a model without an intercept.
  if (any(own == 2) || (any(own > 0) && attr(model, "intercept") == 0)) {
    fail(
      "The schema has '", name, "' as the numbers 0 and 1, and these data frames have it as categories, for which R would fit another ",
      "model. Write factor(", name, ") in every term, or make the column numeric."
    )
  }
}

# The columns that the formula uses without naming a reference or an event.
variables_by_reference <- function(fit) {
  formula <- formula_call(fit)
  if (is.null(formula)) {
    model <- stored_model(fit)
    return(c(model$outcome$name, model$variable_names))
  }
  unwrapped <- function(variable) if (is_call(variable, c("factor", "as.factor")) && length(variable) == 2) variable[[2]] else variable
  variables <- lapply(c(formula[[2]], variables_of(formula)), unwrapped)
  unescaped(vapply(Filter(is.name, variables), as.character, ""))
}

is_compared_by_rank <- function(name, model) {
  column <- paste0("`?", literal_pattern(name), "`?")
  pattern <- paste0("(?<![\\w.])", column, "\\s*[<>]|[<>]=?\\s*", column, "(?![\\w.])")
  is_written(pattern, model)
}

is_written <- function(pattern, model) {
  any(grepl(pattern, c(model[["formula"]], model[["where"]], model[["derive"]]), perl = TRUE))
}

# Whether the positions that a model counts are R's. A factor counts its unused levels too, unless factor() has dropped them.
has_positions <- function(name, columns, categories, model) {
  column <- paste0("`?", literal_pattern(name), "`?")
  number <- "as\\.(?:numeric|integer|double)"
  counts_all <- is_written(paste0(number, "\\(", column, "\\)|relevel\\(", column, ", ref = \\d+L\\)"), model)
  counts_used <- is_written(paste0(number, "\\((?:factor|droplevels)\\(", column, "\\)\\)"), model)
  factors <- Filter(is.factor, lapply(columns, function(cells) if (is.character(cells) && counts_used) factor(cells) else cells))
  if (length(factors) == 0 || !(counts_all || counts_used)) {
    return(TRUE)
  }
  levels <- tolower(pooled_levels(factors))
  used <- intersect(levels, tolower(pooled_levels(lapply(factors, droplevels))))
  known <- intersect(used, tolower(categories))
  positions <- sort(match(known, tolower(categories)))
  is_as_in <- function(counted) identical(positions, sort(match(known, counted)))
  is_in_order <- has_order(Filter(is.factor, columns), categories, identity)
  is_in_order && (!counts_all || is_as_in(levels)) && (!counts_used || is_as_in(used))
}

refuse_positions <- function(name, categories) {
  fail(
    "The model counts the positions of '", name, "' among the schema's categories ", toString(categories), ", and R counts other levels ",
    "in these data frames. Name the category in quotes, or list the levels with factor(", name, ", levels = c(...))."
  )
}

# Each site's factor may lack levels, so the schema is also right if it agrees with every one of them.
has_order <- function(factors, categories, part_of) {
  used <- tolower(pooled_levels(lapply(factors, droplevels)))
  agrees <- function(levels) {
    shared <- intersect(intersect(tolower(levels), used), tolower(categories))
    identical(part_of(shared), part_of(intersect(tolower(categories), shared)))
  }
  agrees(pooled_levels(factors)) || all(vapply(factors, function(factor) agrees(pooled_levels(list(factor))), NA))
}

refuse_order <- function(name, factors, categories, consequence) {
  fail(
    "The factor '", name, "' has the levels ", toString(pooled_levels(factors)), ", and the schema has ", toString(categories), ". ",
    consequence, " the schema, so R would fit another model to these data frames. ",
    "Give the factor the schema's order, make the column text, or draft the schema from the data frames."
  )
}
