\name{connect}
\alias{connect}
\alias{jobs}
\alias{nodes}
\title{Connect to a service}
\description{
Checks that a consortium's service is reachable and accepts your token. Every later call connects anew, so there is nothing to close.
}
\usage{
connect(server = NULL, token = NULL, token_file = NULL, tls_ca = NULL,
        tls_cert = NULL, tls_key = NULL, proxy = NULL, profile = NULL)

jobs(service)
nodes(service)
}
\arguments{
\item{server}{The service's URL, or those of all servers of a cluster.}
\item{token}{Your access token. It never appears on a command line.}
\item{token_file}{A file with the token.}
\item{tls_ca}{The certificate of the authority that has signed the server's certificate.}
\item{tls_cert, tls_key}{Your certificate and its key, for a server that requires mutual TLS.}
\item{proxy}{A proxy's URL.}
\item{profile}{A profile, which has a server and credentials. Without a server or credentials, the default profile is used.}
\item{service}{The value of \code{connect}.}
}
\value{\code{connect} returns a service, for \code{\link{submit}} and \code{\link{open_sites}}. \code{jobs} and \code{nodes} return data frames.}
