\name{arg_formula}
\alias{arg_formula}
\alias{arg_column}
\alias{arg_category}
\alias{arg_one_of}
\alias{arg_plain_name}
\alias{arg_numbers}
\alias{arg_unchecked}
\title{Declare the arguments of a site function}
\description{
Declares the values that a parameter takes, in the list \code{arguments} of \code{\link{summed}} or \code{\link{released}}. The owners see
the declarations, and each node refuses a call that breaks them. Once a job has one, all its other parameters take only numbers.
}
\usage{
arg_formula()
arg_column()
arg_category()
arg_one_of(...)
arg_plain_name(pattern)
arg_numbers(min = -Inf, max = Inf, shape = NULL)
arg_unchecked()
}
\arguments{
\item{...}{Texts, of which a call gives one or more, or numbers, of which it gives one.}
\item{pattern}{A regular expression that each whole name matches.}
\item{min, max}{The inclusive bounds of each number.}
\item{shape}{The length of each axis, with \code{NA} for any length.}
}
\details{
\code{arg_formula} takes one formula as text, which can call only functions such as \code{log}, \code{I} and \code{factor}. The function
gets the node's own rendering of it. \code{arg_column} takes plain names of columns, and any name that the sites' own tables have.
\code{arg_category} takes plain names of categories. A plain name has up to 64 letters, digits, dots and underscores, and is no
keyword. \code{arg_unchecked} takes anything, and the owners are told that a text in it could be code.
}
\value{A declaration.}
\examples{
totals <- summed(
  function(table, model) colSums(model.matrix(as.formula(model), table)),
  arguments = list(model = arg_formula())
)
totals(airquality, "~ Wind + log(Temp)")
}
