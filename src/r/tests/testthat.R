library(testthat)
library(demofl)

test_check("demofl")
