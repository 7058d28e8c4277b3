# The production overlay with three replicated servers, which tolerates the loss of one.
# docs/operate/overlays.md says how their keys and their list are made.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: demofl
labels:
  - pairs: { app.kubernetes.io/part-of: demofl }
resources: [../production, members.yaml]
patches:
  - path: service.yaml
  - path: server.yaml
  # Under the policy Parallel, a rolling update replaces a pod while another is down. ../../upgrade-servers waits for all of them.
  # The null removes that field from an installed StatefulSet.
  - target: { kind: StatefulSet, name: demofl-server }
    patch: |-
      - { op: add, path: /spec/updateStrategy, value: { type: OnDelete, rollingUpdate: null } }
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
