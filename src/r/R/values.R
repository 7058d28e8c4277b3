# The values that drivers, the program and site functions exchange in files, and the marks of site functions.
# The program runs this file in front of inst/site.R at every site, so it uses nothing but base R.
#
# A value is a tag and its payload. Integers are 32 bits and little-endian, and a text is its length and its UTF-8 bytes.

value_tags <- c(null = 0L, text = 1L, list = 2L, map = 3L, array = 4L, table = 5L)
array_types <- c(double = 1L, integer = 2L, logical = 3L, character = 4L)
column_kinds <- c(number = 1L, category = 2L, date = 3L, timestamp = 4L, text = 5L, boolean = 6L)

# The name "" stands for all entries.
summed <- function(fun, by_site = FALSE, arguments = list()) {
  if (isTRUE(by_site) || isFALSE(by_site)) {
    by_site <- if (by_site) ""
  } else if (!is.character(by_site) || anyNA(by_site)) {
    refuse_value("by_site is TRUE, or the names of entries of the result.")
  }
  structure(mark_function(fun, "summed", 0L, arguments), demofl_by_site = by_site)
}

released <- function(fun, max_rows = 100, arguments = list()) {
  mark_function(fun, "released", row_limit(max_rows), arguments)
}

kept_at_site <- function(fun, arguments = list()) {
  mark_function(fun, "kept", 0L, arguments)
}

site_workspace <- function() {
  folder <- Sys.getenv("DEMOFL_WORKSPACE")
  if (!nzchar(folder)) {
    refuse_value("There is no workspace here. Call site_workspace() in the code of a job whose project has max_workspace.")
  }
  folder
}

arg_column <- function() new_rule("column")
arg_category <- function() new_rule("category")
arg_formula <- function() new_rule("formula")
arg_unchecked <- function() new_rule("unchecked")

arg_one_of <- function(...) {
  choices <- list(...)
  is_text <- vapply(choices, is.character, NA)
  is_number <- vapply(choices, function(choice) is.numeric(choice) || is.logical(choice), NA)
  choices <- unlist(choices, use.names = FALSE)
  if (length(choices) == 0 || anyNA(choices) || !(all(is_text) || all(is_number))) {
    refuse_value("arg_one_of() takes texts or numbers, as in arg_one_of(\"sex\", \"stage\").")
  }
  if (all(is_text)) new_rule("choice", texts = lapply(choices, as_text)) else new_rule("choice", values = as.double(choices))
}

arg_plain_name <- function(pattern) {
  if (!is.character(pattern) || length(pattern) != 1 || is.na(pattern)) {
    refuse_value("arg_plain_name() takes one regular expression.")
  }
  new_rule("name", pattern = as_text(pattern))
}

# The node reads the length -1 as any length.
arg_numbers <- function(min = -Inf, max = Inf, shape = NULL) {
  is_bound <- function(bound) is.numeric(bound) && length(bound) == 1 && !is.na(bound)
  if (!is_bound(min) || !is_bound(max)) {
    refuse_value("min and max are single numbers.")
  }
  lengths <- shape[!is.na(shape)]
  if (length(lengths) > 0 && !(is.numeric(lengths) && all(lengths >= 0 & lengths < 2^31 & lengths %% 1 == 0))) {
    refuse_value("shape has the length of each axis, or NA for any length.")
  }
  shape <- if (!is.null(shape)) replace(as.double(shape), is.na(shape), -1)
  new_rule("numbers", min = if (min > -Inf) as.double(min), max = if (max < Inf) as.double(max), shape = shape)
}

new_rule <- function(kind, ...) {
  structure(list(kind = as_text(kind), ...), class = "demofl_rule")
}

# The parameters after the site's data, and then the declared names that `...` takes, as the node reads them.
describe_parameters <- function(fun, rules) {
  is_rule <- function(rule) inherits(rule, "demofl_rule")
  if (length(rules) > 0 && (!is_named(rules) || anyDuplicated(names(rules)) || !all(vapply(rules, is_rule, NA)))) {
    refuse_value("arguments is a list with one declaration for each name, as in list(model = arg_formula()).")
  }
  parameters <- names(formals(fun))
  unknown <- if ("..." %in% parameters) intersect(names(rules), parameters[1]) else setdiff(names(rules), parameters[-1])
  if (length(unknown) > 0) {
    refuse_value("'", unknown[1], "' is declared, but the function has no such parameter after the site's data.")
  }
  lapply(setdiff(c(parameters[-1], names(rules)), "..."), function(name) c(list(name = as_text(name)), unclass(rules[[name]])))
}

# The runner sets the option to a number that the node derives from its site's name.
site_seed <- function(seed) {
  if (!is.numeric(seed) || length(seed) != 1 || !isTRUE(seed >= 0 && seed < 2^52 && seed %% 1 == 0)) {
    refuse_value("site_seed() takes an integer that is not negative.")
  }
  as.integer((as.double(seed) + getOption("demofl.site_key", 0)) %% .Machine$integer.max)
}

row_limit <- function(max_rows) {
  if (!is.numeric(max_rows) || length(max_rows) != 1 || !isTRUE(max_rows >= 1 && max_rows < 2^31 && max_rows %% 1 == 0)) {
    refuse_value("max_rows is a positive integer.")
  }
  as.integer(max_rows)
}

mark_function <- function(fun, kind, max_rows, rules) {
  if (!is.function(fun) || length(formals(fun)) == 0) {
    refuse_value(kind, "() takes a function whose first parameter is the site's data.")
  }
  structure(fun, demofl_kind = kind, demofl_max_rows = max_rows, demofl_parameters = describe_parameters(fun, rules))
}

refuse_value <- function(...) {
  stop(errorCondition(paste0(...), exit_code = 2L, class = c("demofl_bad_value", "demofl_error")))
}

# Without these marks, an empty list is no map, and a single text is an array of rank 0.
as_map <- function(values) {
  structure(as.list(values), class = "demofl_map")
}

as_text <- function(text) {
  structure(text, class = "demofl_text")
}

# The C locale gives bytes no meaning, and there they are taken for UTF-8.
as_utf8 <- function(texts) {
  if (Sys.getlocale("LC_CTYPE") %in% c("C", "POSIX") && length(texts) > 0) {
    Encoding(texts)[Encoding(texts) == "unknown" & validUTF8(texts)] <- "UTF-8"
  }
  enc2utf8(texts)
}

is_named <- function(values) {
  !is.null(names(values)) && !anyNA(names(values)) && all(nzchar(names(values)))
}

# The result of a summed function, as a map of arrays. A bare value has the name "".
summed_result <- function(result) {
  if (!is.list(result) || is.data.frame(result)) {
    result <- structure(list(result), names = "")
  } else if (!is_named(result)) {
    refuse_value("A summed function returns numbers, or a list in which every element has a name.")
  }
  as_map(Map(summed_array, result, names(result)))
}

summed_array <- function(value, name) {
  is_number <- function(cells) is.atomic(cells) && (is.numeric(cells) || is.logical(cells))
  if (is.data.frame(value)) {
    others <- names(Filter(Negate(is_number), value))
    if (length(others) > 0) {
      refuse_value("The column '", others[1], "' has no numbers, so it cannot be summed. To sum by groups, use xtabs() or table().")
    }
    value <- as.matrix(value)
  }
  if (!is_number(value)) {
    label <- if (nzchar(name)) paste0("The result '", name, "'") else "The result"
    refuse_value(label, " has the class ", class(value)[1], ". Only numbers can be summed: return a vector, matrix or array of them.")
  }
  value
}

# The result of a released function, as a data frame of numbers and text.
released_result <- function(result) {
  if (!is.data.frame(result)) {
    if (!is.null(dim(result)) || !is_named(result) || any(lengths(result) != 1)) {
      refuse_value("A released function returns a data frame, or one row as a named list of single values.")
    }
    result <- list2DF(as.list(result))
  }
  result[] <- lapply(result, function(cells) if (inherits(cells, c("factor", "Date", "POSIXct"))) as.character(cells) else cells)
  result
}

# The rows are put back into the order of the function's table, as far as their names show it.
kept_result <- function(result) {
  if (!is.list(result) || !is_named(result)) {
    refuse_value("A kept function returns a data frame, or a named list of columns.")
  }
  rows <- if (is.data.frame(result)) row.names(result)
  columns <- lapply(result, function(cells) {
    if (length(cells) != NROW(cells) || length(cells) != NROW(result[[1]])) {
      refuse_value("Every kept column needs one value for each row.")
    }
    cells[order_of_rows(if (is.null(names(cells))) rows else names(cells), length(cells))]
  })
  list2DF(lapply(columns, unname))
}

# Names that are not the numbers of all rows, such as those that indexing by a category leaves, say nothing about the order.
order_of_rows <- function(names, count) {
  positions <- match(as.character(seq_len(count)), names)
  if (anyNA(positions)) seq_len(count) else positions
}

write_value_file <- function(value, path) {
  unlink(path)
  file <- file(path, "wb")
  on.exit(close(file))
  write_value(value, file)
}

write_value <- function(value, file) {
  if (is.null(value)) {
    write_integers(value_tags[["null"]], file)
  } else if (inherits(value, "demofl_text")) {
    write_integers(value_tags[["text"]], file)
    write_texts(value, file)
  } else if (is.data.frame(value)) {
    write_table(value, file)
  } else if (inherits(value, "demofl_map") || (is.list(value) && is.null(dim(value)) && !inherits(value, "POSIXlt"))) {
    write_list(value, file)
  } else {
    write_array(value, file)
  }
}

write_list <- function(values, file) {
  keys <- names(values)
  if (!is.null(keys) && !inherits(values, "demofl_map") && !is_named(values)) {
    refuse_value("A list has names for only some of its elements. Name all or none.")
  }
  if (anyDuplicated(keys)) {
    refuse_value("The name '", keys[anyDuplicated(keys)], "' occurs twice in a list.")
  }
  is_map <- inherits(values, "demofl_map") || !is.null(keys)
  write_integers(c(value_tags[[if (is_map) "map" else "list"]], length(values)), file)
  for (i in seq_along(values)) {
    write_texts(keys[i], file)
    write_value(.subset2(values, i), file)
  }
}

write_array <- function(value, file) {
  if (!typeof(value) %in% names(array_types) || inherits(value, c("Date", "POSIXct", "difftime", "integer64"))) {
    converter <- switch(class(value)[1], formula = "deparse1", Date = , POSIXct = "format", difftime = "as.numeric", "as.matrix")
    refuse_value("A value of class ", class(value)[1], " cannot be sent. Convert it to numbers or text, such as with ", converter, "().")
  }
  shape <- dim(value)
  labels <- dimnames(value)
  if (is.null(shape) && (length(value) != 1 || !is.null(names(value)))) {
    shape <- length(value)
    labels <- list(names(value))
  }
  cells <- row_major_cells(value)
  write_integers(c(value_tags[["array"]], array_types[[typeof(cells)]], length(shape), shape), file)
  for (axis in seq_along(shape)) {
    write_value(if (!is.null(labels[[axis]])) array(labels[[axis]]), file)
  }
  switch(typeof(cells),
    double = writeBin(cells, file, endian = "little"),
    integer = write_integers(rbind(cells, -(cells < 0)), file),
    logical = writeBin(as.raw(cells), file),
    character = write_texts(cells, file)
  )
}

# Only floats and texts can be missing.
row_major_cells <- function(value) {
  cells <- if (is.factor(value)) as.character(value) else as.vector(unclass(value))
  if (length(dim(value)) > 1) {
    cells <- as.vector(aperm(array(cells, dim(value))))
  }
  if (!is.character(cells) && anyNA(cells)) as.double(cells) else cells
}

write_table <- function(frame, file) {
  rows <- attr(frame, "row.names")
  repeats_rows <- function(cells) identical(as.character(cells), rows)
  if (is.character(rows) && length(rows) > 1 && !any(vapply(frame, repeats_rows, NA))) {
    refuse_value("The row names of a data frame are not sent. Put them into a column, or remove them with rownames(x) <- NULL.")
  }
  write_integers(c(value_tags[["table"]], nrow(frame), ncol(frame)), file)
  for (i in seq_along(frame)) {
    cells <- frame[[i]]
    kind <- column_kind(cells, names(frame)[i])
    write_texts(names(frame)[i], file)
    write_integers(column_kinds[[kind]], file)
    if (kind == "category") {
      write_integers(nlevels(cells), file)
      write_texts(levels(cells), file)
      cells <- as.integer(cells) - 1
    }
    if (kind == "text") write_texts(cells, file) else writeBin(as.double(cells), file, endian = "little")
  }
}

column_kind <- function(cells, name) {
  fits <- c(
    category = is.factor(cells), date = inherits(cells, "Date"), timestamp = inherits(cells, "POSIXct"), text = is.character(cells),
    number = (is.numeric(cells) || is.logical(cells)) && !inherits(cells, "integer64")
  )
  if (!any(fits) || length(cells) != NROW(cells)) {
    refuse_value("Column '", name, "' has the class ", class(cells)[1], ". Convert it to a vector of numbers or text.")
  }
  names(which(fits))[1]
}

write_integers <- function(numbers, file) {
  writeBin(as.integer(numbers), file, endian = "little")
}

write_texts <- function(texts, file) {
  texts <- as_utf8(as.character(unclass(texts)))
  is_missing <- is.na(texts)
  sizes <- replace(nchar(texts, "bytes"), is_missing, 0L)
  # writeBin ends each text with a zero byte, which no text contains.
  contents <- writeBin(texts[!is_missing], raw(), useBytes = TRUE)
  bytes <- raw(sum(sizes + 4))
  positions <- size_positions(sizes)
  bytes[positions] <- writeBin(replace(sizes, is_missing, -1L), raw(), endian = "little")
  bytes[-positions] <- contents[contents != as.raw(0)]
  writeBin(bytes, file)
}

# Where the four bytes of each size lie in a run of texts.
size_positions <- function(sizes) {
  rep(cumsum(sizes + 4) - sizes - 4, each = 4) + 1:4
}

read_value_file <- function(path) {
  file <- file(path, "rb")
  on.exit(close(file))
  read_value(file)
}

read_value <- function(file) {
  switch(read_name(file, value_tags),
    null = NULL,
    text = read_texts(file, 1),
    list = lapply(seq_len(read_items(file, "integer")), function(i) read_value(file)),
    map = read_named(file, read_items(file, "integer"), read_value),
    array = read_array(file),
    table = read_table(file)
  )
}

read_named <- function(file, count, read_one) {
  keys <- character(count)
  values <- vector("list", count)
  for (i in seq_len(count)) {
    keys[i] <- read_texts(file, 1)
    values[i] <- list(read_one(file))
  }
  structure(values, names = keys)
}

read_array <- function(file) {
  type <- read_name(file, array_types)
  rank <- read_items(file, "integer")
  shape <- read_items(file, "integer", rank)
  labels <- lapply(shape, function(size) read_value(file))
  cells <- switch(type,
    double = read_items(file, "double", prod(shape)),
    integer = read_int64(file, prod(shape)),
    logical = as.logical(read_items(file, "raw", prod(shape))),
    character = read_texts(file, prod(shape))
  )
  if (rank < 2) {
    return(structure(cells, names = if (rank == 1) labels[[1]]))
  }
  array(aperm(array(cells, rev(shape))), shape, if (any(lengths(labels) > 0)) labels)
}

read_int64 <- function(file, count) {
  words <- as.double(read_items(file, "integer", 2 * count))
  # R reads the smallest 32-bit integer as NA.
  words[is.na(words)] <- -2^31
  low <- words[2 * seq_len(count) - 1] %% 2^32
  high <- words[2 * seq_len(count)]
  if (any(high < -2^21 | high + (low > 0) > 2^21)) {
    refuse_value("An integer is beyond 2^53, which R cannot hold exactly. Send it as a float.")
  }
  numbers <- high * 2^32 + low
  if (all(abs(numbers) <= .Machine$integer.max)) as.integer(numbers) else numbers
}

read_table <- function(file) {
  size <- read_items(file, "integer", 2)
  list2DF(read_named(file, size[2], function(file) read_column(file, size[1])), nrow = size[1])
}

read_column <- function(file, rows) {
  kind <- read_name(file, column_kinds)
  if (kind == "text") {
    return(read_texts(file, rows))
  }
  levels <- if (kind == "category") read_texts(file, read_items(file, "integer"))
  cells <- read_items(file, "double", rows)
  cells[is.na(cells)] <- NA
  switch(kind,
    number = cells,
    boolean = as.logical(cells),
    category = structure(as.integer(cells) + 1L, levels = levels, class = "factor"),
    date = .Date(cells),
    timestamp = .POSIXct(cells, tz = "UTC")
  )
}

read_texts <- function(file, count) {
  bytes <- raw()
  sizes <- numeric(count)
  is_missing <- logical(count)
  end <- 0
  for (i in seq_len(count)) {
    if (end + 4 > length(bytes)) {
      # Each further text has at least its size, so this never reads into the next value.
      more <- read_items(file, "raw", end + 4 * (count - i + 1) - length(bytes))
      bytes[length(bytes) + seq_along(more)] <- more
    }
    size <- sum(as.integer(bytes[end + 1:4]) * c(1, 2^8, 2^16, 2^24))
    if (size < 2^31) sizes[i] <- size else is_missing[i] <- TRUE
    end <- end + 4 + sizes[i]
  }
  bytes <- c(bytes, read_items(file, "raw", end - length(bytes)))
  texts <- character(count)
  if (any(sizes > 0)) {
    texts[sizes > 0] <- readChar(bytes[-size_positions(sizes)], sizes[sizes > 0], useBytes = TRUE)
  }
  Encoding(texts) <- "UTF-8"
  replace(texts, is_missing, NA)
}

# The name of the next integer among `codes`.
read_name <- function(file, codes) {
  code <- read_items(file, "integer")
  if (!code %in% codes) {
    refuse_value("A file of values has the unknown code ", code, ". The file is damaged.")
  }
  names(codes)[codes == code]
}

read_items <- function(file, type, count = 1) {
  items <- readBin(file, type, count, endian = "little")
  if (length(items) < count) {
    refuse_value("A file of values ends too early.")
  }
  items
}
