model: trees
schema: schema.json
parties: 3
rounds: 1
max-depth: 1
election-window: 50ms
