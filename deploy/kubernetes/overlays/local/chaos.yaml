# Kills the pod of a leader every ten minutes. The round goes on: another node takes its slot.
apiVersion: v1
kind: ServiceAccount
metadata: { name: demofl-chaos }
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: demofl-chaos }
rules:
  - { apiGroups: [""], resources: [pods], verbs: [get, delete] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: demofl-chaos }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: demofl-chaos }
subjects:
  - { kind: ServiceAccount, name: demofl-chaos }
---
apiVersion: batch/v1
kind: CronJob
metadata: { name: demofl-chaos }
spec:
  schedule: "*/10 * * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 0
      activeDeadlineSeconds: 120
      template:
        metadata:
          labels: { app.kubernetes.io/name: demofl-chaos }
        spec:
          serviceAccountName: demofl-chaos
          automountServiceAccountToken: true
          restartPolicy: Never
          securityContext:
            runAsNonRoot: true
            runAsUser: 1654
            seccompProfile: { type: RuntimeDefault }
          containers:
            - name: chaos
              # Any image with a shell, curl, jq and kubectl.
              image: alpine/k8s:1.34.1
              command:
                - /bin/sh
                - -euc
                - |
                  leader=$(curl -fsS "$STATUS" | jq -r '.leaders[0] // empty | sub("-[0-9a-f]+$"; "")')
                  if [ -n "$leader" ]; then
                    kubectl delete pod "$leader${POD_SUFFIX:-}" --grace-period=0 --force
                  fi
              # For nodes that the chart has installed, also set POD_SUFFIX to -0.
              env:
                - { name: STATUS, value: "http://demofl-server:8080/status.json" }
              resources:
                requests: { cpu: 10m, memory: 32Mi }
                limits: { memory: 128Mi }
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: { drop: [ALL] }
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: demofl-chaos }
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/name: demofl-server }
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: { app.kubernetes.io/name: demofl-chaos }
      ports:
        - { protocol: TCP, port: http }
