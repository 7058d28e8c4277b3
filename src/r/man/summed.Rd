\name{summed}
\alias{summed}
\alias{released}
\title{Mark a site function}
\description{
Marks a function in a job's \file{sites.R}, so that \code{\link{call_sites}} can call it. The results of a \code{summed} function are added
by secure aggregation, and the analyst sees only their total. A \code{released} function shows the analyst each site's own table.
}
\usage{
summed(fun)
released(fun, max_rows = 100)
}
\arguments{
\item{fun}{A function. Its first parameter gets the site's table as a data frame, or a path if the job has no schema.}
\item{max_rows}{The most rows that one site may return from one call.}
}
\details{
A summed function returns a vector, matrix or array of numbers, or a named list of them. Their shapes and names must not depend on the site's
rows, and \code{NA}, \code{NaN} and \code{Inf} fail the call. A released function returns a data frame, or one row as a named list.

Sites provide both marks, and need not install this package.
}
\value{The function, which you can still call on a data frame of your own.}
\examples{
moments <- summed(function(table, column) {
  values <- na.omit(table[[column]])
  list(n = length(values), sum = sum(values))
})
moments(airquality, "Ozone")
}
