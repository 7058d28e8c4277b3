\name{rehearse}
\alias{rehearse}
\title{Run a job on this machine}
\description{
Runs a server and a node for each party on this machine, with the same protocol as across machines. It asks no owner for approval.
}
\usage{
rehearse(parties = NULL, job = NULL, ..., folder = NULL, resume = FALSE,
         progress = TRUE, options = list())
}
\arguments{
\item{parties}{A list with a data frame or a file for each site, optionally named. With a number, the job's \code{data} is split.}
\item{job}{A job file, or a list of job keys.}
\item{\dots}{Job keys, which override those of \code{job}. See \link{demofl-package}.}
\item{folder}{The run's folder. The default is a new one under \file{runs}.}
\item{resume}{Whether to continue the run in \code{folder} after its last committed round.}
\item{progress}{Whether to show progress and notes as messages.}
\item{options}{Further options of the command \code{demofl run}, such as \code{list(http_port = 8080)}.}
}
\details{
An interrupt stops the server and the nodes, and says how to resume.

A data frame's columns may be numbers, logical values, text, factors, dates and times, also with the labels of haven or Hmisc. Declared
missing values are read as \code{NA}, and row names are not used. The schema decides the order of categories, and a factor that would give
a model another reference or event in R is refused.
}
\value{A \link[=read_result]{result}.}
\examples{
\dontrun{
sites <- lapply(c(north = "north.csv", east = "east.csv", south = "south.csv"), read.csv)
schema <- draft_schema(sites, target = "died")
fit <- rehearse(sites, task = "cox", schema = schema,
                formula = Surv(days, died) ~ arm + age)
exp(confint(fit))
}
}
