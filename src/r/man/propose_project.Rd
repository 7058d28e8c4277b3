\name{propose_project}
\alias{propose_project}
\alias{get_project}
\alias{projects}
\title{Propose a project, and see its approvals and limits}
\description{
Each owner approves a project once, and its jobs then start unasked within its limits. \code{propose_project} asks the owners,
\code{projects} lists the projects that you can see, and \code{get_project} fetches one as it stands now.
}
\usage{
propose_project(service, file = NULL, ..., wait = FALSE, progress = TRUE,
                timeout = Inf)
projects(service)
get_project(service, project)
}
\arguments{
\item{service}{The value of \code{\link{connect}}.}
\item{file}{A project file.}
\item{\dots}{The project's keys, which override those of \code{file}. It needs a \code{name}, a \code{purpose}, its \code{sites} and the
date on which it \code{ends}. Studies also need a \code{schema}, as a file or a list. \code{where} is a cohort, as in \code{~ age >= 18},
and \code{work} has some of \code{"studies"}, \code{"functions"} and \code{"training"}. The command \code{demofl project propose --help}
lists all keys. Write their hyphens as underscores.}
\item{wait}{Whether to wait until every owner has approved the project.}
\item{progress}{Whether to show as messages which owners it waits for.}
\item{timeout}{The seconds of waiting after which to raise an error of class \code{demofl_timeout}.}
\item{project}{A project, its number, or a name, which stands for the newest project of that name.}
}
\details{
Neither an interrupt nor a timeout withdraws a proposal. Proposing the same terms again returns the earlier project and asks nobody, so a
script can begin with \code{propose_project(..., wait = TRUE)} each time that it runs. Waiting ends with an error if every site refuses the
project.

Give a project or its name to \code{\link{submit}} or \code{\link{open_sites}} as \code{project}. It supplies the job's sites, schema,
cohort, dataset and purpose, and \code{\link[=update.demofl_result]{update}} stays within it. If a question needs an owner's decision all
the same, \code{\link{follow}} says why, and waits for it.
}
\value{
\code{projects} returns a data frame of each project's \code{number}, \code{name}, \code{author}, \code{ends}, how many \code{sites} it has
and how many have \code{approved}, and its \code{purpose}.

The others return a list of class \code{demofl_project}, which shows the project at the time of the call:
\item{sites}{A data frame of each \code{site}, its \code{state}, the \code{questions}, \code{calls}, \code{numbers}, \code{released_rows}
and \code{rounds} that remain, the \code{reason} of a refusal, and the terms that its owner has \code{narrowed}. The state is
\code{"approved"}, \code{"pending"}, \code{"denied"}, \code{"replaced"} by another version, \code{"ended"},
\code{"refused"} by a policy, \code{"unasked"}, \code{"offline"}, or
\code{"unavailable"} if the site has approved but cannot take part, as when it is paused.
The limits are \code{NA} unless the site has approved.}
\item{columns}{A data frame of each column's \code{name}, \code{type}, \code{categories}, \code{title} and \code{unit}.}
\item{schema}{The schema as a list, which \code{\link{rehearse}} also takes, or \code{NULL}.}
\item{name, number, id, author}{Its name, the number of the job that has proposed it, the owners' ID of its request, and who has proposed
it.}
\item{purpose, analysts, work, ends, dataset, where, min_sites, leaders, risk, free_arguments, exact_curves, limits}{The terms as they
were proposed.}
}
\examples{
\dontrun{
service <- connect()
breast <- propose_project(service,
  name = "breast", purpose = "Prognosis after surgery for breast cancer",
  sites = c("north", "east", "south"), schema = "schema.json",
  ends = "2030-12-31", wait = TRUE
)
fit <- service |>
  submit(project = breast, task = "cox", formula = Surv(dtime, death) ~ age) |>
  follow()
get_project(service, breast)$sites
}
}
