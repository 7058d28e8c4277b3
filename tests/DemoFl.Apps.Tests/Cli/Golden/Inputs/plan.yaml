task: study
purpose: A golden file
schema: schema.json
sites: [north, east, south]
questions:
  baseline: {task: table-one, by: arm, columns: [age]}
