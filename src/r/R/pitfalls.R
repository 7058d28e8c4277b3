# Warns of two habits of R that give a site function a wrong result without an error.

# A model matrix names its columns by their terms, such as "poly(age, 2)1", so a total's labels show how the sites have built them.
warn_of_own_bases <- function(total, name, diagnostics) {
  labels <- unlist(lapply(total, function(value) c(names(value), dimnames(value))), use.names = FALSE)
  for (term in Filter(depends_on_rows, basis_terms(labels))) {
    text <- paste0(
      "In the total of ", name, "(), ", deparse1(term), " depends on each site's own rows, so the sites have added unlike columns. ",
      "Give it ", basis_arguments[[as.character(term[[1]])]], "."
    )
    add_diagnostic(diagnostics, list(code = "basis-by-site", severity = "warning", subject = paste(name, deparse1(term)), text = text))
  }
}

basis_arguments <- c(
  scale = "center and scale", poly = "raw = TRUE or coefs", ns = "knots and Boundary.knots", bs = "knots and Boundary.knots",
  cut = "all of its breaks"
)

# The calls of those functions in the labels, also nested ones, with all arguments named.
basis_terms <- function(labels) {
  pattern <- "(?<![\\w.])(?=((?:scale|poly|ns|bs|cut)(\\((?:[^()]++|(?2))*\\))))"
  texts <- lapply(unique(grep(pattern, labels, perl = TRUE, value = TRUE)), function(label) {
    found <- gregexpr(pattern, label, perl = TRUE)[[1]]
    first <- attr(found, "capture.start")[, 1]
    substring(label, first, first + attr(found, "capture.length")[, 1] - 1)
  })
  definitions <- list(scale = scale, poly = stats::poly, ns = splines::ns, bs = splines::bs, cut = cut.default)
  named_call <- function(term) match.call(definitions[[as.character(term[[1]])]], term)
  terms <- lapply(unique(unlist(texts)), function(text) tryCatch(named_call(str2lang(text)), error = function(error) NULL))
  Filter(Negate(is.null), terms)
}

# An argument that is a variable counts as fixed.
depends_on_rows <- function(term) {
  given <- function(name, default = NULL) if (is.null(term[[name]])) default else term[[name]]
  has_more_df_than <- function(fewest) is.null(given("knots")) && is.numeric(given("df")) && is.numeric(fewest) && given("df") > fewest
  intercepts <- sum(isTRUE(given("intercept")))
  switch(as.character(term[[1]]),
    scale = isTRUE(given("center", TRUE)) || isTRUE(given("scale", TRUE)),
    poly = isFALSE(given("raw", FALSE)) && is.null(given("coefs")),
    ns = is.null(given("Boundary.knots")) || has_more_df_than(1 + intercepts),
    bs = is.null(given("Boundary.knots")) || (is.null(given("degree")) && has_more_df_than(3 + intercepts)),
    cut = is.numeric(given("breaks"))
  )
}

# A yes-or-no column is 0 or 1 at a site, so table$age[table$died] repeats the first row's age.
warn_of_flag_indices <- function(code, schema, diagnostics) {
  file <- file.path(code, "sites.R")
  if (!file.exists(file) || !(is.list(schema) || (is_text(schema) && file.exists(schema)))) {
    return(invisible())
  }
  # The program alone decides whether the code and the schema are valid.
  for (index in tryCatch(flag_indices(file, flags_in(schema)), error = function(error) list())) {
    text <- paste0(
      "sites.R uses ", deparse1(index), " as an index. A yes-or-no column is 0 or 1 at a site, which R takes for row numbers. ",
      "Write ", deparse1(index), " == 1."
    )
    add_diagnostic(diagnostics, list(code = "index-not-logical", severity = "warning", subject = deparse1(index), text = text))
  }
}

flags_in <- function(schema) {
  fields <- (if (is.list(schema)) schema else jsonlite::read_json(schema))[["fields"]]
  unlist(lapply(fields, function(field) if (identical(field[["type"]], "boolean")) field[["name"]]))
}

# The indices of the form table$flag, unless the code may have converted that column.
flag_indices <- function(file, flags) {
  calls <- calls_in(parse(file, keep.source = FALSE, encoding = "UTF-8"))
  calls_of <- function(names) Filter(function(call) is.name(call[[1]]) && as.character(call[[1]]) %in% names, calls)
  if ("as.logical" %in% unlist(lapply(calls, all.names))) {
    return(list())
  }
  targets <- lapply(calls_of(c("<-", "=")), function(call) c(all.names(call[[2]]), as.character(call[[2]])))
  flags <- setdiff(flags, unlist(c(targets, lapply(calls, names))))
  tables <- unlist(lapply(calls_of("function"), function(call) names(call[[2]])[1]))
  is_flag <- function(index) {
    is.call(index) && identical(index[[1]], quote(`$`)) && deparse1(index[[2]]) %in% tables && as.character(index[[3]]) %in% flags
  }
  Filter(is_flag, unlist(lapply(calls_of("["), function(call) as.list(call)[-(1:2)])))
}

calls_in <- function(code) {
  inner <- unlist(lapply(Filter(is.call, as.list(code)), calls_in))
  if (is.call(code)) c(list(code), inner) else inner
}
