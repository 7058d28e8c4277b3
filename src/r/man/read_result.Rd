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

\method{summary}{demofl_result}(object, question = NULL,
        names = getOption("demofl.names", "demofl"), ...)
\method{coef}{demofl_result}(object, question = NULL,
     names = getOption("demofl.names", "demofl"), ...)
\method{vcov}{demofl_result}(object, question = NULL,
     names = getOption("demofl.names", "demofl"), ...)
\method{confint}{demofl_result}(object, parm, level = 0.95, question = NULL,
        names = getOption("demofl.names", "demofl"), ...)
}
\arguments{
\item{folder}{The folder.}
\item{object}{A result.}
\item{question}{The name of a question, if the result is that of a study plan.}
\item{names}{\code{"demofl"} for names such as \code{Intercept} and \code{arm[T.drug]}, or \code{"R"} for R's names and order, such as
\code{(Intercept)} and \code{armdrug}.}
\item{parm}{The names or positions of coefficients. The default is all of them.}
\item{level}{The confidence level.}
\item{\dots}{Required by the generic functions.}
}
\details{
Intervals are Wald intervals, as from \code{confint.default}, and use the t distribution wherever the summary has t tests: for a linear
model without a random intercept, a quasi-Poisson model without robust errors, and a model of imputed rows.
\code{coef(summary(x))} is the matrix of estimates and tests, and \code{summary(x)$conf.int} has a model's ratios with their intervals.
}
\value{
A result is a list with these elements:
\item{tables}{The tables as data frames, by name. Suppressed and undefined cells are \code{NA}.}
\item{questions}{For a study plan, the result of each question, by name.}
\item{notes}{Sentences on the method.}
\item{diagnostics}{A data frame of warnings and notes, with their \code{code}, \code{severity}, \code{subject} and \code{text}.}
\item{filled}{The values of your variables that were filled in, by name. A result that is read later has them only in its texts.}
\item{folder}{The folder, which also has the report as HTML, CSV, LaTeX and SVG, or a trained model.}
\item{json, report}{The contents of \file{result.json} and \file{report.json}.}
}
\seealso{
\code{\link{logLik.demofl_result}}, \code{\link{predict.demofl_result}}, \code{\link{update.demofl_result}},
\code{\link{anova.demofl_result}}, \code{\link{drop1.demofl_result}}, \code{\link{plot.demofl_result}},
\code{\link{tidy.demofl_result}}, \code{\link{survfit.demofl_result}}
}
