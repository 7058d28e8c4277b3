# Values for a machine with one slow core.
container:
  resources: { requests: { cpu: 100m } }
  startupProbe: { periodSeconds: 5, timeoutSeconds: 30, failureThreshold: 120 }
  livenessProbe: { periodSeconds: 60, timeoutSeconds: 60 }
  readinessProbe: { timeoutSeconds: 30 }
env:
  - { name: DOTNET_EnableWriteXorExecute, value: "0" }
service: { type: ClusterIP }
