\name{tidy.demofl_result}
\alias{tidy.demofl_result}
\alias{glance.demofl_result}
\title{Tables for broom}
\description{
Methods for \code{tidy} and \code{glance} of the packages broom and generics, with broom's names of columns.
}
\usage{
\method{tidy}{demofl_result}(x, conf.int = FALSE, conf.level = 0.95,
     exponentiate = FALSE, question = NULL,
     names = getOption("demofl.names", "demofl"), ...)
\method{glance}{demofl_result}(x, question = NULL, ...)
}
\arguments{
\item{x}{A regression or a Cox model.}
\item{conf.int, conf.level}{Whether to add confidence intervals, and their level.}
\item{exponentiate}{Whether the estimates and intervals are ratios.}
\item{question}{The name of a question, if the result is that of a study plan.}
\item{names}{The names of the coefficients, as for \code{\link{coef.demofl_result}}.}
\item{\dots}{Required by the generic functions.}
}
\details{
The intervals are Wald intervals, whereas broom profiles the likelihood of a \code{glm}. A Cox model with robust errors has them as
\code{robust.se}, and no \code{std.error}.

A figure that the result lacks is \code{NA}: a Cox model's score tests and concordance, and the null deviance, R squared and F test of a
regression with \code{strata()}. For a model of imputed rows, \code{glance} has only \code{nimp} and \code{nobs}.
}
\value{A tibble with a row for each coefficient, or with one row for the model.}
