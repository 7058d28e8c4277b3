# One institution of a federation without a server (docs/operate/without-a-server.md), in a cluster of its own: the others have theirs.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: demofl-institution
labels:
  - pairs: { app.kubernetes.io/part-of: demofl }
resources: [namespace.yaml, institution.yaml]
configMapGenerator:
  - name: demofl-job
    files: [job.yaml]
images:
  # Where your cluster gets it from.
  - { name: demofl, newName: demofl, newTag: 0.9.0 }
