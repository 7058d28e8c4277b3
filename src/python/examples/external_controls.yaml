# The study plan of external_controls.py, which adds the schema. In a real federation, each of the four owners approves it once.
task: study
purpose: A single-arm trial against external controls
sites: [sponsor, north, east, south]
questions:
  baseline:
    task: table-one
    by: arm
    columns: [age, marker, advanced]
    propensity: arm ~ age + marker + advanced
  unweighted:
    task: survival
    formula: Surv(days, died) ~ arm
    hazard-ratio: true
  weighted:
    task: survival
    formula: Surv(days, died) ~ arm
    hazard-ratio: true
    propensity: arm ~ age + marker + advanced
