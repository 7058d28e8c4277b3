\name{draft_schema}
\alias{draft_schema}
\title{Draft a schema from tables}
\description{
Infers each column's type, categories and bounds, as the command \code{demofl data describe} does. All sites read their tables by this schema.
}
\usage{
draft_schema(tables, target = NULL, person = NULL, file = NULL,
             public = NULL)
}
\arguments{
\item{tables}{A data frame or a file, or a list of them. Later tables add columns, categories and wider bounds.}
\item{target}{The column to predict. The default is the last one.}
\item{person}{The column that identifies a person, or \code{"none"}. It is recorded for a table that is a file.}
\item{file}{A JSON file to which the schema is also written.}
\item{public}{The names of factors whose levels may all be published, however few persons have them.}
}
\details{
A factor's levels keep their order, so the first is the reference category. Categories of fewer than ten persons are left out, because everyone
reads the schema, unless \code{public} names their factor.
An ambiguous column gets a \code{question}, and gives a warning until you answer and remove it.

An ordered factor gets \code{categoriesOrdered}. The attributes \code{label} and \code{units}, as haven, Hmisc and REDCap's exports set
them, become the \code{title} and \code{unit}. If haven's value labels cover all values of a column, its codes become categories with those
labels. Its declared missing values become \code{missingValues}, and a range of them becomes \code{missingRanges}.
}
\value{The schema as a list, which the job key \code{schema} takes.}
