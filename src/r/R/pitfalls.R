# Warns of terms that each site builds from its own rows, which give a wrong total without an error.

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
