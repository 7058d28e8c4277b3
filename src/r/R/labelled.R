# Columns with labels and declared missing values, as haven, Hmisc and REDCap's exports make them. Neither package is needed.

labelled_classes <- c("haven_labelled_spss", "haven_labelled", "vctrs_vctr", "labelled_spss", "labelled")

# A data frame with the plain values of its labelled columns, and with NA for their declared missing values.
plain_frame <- function(frame) {
  list2DF(stats::setNames(lapply(frame, plain_column), unescaped(names(frame))), nrow = nrow(frame))
}

plain_column <- function(cells) {
  if (!inherits(cells, labelled_classes)) {
    return(cells)
  }
  oldClass(cells) <- setdiff(oldClass(cells), c(labelled_classes, "double", "integer", "numeric", "character", "logical"))
  cells[is_declared_missing(cells, cells)] <- NA
  cells
}

is_declared_missing <- function(values, column) {
  values <- as.vector(unclass(values))
  range <- attr(column, "na_range", exact = TRUE)
  is_in_range <- if (is.null(range)) FALSE else !is.na(values) & values >= range[1] & values <= range[2]
  values %in% attr(column, "na_values", exact = TRUE) | is_in_range
}

code_texts <- function(codes) {
  if (is.numeric(codes)) number_text(codes) else unescaped(codes)
}

# The declared missing values that a schema can list. Those of a wide range are the ones that have a label.
missing_codes <- function(cells) {
  labelled <- attr(cells, "labels", exact = TRUE)
  range <- attr(cells, "na_range", exact = TRUE)
  is_narrow <- !is.null(range) && isTRUE(range[2] - range[1] <= 20)
  integers <- if (is_narrow) seq(floor(range[1]), ceiling(range[2]))
  codes <- c(attr(cells, "na_values", exact = TRUE), as.vector(labelled), integers)
  code_texts(sort(unique(codes[is_declared_missing(codes, cells)])))
}

# The declared range of missing values as an entry of a schema's missingRanges, which omits an open end; NULL without one.
missing_range <- function(cells) {
  range <- attr(cells, "na_range", exact = TRUE)
  if (is.numeric(range)) Filter(is.finite, list(minimum = range[[1]], maximum = range[[2]]))
}

# The codes that are not missing values, named by their labels, in the order of haven's as_factor().
value_labels <- function(cells) {
  codes <- attr(cells, "labels", exact = TRUE)
  if (!inherits(cells, labelled_classes) || !is_named(codes)) {
    return(NULL)
  }
  codes <- codes[!is.na(codes) & !is_declared_missing(codes, cells)]
  codes[order(codes, method = "radix")]
}

# The value labels of one column of several tables if they label every value; NULL for a measurement of which only some have a label.
category_labels <- function(columns) {
  codes <- unlist(lapply(unname(columns), value_labels))
  codes <- codes[!duplicated(codes)]
  values <- unlist(lapply(columns, function(cells) unique(as.vector(plain_column(cells)))))
  if (length(codes) < 2 || !all(values %in% c(codes, NA, NaN, ""))) {
    return(NULL)
  }
  codes <- codes[order(codes, method = "radix")]
  stats::setNames(code_texts(codes), unescaped(names(codes)))
}

# The first text that one of the columns has as an attribute, such as its label.
text_attribute <- function(columns, name) {
  texts <- Filter(function(text) is_text(text) && nzchar(text), lapply(columns, attr, name, exact = TRUE))
  if (length(texts) > 0) unescaped(texts[[1]])
}
