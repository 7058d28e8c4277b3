\name{anova.demofl_result}
\alias{anova.demofl_result}
\title{Compare nested models}
\description{
Tests each model against the one before it, without asking the sites again.
}
\usage{
\method{anova}{demofl_result}(object, ..., test = NULL)
}
\arguments{
\item{object, \dots}{Two or more regressions or Cox models, such as the questions of a plan.}
\item{test}{\code{"Chisq"} or \code{"LRT"}. A linear model also takes \code{"F"}, which is its default.}
}
\details{
The models need the same family, outcome, filter, weights, offset, strata, sites and rows. If the larger one has a column with blanks, name
it in the job key \code{complete} of both. Each term of the smaller model has to be in the larger one, possibly as a spline or a factor.
Models with robust errors, random intercepts or imputations are refused, and so are quasi-Poisson and negative binomial models.
\code{\link[=drop1.demofl_result]{drop1}} tests their terms.

The questions of one plan read the same tables, and rehearsals are compared by their tables' checksums. Of two jobs on a service, a table
that has changed in between is noticed only if that changes the number of rows, or the deviance of the model without terms.
}
\value{A table of class \code{anova}, as for R's own models.}
