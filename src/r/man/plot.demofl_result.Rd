\name{plot.demofl_result}
\alias{plot.demofl_result}
\title{Plot curves or a forest}
\description{
Draws survival curves, curves of cumulative incidence or of standardised risks, or a model's ratios or coefficients with their 95 \%
confidence intervals.
}
\usage{
\method{plot}{demofl_result}(x, question = NULL, conf.int = NULL, col = NULL,
     lty = 1, lwd = 1, legend = TRUE, fun = NULL,
     names = getOption("demofl.names", "demofl"), at.risk = TRUE,
     which = NULL, ...)
}
\arguments{
\item{x}{A \link[=read_result]{result}.}
\item{question}{The name of a question, if the result is that of a study plan.}
\item{conf.int}{Whether curves show their log-log confidence intervals as bands. By default they do if there are at most four.}
\item{col, lty, lwd}{The colour, line type and width of each curve or interval.}
\item{legend}{Whether several curves get a legend.}
\item{fun}{With \code{"event"}, survival curves show the probability of the event, as for \code{survfit}.}
\item{names}{The names of the coefficients, as for \code{\link{coef.demofl_result}}.}
\item{at.risk}{Whether the numbers at risk stand beneath the curves. Standardised risks have none.}
\item{which}{\code{"curves"} or \code{"forest"}, for a result that has both. The default is the forest, unless you give \code{fun}.}
\item{\dots}{Arguments of \code{plot.default}, such as \code{xlim}, \code{xlab} and \code{main}.}
}
\value{Invisibly, a data frame of the estimates and intervals that were drawn.}
