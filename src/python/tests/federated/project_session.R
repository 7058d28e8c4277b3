# An analyst's first session within a project, compared with R on the pooled rows. test_project_session.py provides the sites and owners.

library(demofl)
library(survival)
library(splines)

pooled <- transform(rotterdam, site = cut(year, c(0, 1986, 1990, Inf), c("north", "east", "south")))

service <- connect()
breast <- propose_project(service,
  name = "breast", purpose = "Prognosis after surgery for breast cancer", sites = c("north", "east", "south"),
  schema = draft_schema(rotterdam, target = "death"), ends = Sys.Date() + 365, wait = TRUE
)
print(breast)

ask <- function(name, ...) {
  message("Asking: ", name)
  follow(submit(service, project = breast, name = name, ...))
}

same <- function(ours, reference) {
  stopifnot(all.equal(as.vector(ours), as.vector(reference), tolerance = 1e-6))
}

same_model <- function(fit, reference) {
  stopifnot(length(coef(fit)) == length(coef(reference)))
  same(coef(fit, names = "R"), coef(reference))
  same(vcov(fit, names = "R"), vcov(reference))
}

same_logistic <- function(fit, formula, rows = pooled) {
  reference <- glm(formula, binomial, rows, control = glm.control(epsilon = 1e-14))
  same_model(fit, reference)
  same(predict(fit, head(rows), type = "response"), predict(reference, head(rows), type = "response"))
}

described <- ask("summary", task = "statistics")
crossed <- ask("cross-table", task = "statistics", cross = "size,death")
baseline <- ask("table-one", task = "table-one", by = "hormon", columns = c("age", "size", "nodes"))

model <- death ~ hormon + age + size + nodes
with_spline <- death ~ hormon + ns(age, knots = c(50, 60), Boundary.knots = c(35, 75)) + size + nodes
with_interaction <- death ~ hormon * size + age + nodes
cutoff <- 50
crude <- ask("crude", task = "regression", formula = death ~ hormon)
adjusted <- ask("adjusted", task = "regression", formula = model)
subgroup <- ask("subgroup", task = "regression", formula = model, subset = age >= cutoff)
message("Asking: log-term")
logged <- update(adjusted, . ~ . + log(pgr + 1))
spline <- ask("spline", task = "regression", formula = with_spline)
interacting <- ask("interaction", task = "regression", formula = with_interaction)

curves <- ask("curves", task = "survival", formula = Surv(dtime, death) ~ hormon)
cox <- ask("cox", task = "cox", formula = Surv(dtime, death) ~ hormon + age + size + nodes)
print(get_project(service, breast))

numbers <- described$tables$numbers
stopifnot(c("age", "nodes", "pgr", "dtime") %in% numbers$column)
same(numbers$mean, colMeans(pooled[numbers$column]))
same(numbers$sd, vapply(pooled[numbers$column], sd, 0))
same(subset(described$tables$categories, column == "size")$rows, table(pooled$size, useNA = "always"))
same(crossed$tables$cross$rows, t(table(pooled$size, pooled$death, useNA = "always")))

groups <- c(list(pooled), split(pooled, ~hormon))
for (name in c("age", "nodes")) {
  ours <- subset(baseline$tables$numbers, variable == name)
  same(ours$mean, vapply(groups, function(rows) mean(rows[[name]]), 0))
  same(ours$sd, vapply(groups, function(rows) sd(rows[[name]]), 0))
  same(ours$median, vapply(groups, function(rows) median(rows[[name]]), 0))
}
same(baseline$tables$categories$n, t(vapply(groups, function(rows) c(table(rows$size)), numeric(3))))

same_logistic(crude, death ~ hormon)
same_logistic(adjusted, model)
same_logistic(subgroup, model, subset(pooled, age >= cutoff))
same_logistic(logged, update(model, . ~ . + log(pgr + 1)))
same_logistic(spline, with_spline)
same_logistic(interacting, with_interaction)

kaplan_meier <- survfit(Surv(dtime, death) ~ hormon, pooled, conf.type = "log-log")
same(as.matrix(curves$tables$groups[c("n", "events", "median")]), summary(kaplan_meier)$table[, c("records", "events", "median")])
for (group in 1:2) {
  points <- curves$tables$survival[curves$tables$survival$group == curves$tables$groups$group[group], ]
  stopifnot(nrow(points) > 8, points$events[-1] >= 10)
  same(points$survival, summary(kaplan_meier[group], times = points$time)$surv)
}
same_model(cox, coxph(Surv(dtime, death) ~ hormon + age + size + nodes + strata(site), pooled))
