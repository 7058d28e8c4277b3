# Evaluates a statistician's call on the pooled rows. Of a model it sends the coefficient of x and its standard error.
statistician <- function(path, call) {
  answer <- eval(str2lang(call), read.csv(path))
  send("answer", if (is.numeric(answer)) answer else effect_of(answer))
}

effect_of <- function(fit, covariance = vcov(fit)) c(coef(fit)[["x"]], sqrt(covariance["x", "x"]))

clustered <- function(fit, groups) effect_of(fit, vcovCL(fit, groups, type = "HC0"))
