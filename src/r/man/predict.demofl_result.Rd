\name{predict.demofl_result}
\alias{predict.demofl_result}
\title{Predict for rows of your own}
\description{
Applies a regression or Cox model to a data frame on this machine, with the derived columns, merged categories and scaling of the fit.
}
\usage{
\method{predict}{demofl_result}(object, newdata, type = NULL, se.fit = FALSE,
        interval = "none", level = 0.95, reference = NULL, re.form,
        question = NULL, ...)
}
\arguments{
\item{object}{A \link[=read_result]{result}.}
\item{newdata}{A data frame with the columns that the model uses. Warnings name its first row as line 2.}
\item{type}{\code{"link"} or \code{"response"}, and for a Cox model \code{"lp"} or \code{"risk"}. The default is R's.}
\item{se.fit}{Whether to return standard errors too. They are robust if those of the fit are.}
\item{interval, level}{For a linear model, \code{"confidence"} or \code{"prediction"}, and the confidence level. A new row has weight 1.}
\item{reference}{For a Cox model or a regression with \code{strata()}, \code{"zero"}.}
\item{re.form}{For a model with a random intercept, \code{NA}.}
\item{question}{The name of a question, if the result is that of a study plan.}
\item{\dots}{Required by the generic function. Further arguments are refused.}
}
\details{
The means of the sites' rows, the baseline hazards, and the intercepts of strata and groups stay at the sites. A Cox model therefore
needs \code{reference = "zero"}, and a random intercept needs \code{re.form = NA}. A regression with \code{strata()} needs
\code{reference = "zero"} too, and has only \code{type = "link"}. R centres a Cox model's offset even then, so such a prediction differs
from R's by a constant, and has the warning \code{prediction-shifted}.
}
\value{A vector, matrix or list, as from \code{predict.lm}, \code{predict.glm} and \code{predict.coxph}. An incomplete row has \code{NA}.}
