\name{logLik.demofl_result}
\alias{logLik.demofl_result}
\alias{nobs.demofl_result}
\alias{deviance.demofl_result}
\alias{df.residual.demofl_result}
\alias{sigma.demofl_result}
\alias{formula.demofl_result}
\alias{residuals.demofl_result}
\alias{fitted.demofl_result}
\alias{weights.demofl_result}
\alias{model.frame.demofl_result}
\alias{model.matrix.demofl_result}
\title{The figures of a model}
\description{
These methods, and with them \code{AIC} and \code{BIC}, give what \code{lm}, \code{glm} and \code{coxph} give on the pooled rows.
\code{residuals}, \code{fitted}, \code{weights}, \code{model.frame} and \code{model.matrix} would need the sites' rows, and raise an error.
}
\usage{
\method{logLik}{demofl_result}(object, question = NULL, ...)
\method{nobs}{demofl_result}(object, question = NULL, ...)
\method{deviance}{demofl_result}(object, question = NULL, ...)
\method{df.residual}{demofl_result}(object, question = NULL, ...)
\method{sigma}{demofl_result}(object, question = NULL, ...)
\method{formula}{demofl_result}(x, question = NULL, ...)
}
\arguments{
\item{object, x}{A \link[=read_result]{result}.}
\item{question}{The name of a question, if the result is that of a study plan.}
\item{\dots}{Required by the generic functions.}
}
\details{
As in R, \code{nobs} of a Cox model counts its events, and its deviance and residual degrees of freedom are \code{NULL}. The degrees of
freedom of \code{logLik} include variances and the intercepts of strata. A linear model with a random intercept has its restricted
log-likelihood. That of a quasi-Poisson model or of imputed rows is \code{NA}. A model with a random intercept or imputations has no
deviance or residual degrees of freedom.

\code{glm} rounds the weights of a logistic model in its log-likelihood, and DemoFl does not. \code{logLik} therefore gives the warning
\code{weights-not-rounded}, unless the weights are a column of integers, or the outcome is written with \code{cbind}.

The formula has the values of your variables in place of their names.
}
\value{A number, an object of class \code{logLik}, or a formula.}
