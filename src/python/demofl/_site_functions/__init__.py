"""The values of site functions, and the process that runs them at a site. pandas is imported only on demand."""
