\name{survfit.demofl_result}
\alias{survfit.demofl_result}
\alias{concordance.demofl_result}
\alias{terms.demofl_result}
\title{Curves, concordance and proportional hazards of a Cox model}
\description{
The functions \code{survfit}, \code{concordance} and \code{cox.zph} of the package survival read a fit's rows, which stay at the sites.
Each therefore raises an error that names the question to ask instead.
}
\details{
For \code{survfit}, use \code{update(fit, at = "arm", times = 365)}, which adds standardised risks and their differences.

For \code{cox.zph}, use \code{update(fit, ph_test = "log")}.

For \code{concordance}, ask the task \code{"validate"} with \code{fitted = fit}.
}
