\name{update.demofl_result}
\alias{update.demofl_result}
\title{Ask a question again with changes}
\description{
Rehearses a result's job again, or submits it to the same service and waits for it. A plan's question is asked as a plan of its own, which
the owners of real sites approve anew.
}
\usage{
\method{update}{demofl_result}(object, formula., ..., question = NULL,
       parties = NULL, service = NULL, folder = NULL, progress = NULL,
       timeout = Inf)
}
\arguments{
\item{object}{The value of \code{\link{rehearse}}, or the result of a job that is the value of \code{\link{submit}}.}
\item{formula.}{Changes to the formula, as for \code{update.formula}.}
\item{\dots}{Job keys that replace those of the job. \code{NULL} removes one.}
\item{question}{The name of a question, if the result is that of a study plan.}
\item{parties, service}{Other tables to rehearse on, or another service to ask.}
\item{folder, timeout}{As for \code{\link{follow}}.}
\item{progress}{Whether to show progress and notes. The default is that of the rehearsal, and otherwise \code{TRUE}.}
}
\details{
A result keeps neither rows nor a token. As R does with a model's data, \code{update} evaluates the original expression for \code{parties}
or \code{service} again, where you call it. The other job keys keep their values, including those that were filled in.
}
\value{A \link[=read_result]{result}.}
