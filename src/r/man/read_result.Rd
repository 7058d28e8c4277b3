\name{read_result}
\alias{read_result}
\alias{summary.demofl_result}
\alias{coef.demofl_result}
\alias{vcov.demofl_result}
\alias{confint.demofl_result}
\title{Results}
\description{
Reads the folder of a rehearsal or of a downloaded job. Printing a result shows its report.
}
\usage{
read_result(folder)

\method{summary}{demofl_result}(object, question = NULL, ...)
\method{coef}{demofl_result}(object, question = NULL, ...)
\method{vcov}{demofl_result}(object, question = NULL, ...)
\method{confint}{demofl_result}(object, parm, level = 0.95, question = NULL, ...)
}
\arguments{
\item{folder}{The folder.}
\item{object}{A result.}
\item{question}{The name of a question, if the result is that of a study plan.}
\item{parm}{The names or positions of coefficients. The default is all of them.}
\item{level}{The confidence level.}
\item{\dots}{Required by the generic functions.}
}
\details{
Coefficients have names such as \code{Intercept} and \code{arm[T.drug]}. Intervals are Wald intervals, as from \code{confint.default}, and
use the t distribution for a linear model without a random intercept. \code{coef(summary(x))} is the matrix of estimates and tests.
}
\value{
A result is a list with these elements:
\item{tables}{The tables as data frames, by name. Suppressed and undefined cells are \code{NA}.}
\item{questions}{For a study plan, the result of each question, by name.}
\item{notes}{Sentences on the method.}
\item{diagnostics}{A data frame of warnings and notes, with their \code{code}, \code{severity}, \code{subject} and \code{text}.}
\item{folder}{The folder, which also has the report as HTML, CSV, LaTeX and SVG, or a trained model.}
\item{json, report}{The contents of \file{result.json} and \file{report.json}.}
}
