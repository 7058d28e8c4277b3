apiVersion: v1
kind: Service
metadata:
  name: demofl-server
  labels: { app.kubernetes.io/name: demofl-server }
spec:
  selector: { app.kubernetes.io/name: demofl-server }
  ports:
    - { name: grpc, port: 7070, targetPort: grpc }
    - { name: http, port: 8080, targetPort: http }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: demofl-server }
spec:
  # One server has the jobs; a second one would not get their journals.
  replicas: 1
  serviceName: demofl-server
  selector:
    matchLabels: { app.kubernetes.io/name: demofl-server }
  template:
    metadata:
      labels: { app.kubernetes.io/name: demofl-server }
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # What the image is made for.
      nodeSelector: { kubernetes.io/arch: amd64 }
      # The open round gets 20 s to finish, then nodes are told to come back.
      terminationGracePeriodSeconds: 45
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        runAsGroup: 1654
        fsGroup: 1654
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: server
          image: demofl
          # Where `demofl job` looks for the operators' token, runs/server/admin.token.
          workingDir: /var/lib/demofl
          args:
            - server
            - --service
            - --folder=/var/lib/demofl/runs/server
            - --listen=0.0.0.0
            - --port=7070
            - --http-port=8080
            - --http-trusted
            - --vector-memory-mb=256
            - --json
          ports:
            - { name: grpc, containerPort: 7070 }
            - { name: http, containerPort: 8080 }
          # By HTTP: the kubelet's gRPC probe speaks no TLS.
          startupProbe:
            httpGet: { path: /healthz, port: http }
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet: { path: /healthz, port: http }
            timeoutSeconds: 5
          readinessProbe:
            httpGet: { path: /readyz, port: http }
            periodSeconds: 5
            timeoutSeconds: 5
          # `kubectl describe pod` has its last lines, which say why it ended.
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            requests: { cpu: 250m, memory: 512Mi }
            limits: { memory: 1Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: state, mountPath: /var/lib/demofl }
            - { name: tmp, mountPath: /tmp }
      volumes:
        # The root file system is read-only. Large models need scratch files, on disk rather than in memory.
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata: { name: state }
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 5Gi }
