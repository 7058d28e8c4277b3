# R's formulas and expressions as the text that the program reads, and back.

# A formula without a left side stands for its right side, as in where = ~ age >= 55.
expression_text <- function(expression) {
  if (is_call(expression, "~") && length(expression) == 2) {
    expression <- expression[[2]]
  }
  deparsed(plain_expression(expression))
}

# Turns survival::Surv into Surv. A factor or a date that has been inserted becomes text, and not the number that R stores.
plain_expression <- function(expression) {
  if (inherits(expression, c("factor", "Date", "POSIXt"))) {
    return(as.character(expression))
  }
  if (inherits(expression, "difftime")) {
    fail("An expression has a time difference. Choose its unit, as in as.numeric(x, units = \"days\").")
  }
  if (!is.call(expression)) {
    return(expression)
  }
  if (identical(expression[[1]], quote(`::`)) && as.character(expression[[2]]) %in% c("base", "splines", "stats", "survival")) {
    return(expression[[3]])
  }
  as.call(lapply(as.list(expression), plain_expression))
}

# deparse() writes escapes, which the program does not read. It therefore gets a placeholder for each name and text.
deparsed <- function(expression) {
  words <- new.env()
  as_in_source <- map_patterns(expression, function(pattern) gsub("\\", "\\\\", pattern, fixed = TRUE))
  masked <- with_placeholders(as_in_source, words)
  text_of <- function(control) paste(trimws(deparse(masked, width.cutoff = 500, backtick = TRUE, control = control)), collapse = " ")
  # Owners read this text, so a number has 17 digits only if 15 would change it.
  is_exact <- identical(str2lang(text_of(NULL)), str2lang(text_of("digits17")))
  text <- text_of(if (is_exact) NULL else "digits17")
  found <- gregexpr("\\.word[0-9]+\\.", text)
  regmatches(text, found) <- list(as.character(mget(regmatches(text, found)[[1]], words)))
  text
}

with_placeholders <- function(expression, words) {
  placeholder_of <- function(word) {
    placeholder <- paste0(".word", length(words), ".")
    words[[placeholder]] <- word
    placeholder
  }
  if (is.name(expression) && nzchar(expression)) {
    return(as.name(placeholder_of(quoted_name(as.character(expression)))))
  }
  if (is_text(expression)) {
    return(as.name(placeholder_of(quoted_text(expression))))
  }
  if (is.character(expression) && length(expression) > 1) {
    expression <- as.call(c(quote(c), as.list(unname(expression))))
  }
  if (!is.call(expression)) {
    return(expression)
  }
  arguments <- lapply(as.list(expression)[-1], with_placeholders, words)
  for (i in which(nzchar(names(arguments)))) {
    names(arguments)[i] <- placeholder_of(quoted_name(names(arguments)[i]))
  }
  as.call(c(expression[[1]], arguments))
}

# Replaces each regular expression by the value of `change`. In these alone, the program reads two backslashes as one, as R's parser does.
map_patterns <- function(expression, change, is_pattern = FALSE) {
  if (!is.call(expression)) {
    return(if (is_pattern && is_text(expression)) change(expression) else expression)
  }
  has_pattern <- is_call(expression, c("grepl", "str_detect", "str_starts")) || (is_pattern && is_call(expression, "("))
  as.call(c(expression[[1]], lapply(as.list(expression)[-1], map_patterns, change, has_pattern)))
}

quoted_text <- function(text) {
  text <- unescaped(text)
  lacking <- Filter(function(quote) !grepl(quote, text, fixed = TRUE), c("\"", "'"))
  if (length(lacking) == 0) {
    fail("The text ", text, " has both kinds of quotes, which an expression cannot have. Rename that category.")
  }
  paste0(lacking[1], text, lacking[1])
}

quoted_name <- function(name) {
  name <- unescaped(name)
  # Outside a UTF-8 locale, make.names() knows only the letters of ASCII.
  in_ascii <- gsub("\\p{L}", "a", name, perl = TRUE)
  is_plain <- grepl("^([A-Za-z][A-Za-z0-9._]*|\\.)$", in_ascii) && !name %in% reserved_words
  if (is_plain) name else paste0("`", name, "`")
}

# Those of R, and those of the program.
reserved_words <- c(
  "if", "else", "repeat", "while", "function", "for", "in", "next", "break", "TRUE", "FALSE", "NULL", "Inf", "NaN", "NA",
  "and", "or", "not", "AND", "OR", "NOT", "IN"
)

# Outside a UTF-8 locale, R and its packages write <U+00E9> or <c3><a9> for a letter whenever they convert a name or a text.
unescaped <- function(texts) {
  texts <- as_utf8(as.character(texts))
  escape <- "<U\\+[0-9A-F]{4,8}>|(<[89a-f][0-9a-f]>)+"
  is_escaped <- if (!l10n_info()[["UTF-8"]]) grepl(escape, texts)
  if (any(is_escaped)) {
    found <- gregexpr(escape, texts[is_escaped])
    regmatches(texts[is_escaped], found) <- lapply(regmatches(texts[is_escaped], found), vapply, escaped_letters, "")
  }
  texts
}

escaped_letters <- function(escape) {
  numbers <- strtoi(strsplit(gsub("[<U+]", "", escape), ">", fixed = TRUE)[[1]], 16L)
  if (startsWith(escape, "<U")) {
    return(intToUtf8(numbers))
  }
  letters <- iconv(list(as.raw(numbers)), "UTF-8", "UTF-8")
  if (is.na(letters)) escape else letters
}

# The program's text as a call of R; NULL if it has a notation that R lacks, such as [0, 50].
parsed_text <- function(text) {
  quoted <- "(\"[^\"]*\"|'[^']*'|`[^`]*`)(*SKIP)(*FAIL)"
  non_ascii_name <- "([\\p{L}\\p{N}._]*[^\\x01-\\x7f][\\p{L}\\p{N}._]*)"
  text <- gsub(paste0(quoted, "|", non_ascii_name), "`\\2`", text, perl = TRUE)
  text <- gsub("\\", "\\\\", text, fixed = TRUE)
  parsed <- tryCatch(str2lang(native_text(text)), error = function(error) NULL)
  map_patterns(parsed, function(pattern) gsub("\\\\", "\\", pattern, fixed = TRUE))
}

# The function of a call without its package; "" for anything else.
function_name <- function(expression) {
  if (!is.call(expression)) {
    return("")
  }
  called <- expression[[1]]
  if (is.call(called) && identical(called[[1]], quote(`::`))) {
    called <- called[[3]]
  }
  if (is.name(called)) as.character(called) else ""
}

is_call <- function(expression, functions) {
  function_name(expression) %in% functions
}

without_parentheses <- function(expression) {
  if (is_call(expression, "(")) without_parentheses(expression[[2]]) else expression
}

# Replaces each variable of a formula's right side, such as log(age) or (1 | patient), by the value of `change`.
map_variables <- function(terms, change) {
  is_group <- is_call(terms, "(") && is_call(terms[[2]], "|")
  if (!is.language(terms)) {
    return(terms)
  }
  if (is_group || !is_call(terms, c("+", "-", "*", ":", "/", "^", "("))) {
    return(change(terms))
  }
  as.call(c(terms[[1]], lapply(as.list(terms)[-1], map_variables, change)))
}

# The distinct variables of a formula's right side, in their order.
variables_of <- function(formula) {
  found <- list()
  map_variables(formula[[length(formula)]], function(variable) {
    found[[length(found) + 1]] <<- variable
    variable
  })
  unique(found)
}

# The definitions of the key derive, by their names.
definitions_in <- function(text) {
  if (is.null(text)) {
    return(character())
  }
  part <- "(?:\"[^\"]*\"|'[^']*'|`[^`]*`|(\\((?:\"[^\"]*\"|'[^']*'|[^()]|(?1))*\\))|\\[[^]]*\\]|[^,;])+"
  definitions <- trimws(regmatches(text, gregexpr(part, text, perl = TRUE))[[1]])
  stats::setNames(definitions, gsub("`", "", trimws(sub("=.*", "", definitions))))
}

# The texts of a job key that is a list, which a plan's question stores as JSON.
items_in <- function(text) {
  if (is.null(text)) {
    return(character())
  }
  if (startsWith(text, "[") && jsonlite::validate(text)) as.character(jsonlite::parse_json(text)) else text
}
