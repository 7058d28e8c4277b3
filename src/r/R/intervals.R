# The labels that R's cut() gives to the program's intervals, such as (50,Inf] for (50, inf].

# A server has written a stored formula, so its call of cut() can reach only these.
cut_vocabulary <- c(
  "c", "seq", ":", "(", "+", "-", "*", "/", "^", "%%", "%/%", "pi", "T", "F",
  "abs", "ceiling", "exp", "expm1", "floor", "log", "log10", "log1p", "log2", "round", "sign", "sqrt", "trunc"
)

# R's digits and padding depend on all breaks, also those of intervals without a coefficient. So cut() itself labels a point of each
# interval. The program's labels stay if R cannot evaluate the call.
r_intervals <- function(levels, cut_call) {
  pieces <- regmatches(levels, regexec("^[[(](-?inf|[-+.0-9E]+), (inf|[-+.0-9E]+)[])]$", levels))
  is_interval <- lengths(pieces) > 0
  if (is.null(cut_call) || !any(is_interval)) {
    return(levels)
  }
  edges <- do.call(rbind, pieces[is_interval])
  lower <- pmax(as.numeric(edges[, 2]), -.Machine$double.xmax)
  upper <- pmin(as.numeric(edges[, 3]), .Machine$double.xmax)
  labels <- tryCatch(cut_labels(cut_call, lower / 2 + upper / 2), error = function(error) NULL)
  if (is.null(labels)) levels else replace(levels, is_interval, labels)
}

# NULL if the call has labels of its own.
cut_labels <- function(cut_call, points) {
  written <- as.list(match.call(cut.default, plain_expression(cut_call)))[-1]
  vocabulary <- list2env(mget(cut_vocabulary, baseenv()), parent = emptyenv())
  arguments <- lapply(written[names(written) != "x"], eval, vocabulary)
  if (is.null(arguments[["labels"]])) as.character(do.call(cut.default, c(list(points), arguments), quote = TRUE))
}

# The call of cut() behind a model's variable, which may be a derived column; NULL if there is none.
cut_of <- function(variable, definitions) {
  is_derived <- variable %in% names(definitions)
  text <- if (is_derived) definitions[[variable]] else variable
  first_cut(parsed_text(text), definitions[names(definitions) != variable])
}

first_cut <- function(expression, definitions) {
  if (is_call(expression, "cut")) {
    return(expression)
  }
  if (is.name(expression) && unescaped(expression) %in% names(definitions)) {
    return(cut_of(unescaped(expression), definitions))
  }
  if (is.call(expression)) Find(Negate(is.null), lapply(as.list(expression)[-1], first_cut, definitions))
}
