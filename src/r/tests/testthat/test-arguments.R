test_that("a declaration that does not fit its function is refused", {
  fun <- function(table, by) 1
  expect_error(summed(fun, arguments = list(table = arg_column())), "'table' is declared", class = "demofl_error")
  expect_error(released(fun, arguments = list(by = arg_column)), "one declaration for each name", class = "demofl_error")
  expect_error(arg_one_of("a", 1), "texts or numbers", class = "demofl_error")
})

test_that("a rehearsal takes only the declared arguments", {
  skip_without_program()
  local_real_program()
  withr::local_dir(withr::local_tempdir())
  dir.create("method")
  writeLines(con = "method/sites.R", "
    design <- summed(
      function(table, model, free = 0, ...) colSums(model.matrix(as.formula(model), table)),
      arguments = list(
        model = demofl::arg_formula(), by = arg_one_of('a b'), column = arg_column(), arm = arg_category(), fold = arg_one_of(1:2),
        gene = arg_plain_name('G[0-9]+'), beta = arg_numbers(min = 0, shape = NA), note = arg_unchecked()
      )
    )
  ")
  parties <- trial_sites()
  sites <- open_sites("method", parties, schema = trial_schema, max_calls = 1, progress = FALSE, options = list(sandbox = "none"))
  withr::defer(close(sites))
  allowed <- list(
    model = "~arm*I(age>60)", by = "a b", column = c("age", "arm"), arm = "drug", fold = 2, gene = "G1", beta = 1, note = "q()",
    free = c(age = 1)
  )
  refused <- list(
    model = "~ 0 + I({ first <- seq_along(age) == 1; age * first })", by = "a", column = "weight", arm = "age", fold = 3, gene = "H1",
    beta = -1, free = c(`q()` = 1)
  )
  for (name in names(refused)) {
    expect_error(call_sites(sites, "design", modifyList(allowed, refused[name])), paste0("'", name, "'"), class = "demofl_site_error")
  }
  expect_equal(call_sites(sites, "design", allowed), colSums(model.matrix(~ arm * I(age > 60), pooled_rows(parties))))
})
