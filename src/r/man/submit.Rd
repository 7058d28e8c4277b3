\name{submit}
\alias{submit}
\alias{follow}
\alias{download}
\alias{get_job}
\alias{resume}
\alias{stop_job}
\title{Run a job on a service}
\description{
\code{submit} queues a job, and \code{get_job} finds an earlier one. \code{follow} waits for the job's end and downloads its result, and
\code{download} fetches a finished job. \code{stop_job} ends a job, and \code{resume} continues a failed or stopped one from its last
committed round.
}
\usage{
submit(service, job = NULL, ..., name = NULL)
get_job(service, number)

follow(job, folder = NULL, progress = TRUE, timeout = Inf)
download(job, folder = NULL)
stop_job(job)
resume(job)
}
\arguments{
\item{service}{The value of \code{\link{connect}}.}
\item{job}{For \code{submit}, a job file or a list of job keys. Otherwise the value of \code{submit} or \code{get_job}.}
\item{\dots}{Job keys, which override those of \code{job}. See \link{demofl-package}. With a \code{\link[=propose_project]{project}}, the
job needs neither \code{sites} nor a \code{schema}.}
\item{name}{The job's name in the queue.}
\item{number}{The job's number, as \code{\link{jobs}} lists it.}
\item{folder}{A new or empty folder for the result. The default is a new one under \file{runs}.}
\item{progress}{Whether to show progress and notes as messages.}
\item{timeout}{The seconds after which to raise an error of class \code{demofl_timeout}.}
}
\details{
Neither an interrupt nor a timeout stops the job. If every site refuses it, \code{follow} raises an error at once. The job stays queued, and a
second call waits for the owners.
}
\value{\code{follow} and \code{download} return a \link[=read_result]{result}. The others return the job, which prints its state.}
\examples{
\dontrun{
service <- connect("https://fl.example.org:7070", token_file = "token")
study <- service |> submit("plan.yaml") |> follow()
}
}
