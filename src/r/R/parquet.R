# Writes a data frame as uncompressed Parquet with one page per column. Unlike CSV, that keeps the order of a factor's levels,
# text such as "007", and every bit of a number. The numbers that name fields and enumerations are those of parquet.thrift.

write_parquet <- function(frame, path) {
  if (ncol(frame) == 0) {
    fail("A data frame has no columns.")
  }
  columns <- unname(Map(parquet_column, as_utf8(names(frame)), frame))
  file <- file(path, "wb")
  on.exit(close(file))
  magic <- charToRaw("PAR1")
  writeBin(magic, file)
  offset <- length(magic)
  chunks <- list()
  for (column in columns) {
    pages <- column_pages(column)
    writeBin(c(pages$dictionary, pages$data), file)
    chunks[[length(chunks) + 1]] <- column_chunk(column, pages, offset)
    offset <- offset + length(pages$dictionary) + length(pages$data)
  }
  footer <- parquet_footer(columns, chunks, nrow(frame), offset - length(magic))
  writeBin(c(footer, int32_bytes(length(footer)), magic), file)
}

# A column's values without the missing ones: numbers, or indices into `texts`.
parquet_column <- function(name, cells) {
  kind <- setdiff(class(cells), "AsIs")[1]
  if (is.na(kind)) {
    kind <- class(unclass(cells))[1]
  }
  column <- list(name = name, is_present = !is.na(cells))
  values <- cells[column$is_present]
  if (kind %in% c("integer", "numeric")) {
    return(c(column, list(type = if (kind == "integer") 1L else 5L, values = as.vector(values))))
  }
  if (is.factor(cells)) {
    if (anyNA(levels(cells))) {
      fail("The factor '", name, "' has NA as a level. Name that level, or remove it with factor().")
    }
    return(c(column, list(type = 6L, values = as.integer(values), texts = unescaped(levels(cells)), ordered = is.ordered(cells))))
  }
  texts <- switch(kind,
    character = unescaped(values),
    logical = tolower(values),
    IDate = ,
    Date = format(values, "%Y-%m-%d"),
    POSIXct = format(values, "%Y-%m-%d %H:%M:%OS6"),
    difftime = fail("Column '", name, "' has time differences. Choose their unit, as in as.numeric(x, units = \"days\")."),
    fail("Column '", name, "' has the class ", kind, ". Convert it to numbers, logical values, text, a factor or dates.")
  )
  c(column, list(type = 6L, values = match(texts, unique(texts)), texts = unique(texts)))
}

column_pages <- function(column) {
  dictionary <- raw()
  if (is.null(column$texts)) {
    encoding <- 0L
    values <- writeBin(column$values, raw(), endian = "little")
  } else {
    encoding <- 8L
    texts <- as.raw(unlist(lapply(column$texts, function(text) with_length(charToRaw(text)))))
    header <- thrift_struct(`1` = 2L, `2` = length(texts), `3` = length(texts), `7` = thrift_struct(`1` = length(column$texts), `2` = 0L))
    dictionary <- c(header, texts)
    indices <- padded(column$values - 1L)
    values <- c(as.raw(32), bit_packed(int32_bytes(indices), length(indices) / 8))
  }
  levels <- packBits(padded(column$is_present), "raw")
  page <- c(with_length(bit_packed(levels, length(levels))), values)
  contents <- thrift_struct(`1` = length(column$is_present), `2` = encoding, `3` = 3L, `4` = 3L)
  header <- thrift_struct(`1` = 0L, `2` = length(page), `3` = length(page), `5` = contents)
  list(dictionary = dictionary, data = c(header, page), encoding = encoding)
}

column_chunk <- function(column, pages, offset) {
  size <- as.double(length(pages$dictionary)) + length(pages$data)
  start <- as.double(offset)
  metadata <- thrift_struct(
    `1` = column$type, `2` = as.list(unique(c(0L, 3L, pages$encoding))), `3` = list(column$name), `4` = 0L,
    `5` = as.double(length(column$is_present)), `6` = size, `7` = size, `9` = start + length(pages$dictionary),
    `11` = if (!is.null(column$texts)) start
  )
  thrift_struct(`2` = start, `3` = metadata)
}

# The program reads declared categories from the metadata that pandas has defined.
parquet_footer <- function(columns, chunks, rows, bytes) {
  root <- thrift_struct(`4` = "schema", `5` = length(columns))
  leaves <- lapply(columns, function(column) {
    thrift_struct(`1` = column$type, `3` = 1L, `4` = column$name, `6` = if (!is.null(column$texts)) 0L)
  })
  factors <- Filter(function(column) !is.null(column$ordered), columns)
  declared <- lapply(factors, function(column) list(name = column$name, metadata = list(ordered = column$ordered, factor = TRUE)))
  hints <- thrift_struct(`1` = "pandas", `2` = json_of(list(columns = declared)))
  group <- thrift_struct(`1` = chunks, `2` = as.double(bytes), `3` = as.double(rows))
  thrift_struct(`1` = 1L, `2` = c(list(root), leaves), `3` = as.double(rows), `4` = list(group), `5` = list(hints), `6` = "demofl")
}

int32_bytes <- function(numbers) {
  writeBin(as.integer(numbers), raw(), endian = "little")
}

with_length <- function(bytes) {
  c(int32_bytes(length(bytes)), bytes)
}

padded <- function(values) {
  c(values, vector(typeof(values), -length(values) %% 8))
}

# One run of Parquet's hybrid of run-length encoding and bit packing.
bit_packed <- function(bytes, groups_of_eight) {
  c(varint(2 * groups_of_eight + 1), bytes)
}

varint <- function(number) {
  if (number < 128) as.raw(number) else c(as.raw(number %% 128 + 128), varint(number %/% 128))
}

# Thrift's compact protocol, for field ids up to 15. An integer is an i32, a double an i64, and a raw vector an encoded struct.
thrift_struct <- function(...) {
  fields <- Filter(Negate(is.null), list(...))
  steps <- diff(c(0, as.integer(names(fields))))
  encoded <- Map(function(step, value) c(as.raw(16 * step + thrift_type(value)), thrift_value(value)), steps, fields)
  c(unlist(encoded), as.raw(0))
}

thrift_type <- function(value) {
  c(integer = 5, double = 6, character = 8, list = 9, raw = 12)[[typeof(value)]]
}

thrift_value <- function(value) {
  if (is.raw(value)) {
    return(value)
  }
  if (is.character(value)) {
    return(c(varint(nchar(value, "bytes")), charToRaw(value)))
  }
  if (is.list(value)) {
    size <- c(as.raw(16 * min(length(value), 15) + thrift_type(value[[1]])), if (length(value) >= 15) varint(length(value)))
    return(c(size, unlist(lapply(value, thrift_value))))
  }
  varint(2 * value)
}
