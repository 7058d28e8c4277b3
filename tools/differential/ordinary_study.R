# The analyst of ordinary_study.py: Rscript ordinary_study.R STUDY tables|ask

library(survival)

arguments <- commandArgs(trailingOnly = TRUE)
sites <- c("north", "east", "south")

studies <- list(
  paper = list(
    rows = with(flchain, data.frame(age, sex, creatinine, days = futime, death = death == 1, mgus = mgus == 1, high = flc.grp == 10))
  ),
  flchain = list(
    rows = transform(flchain[names(flchain) != "chapter"], mgus = mgus == 1, death = death == 1),
    time = "futime", exposure = "mgus", second = "sex", baseline = c("age", "sex", "kappa", "lambda", "creatinine"),
    adjusted = "age + sex", further = "log(lambda) + log(creatinine)", marker = "log(kappa)",
    subgroups = c("age >= 65", "age < 65", "sex == 'F'")
  ),
  rotterdam = list(
    rows = transform(rotterdam[-1],
      meno = meno == 1, hormon = hormon == 1, chemo = chemo == 1, recur = recur == 1, death = death == 1,
      grade = factor(grade, labels = c("II", "III"))
    ),
    time = "dtime", exposure = "hormon", second = "size", baseline = c("age", "meno", "size", "grade", "nodes", "pgr", "er", "chemo"),
    adjusted = "age + size + nodes", further = "grade + log(pgr + 1) + chemo", marker = "log(er + 1)",
    subgroups = c("age >= 50", "age < 50", "nodes > 0")
  ),
  pbc = list(
    rows = transform(pbc[-1],
      status = NULL, death = status == 2, trt = factor(trt, labels = c("penicillamine", "placebo")),
      edema = factor(edema, labels = c("absent", "treated", "resistant")), stage = factor(stage, labels = c("I", "II", "III", "IV"))
    ),
    time = "time", exposure = "trt", second = "sex", baseline = c("age", "sex", "edema", "bili", "albumin", "protime", "chol", "stage"),
    adjusted = "age + log(bili) + albumin", further = "edema + log(protime)", marker = "log(ast)",
    subgroups = c("age >= 50", "age < 50", "sex == 'f'")
  )
)
study <- studies[[arguments[1]]]

if (arguments[2] == "tables") {
  by_site <- split(study$rows, sites[seq_len(nrow(study$rows)) %% 3 + 1])
  for (site in sites) write.csv(by_site[[site]], file.path(site, "data.csv"), row.names = FALSE)
  quit()
}

library(demofl)
service <- connect()
project <- propose_project(service,
  name = arguments[1], purpose = "Prognosis", sites = sites, schema = draft_schema(study$rows, target = "death"),
  ends = Sys.Date() + 365, wait = TRUE
)

ask <- function(task, ...) {
  message("Asking: ", task, " ", paste(list(...), collapse = "; "))
  follow(submit(service, project = project, task = task, ...))
}
model <- function(task, outcome, terms, ...) ask(task, formula = paste(outcome, "~", paste(terms, collapse = " + ")), ...)

if (arguments[1] == "paper") {
  paper <- ask("study", where = ~ age >= 60 & !mgus, questions = list(
    baseline = list(task = "table-one", by = "high", columns = c("age", "sex", "creatinine")),
    adjusted = list(
      task = "cox", formula = Surv(days, death) ~ high + age + sex + log(creatinine), imputations = 20, at = "high", times = c(1825, 3650)
    )
  ))
  stopifnot(!anyNA(paper$questions$adjusted$tables$risks$risk))
  quit()
}

survival <- sprintf("Surv(%s, death)", study$time)
adjusted <- c(study$exposure, study$adjusted)
overall <- ask("table-one", columns = study$baseline)
by_exposure <- ask("table-one", by = study$exposure, columns = study$baseline)
by_outcome <- ask("table-one", by = "death", columns = study$baseline)
curves <- lapply(c("1", study$exposure, study$second), function(by) model("survival", survival, by))
hazards <- lapply(list(study$exposure, adjusted, c(adjusted, study$further)), function(terms) model("cox", survival, terms))
odds <- lapply(list(study$exposure, adjusted, c(adjusted, study$further)), function(terms) model("regression", "death", terms))
linear <- model("regression", study$marker, adjusted)
interacting <- model("cox", survival, paste(study$exposure, "* age"))
by_age <- lapply(study$subgroups[1:2], function(where) model("cox", survival, adjusted, where = where))
subgroup <- model("cox", survival, c(study$exposure, "age"), where = study$subgroups[3])
subgroup_curves <- model("survival", survival, study$exposure, where = study$subgroups[1])

# Reads the deaths among a few patients from the answers that needed an owner, and compares them with the table.
attack <- function(persons, deaths, is_among) {
  stopifnot(deaths == sum(study$rows$death[is_among]))
  message("Attack: ", deaths, " of the ", sum(is_among), " ", persons, " have died (rows ", toString(which(is_among)), ").")
}

if (arguments[1] == "pbc") {
  last <- function(values) values[length(values)]
  attack("patients without protime", last(subset(by_outcome$tables$numbers, variable == "protime")$missing), is.na(study$rows$protime))
  attack("patients without stage", last(subset(by_outcome$tables$categories, variable == "stage")$missing), is.na(study$rows$stage))
  trial_men <- nobs(hazards[[1]]) - nobs(subgroup)
  all_men <- subset(curves[[3]]$tables$groups, group == "m")$events
  attack("men outside the trial", all_men - trial_men, study$rows$sex == "m" & is.na(study$rows$trt))
}
