# The servers overlay needs these two fields, and Kubernetes cannot change them later.
apiVersion: v1
kind: Service
metadata: { name: demofl-server }
spec:
  clusterIP: None
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: demofl-server }
spec:
  podManagementPolicy: Parallel
