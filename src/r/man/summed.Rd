\name{summed}
\alias{summed}
\alias{released}
\alias{kept_at_site}
\alias{site_workspace}
\alias{site_seed}
\title{Mark a site function}
\description{
Marks a function in a job's \file{sites.R}, so that \code{\link{call_sites}} can call it. The results of a \code{summed} function are added
by secure aggregation, and the analyst sees only their total. A \code{released} function shows the analyst each site's own table.
}
\usage{
summed(fun, by_site = FALSE, arguments = list())
released(fun, max_rows = 100, arguments = list())
kept_at_site(fun, arguments = list())
site_workspace()
site_seed(seed)
}
\arguments{
\item{fun}{A function. Its first parameter gets the site's table as a data frame, or a path if the job has no schema. For a data
  service, it gets a list with \code{host}, \code{port}, \code{database}, \code{user}, \code{password} and \code{ca_file}.}
\item{by_site}{The names of the entries that are meant to be one term for each site, as in a model that is stratified by site, or
\code{TRUE} for all. A call is refused if another entry is no sum over persons.}
\item{arguments}{A list with a \link[=arg_formula]{declaration} for each parameter that takes texts, or only some numbers.}
\item{seed}{An integer, usually an argument of the call.}
\item{max_rows}{The most rows that one site may return from one call.}
}
\details{
A summed function returns a vector, matrix or array of numbers, or a named list of them. Their shapes and names must not depend on the site's
rows, and \code{NA}, \code{NaN} and \code{Inf} fail the call. A released function returns a data frame, or one row as a named list.

After \code{set.seed(site_seed(seed))}, each site draws its own random numbers, which follow from the seed and the site's name.

A \code{kept_at_site} function returns a data frame or a named list of columns, with one number or factor level for each row. They stay at the
site, and the call returns a schema by which the project's later jobs use them. \code{site_workspace} is the folder in which the project's code
keeps files at a site.

Sites provide these functions, and need not install this package.
}
\value{The marks return the function, which you can still call on a data frame of your own. \code{site_seed} returns an integer, and
\code{site_workspace} a path.}
\examples{
moments <- summed(function(table, column) {
  values <- na.omit(table[[column]])
  list(n = length(values), sum = sum(values))
})
moments(airquality, "Ozone")
}
