\name{drop1.demofl_result}
\alias{drop1.demofl_result}
\title{Test each term of a model}
\description{
Gives the test of each term that no interaction contains, without asking the sites again.
}
\usage{
\method{drop1}{demofl_result}(object, scope, test = NULL, question = NULL, ...)
}
\arguments{
\item{object}{A regression or Cox model.}
\item{scope}{A formula or the names of the terms to show. The default is all that are tested.}
\item{test}{\code{"Chisq"}, \code{"LRT"} or \code{"F"}. The default is the model's usual test.}
\item{question}{The name of a question, if the result is that of a study plan.}
\item{\dots}{Not used.}
}
\details{
Linear and quasi-Poisson models have F tests, and the others have likelihood-ratio tests. Models with robust errors, propensity weights,
random intercepts, competing events or imputations have Wald tests instead. The table's heading names the test. Only a model of at most 20
coefficients has an F or likelihood-ratio test of each term.
}
\value{A table of class \code{anova}.}
