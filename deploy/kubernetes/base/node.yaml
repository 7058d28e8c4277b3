# Governs the nodes' names. Nobody connects to a node but for its probes and metrics.
apiVersion: v1
kind: Service
metadata: { name: demofl-node }
spec:
  clusterIP: None
  selector: { app.kubernetes.io/name: demofl-node }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: demofl-node }
spec:
  replicas: 5
  serviceName: demofl-node
  podManagementPolicy: Parallel
  # For a node that has joined again to agree on keys with the leaders, before an upgrade takes the next one.
  # Where Kubernetes ignores it under the policy Parallel, an upgrade can repeat a round.
  minReadySeconds: 15
  selector:
    matchLabels: { app.kubernetes.io/name: demofl-node }
  template:
    metadata:
      labels: { app.kubernetes.io/name: demofl-node }
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # What the image is made for.
      nodeSelector: { kubernetes.io/arch: amd64 }
      terminationGracePeriodSeconds: 45
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        runAsGroup: 1654
        fsGroup: 1654
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: node
          image: demofl
          # An overlay adds what the node trains on.
          args:
            - node
            - --server=$(DEMOFL_SERVER)
            - --name=$(POD_NAME)
            - --keys=/var/lib/demofl
            - --stay
            - --metrics-port=0.0.0.0:9464
            - --json
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - { name: DEMOFL_SERVER, value: "https://demofl-server:7070" }
          ports:
            - { name: metrics, containerPort: 9464 }
          # It reads its data before it listens.
          startupProbe:
            httpGet: { path: /healthz, port: metrics }
            periodSeconds: 5
            failureThreshold: 120
          # One that trains may take its time to answer.
          livenessProbe:
            httpGet: { path: /healthz, port: metrics }
            timeoutSeconds: 10
            failureThreshold: 6
          # Ready is a node that is at its server, also while that has no job.
          readinessProbe:
            httpGet: { path: /readyz, port: metrics }
            periodSeconds: 5
            timeoutSeconds: 5
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            requests: { cpu: 250m, memory: 256Mi }
            limits: { memory: 1Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: state, mountPath: /var/lib/demofl }
            - { name: tmp, mountPath: /tmp }
      volumes:
        # The root file system is read-only. SQLite and large models need scratch files, on disk rather than in memory.
        - name: tmp
          emptyDir: {}
  # Its key, and the record of what left it.
  volumeClaimTemplates:
    - metadata: { name: state }
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 1Gi }
---
# A drain takes one node at a time, and the next when that one has joined again: one lost leader a round is replaced in it, a second one costs the round. Nodes that are at no server
# may go at any time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: demofl-node }
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: { app.kubernetes.io/name: demofl-node }
