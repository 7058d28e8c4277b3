# TLS, certificates signed by a federation key that is not here, and data of the nodes' own. docs/operate/overlays.md says how the Secrets and the ConfigMap are made.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: demofl
resources: [namespace.yaml, ../../base, outside.yaml, monitoring.yaml]
labels:
  # By which your Prometheus selects: kubectl get prometheus -A -o jsonpath='{.items[*].spec.podMonitorSelector}'
  - pairs: { release: prometheus }
images:
  # Where your cluster gets it from.
  - { name: demofl, newName: demofl, newTag: 0.9.0 }
patches:
  - path: immutable.yaml
  - path: server.yaml
  - path: node.yaml
  - target: { kind: StatefulSet, name: demofl-server }
    patch: |-
      - { op: add, path: /spec/template/spec/containers/0/args/-, value: --key=/run/demofl-keys/server.key }
      - { op: add, path: /spec/template/spec/containers/0/args/-, value: --tls-cert=/run/demofl-keys/server-tls.crt }
      - { op: add, path: /spec/template/spec/containers/0/args/-, value: --tls-key=/run/demofl-keys/server-tls.key }
      - { op: add, path: /spec/template/spec/containers/0/args/-, value: --federation-key=/etc/demofl-trust/ca.crt }
  - target: { kind: StatefulSet, name: demofl-node }
    patch: |-
      - { op: add, path: /spec/template/spec/containers/0/args/-, value: --tls-ca=/etc/demofl-trust/ca.crt }
      - { op: add, path: /spec/template/spec/containers/0/args/-, value: --federation-key=/etc/demofl-trust/ca.crt }
      - { op: add, path: /spec/template/spec/containers/0/args/-, value: "--data=mnist:/data/$(POD_NAME)" }
