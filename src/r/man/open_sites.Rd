\name{open_sites}
\alias{open_sites}
\alias{call_sites}
\alias{close.demofl_sites}
\alias{detach_sites}
\alias{site_versions}
\title{Call site functions}
\description{
\code{open_sites} starts a job whose \link[=summed]{site functions} you call one after another, in a rehearsal or on a service.
\code{sites$NAME(...)} is short for \code{call_sites(sites, "NAME", list(...))}, and \code{sites$job} is the job's number.
\code{close} ends the job, and \code{detach_sites} leaves it open.
}
\usage{
open_sites(code, parties = NULL, ..., service = NULL, sample = NULL,
           folder = NULL, job = NULL, name = NULL, progress = TRUE,
           options = list())

call_sites(sites, name, arguments = list(), by_site = NULL,
           returns = NULL, max_rows = NULL)

\method{close}{demofl_sites}(con, ...)
detach_sites(sites)
site_versions(sites)
}
\arguments{
\item{code}{A folder with \file{sites.R} or \file{sites.py}.}
\item{parties}{For a rehearsal, a list with a data frame or a file for each site.}
\item{\dots}{For \code{open_sites}, job keys such as \code{schema}, \code{sites} and \code{max_calls}. See \link{demofl-package}. On a
service, a \code{\link[=propose_project]{project}} supplies the first two.}
\item{service}{For real sites, the value of \code{\link{connect}}.}
\item{sample}{A data frame or a path of your own, on which the shape of each result is learned. The default is rows drawn from the schema.}
\item{folder}{A folder that keeps a rehearsal, so that it can be resumed.}
\item{job}{The number of an open job to resume. Calls get their stored results for as long as they repeat the earlier ones.}
\item{name}{The job's name for \code{open_sites}, and the function's for \code{call_sites}.}
\item{progress}{Whether to show notes, and what a long call waits for.}
\item{options}{Further options of the command \code{demofl drive}, such as \code{list(code_python = "python3")}.}
\item{sites, con}{The value of \code{open_sites}.}
\item{arguments}{A named list of vectors, matrices, arrays, data frames and lists. A factor arrives as text.}
\item{by_site}{For a released function, a list of further arguments for each site's name.}
\item{returns}{An example of the result, for a function that cannot run on sample rows on this machine.}
\item{max_rows}{With \code{returns}, the most rows that a site may release.}
}
\details{
A call that fails at a site raises an error of class \code{demofl_site_error}, whose \code{faults} are a data frame of each \code{site} and
\code{kind} of fault. An interrupt cancels the call. In both cases the job stays open. A fault on the sample rows has the site \code{""}.
}
\value{
A summed function's call returns the total over all sites, in the form of one site's result. A released function's call returns a data frame
whose first column is \code{site}. \code{site_versions} returns a data frame of each \code{site}, \code{package} and \code{version} with which
the last result was computed.
}
