# A federation to try out in one cluster: generated data, plaintext within the cluster, keys taken at first use, and a leader killed every ten minutes. It trains what
# `demofl job submit` gives it, such as job.yaml.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: demofl-local
resources: [namespace.yaml, ../../base, chaos.yaml]
images:
  # Where your cluster gets it from.
  - { name: demofl, newName: demofl, newTag: 0.9.0 }
patches:
  - target: { kind: StatefulSet, name: demofl-server }
    patch: |-
      - { op: add, path: /spec/template/spec/containers/0/args/-, value: --insecure }
      - { op: add, path: /spec/template/spec/containers/0/args/-, value: --trust-on-first-use }
  - target: { kind: StatefulSet, name: demofl-node }
    patch: |-
      - { op: add, path: /spec/template/spec/containers/0/args/-, value: --insecure }
      - { op: add, path: /spec/template/spec/containers/0/args/-, value: --trust-on-first-use }
      - { op: add, path: /spec/template/spec/containers/0/args/-, value: --data=generated }
      - { op: add, path: /spec/template/spec/containers/0/args/-, value: --train-unasked }
      - { op: add, path: /spec/template/spec/containers/0/args/-, value: --parts=5 }
      - { op: add, path: /spec/template/spec/containers/0/args/-, value: --index=$(POD_INDEX) }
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
                  - { name: DEMOFL_SERVER, value: "http://demofl-server:7070" }
                  - name: POD_INDEX
                    valueFrom: { fieldRef: { fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']" } }
