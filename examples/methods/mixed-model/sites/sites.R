# Sums for a linear mixed model in which each site is one group, with its own random intercept and slopes.
# The site's outcomes have the covariance sigma^2 W, where W = I + Z L L' Z'. Z has the columns with random effects, and L is `root`.

# All entries but `rows` are terms of the whole group, and no sums over its persons.
likelihood_terms <- summed(by_site = c("log_determinant", "awa", "zwz", "zwa_products"), function(table, outcome, fixed, random, root) {
  table <- na.omit(table[unique(c(outcome, fixed, random))])
  a <- cbind(model.matrix(~., table[fixed]), outcome = table[[outcome]])
  z <- model.matrix(~., table[random])

  # By Woodbury's identity, the inverse of W is I - Z K Z', so no matrix has a row and a column for each person.
  zz <- crossprod(z)
  za <- crossprod(z, a)
  inner <- diag(ncol(z)) + t(root) %*% zz %*% root
  k <- root %*% solve(inner, t(root))
  zwa <- za - zz %*% k %*% za

  # The first three give the likelihood, and the last two its gradient.
  list(
    rows = nrow(table),
    log_determinant = c(determinant(inner)$modulus),
    awa = crossprod(a) - t(za) %*% k %*% za,
    zwz = zz - zz %*% k %*% zz,
    zwa_products = outer(zwa, zwa)
  )
})
