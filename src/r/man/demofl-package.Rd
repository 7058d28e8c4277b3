\name{demofl-package}
\alias{demofl-package}
\alias{demofl}
\docType{package}
\title{Federated studies with secure aggregation}
\description{
\code{\link{rehearse}} runs a study on this machine, and \code{\link{submit}} at a consortium's sites. \code{\link{open_sites}} runs a method
of your own. The package needs the program \code{demofl}, which it takes from the environment variable \env{DEMOFL} or else from the \env{PATH}.
}
\section{Job keys}{
Write a key's hyphens as underscores, as in \code{min_rows = 20}. The command \code{demofl run --list-settings} lists all keys.

A model is a formula, and a condition or an expression is a formula without a left side, as in \code{where = ~ age >= 55}. Their names are
the sites' columns, derived columns, or else your own variables, whose values are filled in. Others read the job, so a vector is filled in
only as a list of up to 50 values, as for \code{\%in\%} or \code{cut}, and never if it is a column of a data frame. Insert a longer public
list with \code{bquote(code \%in\% .(codes))}.

As for \code{lm}, \code{subset} and \code{weights} need no tilde. A subset narrows the \code{where} that applies, and a plan's subset
narrows every question.

\code{derive} takes a named list of expressions, \code{questions} a named list of lists of keys, \code{family} one of R's families,
\code{schema} a file or a list, \code{fitted} a file or a result, and \code{project} a \link[=propose_project]{project} or its name.
\code{at} also takes a named list, as in \code{at = list(arm = c("control", "drug"), age = 60)}.

A Cox model with \code{weights} needs \code{robust = TRUE} or \code{robust = FALSE}, unless it has \code{cluster()} or the weights are a
column of integers in the schema.
}
\section{Conditions}{
Errors have the class \code{demofl_error} and an \code{exit_code}: 1 for a failed job, 2 for wrong input, 3 for a refusal, and 4 for a
server that is unreachable.

Warnings have the class \code{demofl_warning}, and notes are messages of class \code{demofl_note}. Both have their \code{code} as a further
class, so \code{suppressWarnings(..., classes = "overdispersion")} ignores one kind. They are raised when the call has done its work, and
their \code{result} is its value.
}
