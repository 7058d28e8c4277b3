# The production overlay with three replicated servers, which tolerates the loss of one.
# deploy/README.md says how their keys and their list are made.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: demofl
labels:
  - pairs: { app.kubernetes.io/part-of: demofl }
resources: [../production, members.yaml]
patches:
  - path: service.yaml
  - path: server.yaml
  - patch: |-
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: { name: demofl-node }
      spec:
        template:
          spec:
            containers:
              - name: node
                env:
                  - name: DEMOFL_SERVER
                    value: "https://demofl-server-0.demofl-server:7070,https://demofl-server-1.demofl-server:7070,https://demofl-server-2.demofl-server:7070"
