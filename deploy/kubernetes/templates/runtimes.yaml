{{- include "demofl.checkRuntimes" . }}
{{- if include "demofl.startsPods" . -}}
apiVersion: v1
kind: ServiceAccount
metadata: { name: {{ quote .Release.Name }} }
automountServiceAccountToken: false
---
# The node starts a Job, watches it until its pod connects, and deletes it by its label. It also reads its own pod's address and volumes.
# Whoever can create a Job can mount the namespace's Secrets and claims, and make a privileged pod unless Pod Security admission forbids it.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: {{ quote .Release.Name }} }
rules:
  - { apiGroups: [batch], resources: [jobs], verbs: [create, get, deletecollection] }
  - { apiGroups: [""], resources: [pods], verbs: [list] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: {{ quote .Release.Name }} }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ quote .Release.Name }} }
subjects:
  - { kind: ServiceAccount, name: {{ quote .Release.Name }}, namespace: {{ quote .Release.Namespace }} }
---
# Nobody reaches a job's pod. It reaches only the ports at which its node waits for such pods, and no name server.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}-code
  # A pod that holds rows may outlast the release by some seconds.
  annotations: { helm.sh/resource-policy: keep }
spec:
  podSelector:
    matchLabels: {{ include "demofl.codeLabels" . }}
  policyTypes: [Ingress, Egress]
  egress:
    - to:
        - podSelector:
            matchLabels: {{ include "demofl.labels" . }}
      # Not every network plugin knows endPort.
      ports:
        {{- range untilStep 7100 7132 1 }}
        - { protocol: TCP, port: {{ . }} }
        {{- end }}
{{- end }}
