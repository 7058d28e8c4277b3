# The job, for `demofl job submit`. docs/reference/job-keys.md lists every key.
data: generated
model: mlp:128
parties: 5
processes: 5
rounds: 100
