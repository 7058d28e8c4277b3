"""The values of site functions, and the process that runs them at a site. Nothing here imports gRPC, and pandas only on demand."""
