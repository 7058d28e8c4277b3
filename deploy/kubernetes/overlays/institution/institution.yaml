# The others connect to it at the address that the peers file has for it.
apiVersion: v1
kind: Service
metadata: { name: demofl-institution }
spec:
  type: LoadBalancer
  selector: { app.kubernetes.io/name: demofl-institution }
  ports:
    - { name: grpc, port: 7070, targetPort: grpc }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: demofl-institution }
spec:
  # An institution is one process: its key and what it has agreed on are in one place.
  replicas: 1
  serviceName: demofl-institution
  selector:
    matchLabels: { app.kubernetes.io/name: demofl-institution }
  template:
    metadata:
      labels: { app.kubernetes.io/name: demofl-institution }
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
      initContainers:
        - name: keys
          image: demofl
          args: [keys, install, --from=/run/secrets/demofl, --name=$(DEMOFL_NAME), --out=/var/lib/demofl/keys]
          env: &name
            # As the peers file has it.
            - { name: DEMOFL_NAME, value: clinic-a }
          resources:
            requests: { cpu: 50m, memory: 64Mi }
            limits: { memory: 128Mi }
          securityContext: &restricted
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: secret, mountPath: /run/secrets/demofl, readOnly: true }
            - { name: state, mountPath: /var/lib/demofl }
      containers:
        - name: institution
          image: demofl
          args:
            - institution
            - /etc/demofl/job.yaml
            - --peers=/etc/demofl-peers/peers.yaml
            - --name=$(DEMOFL_NAME)
            - --keys=/var/lib/demofl/keys
            - --folder=/var/lib/demofl/run
            - --port=7070
            - --http-port=8080
            - --http-trusted
            - --data=mnist:/data
            - --json
          env: *name
          ports:
            - { name: grpc, containerPort: 7070 }
            - { name: http, containerPort: 8080 }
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
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            requests: { cpu: 500m, memory: 512Mi }
            limits: { memory: 2Gi }
          securityContext: *restricted
          volumeMounts:
            - { name: state, mountPath: /var/lib/demofl }
            - { name: job, mountPath: /etc/demofl, readOnly: true }
            - { name: peers, mountPath: /etc/demofl-peers, readOnly: true }
            - { name: data, mountPath: /data, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      volumes:
        # The root file system is read-only. SQLite and large models need scratch files, on disk rather than in memory.
        - name: tmp
          emptyDir: {}
        - name: secret
          secret: { secretName: demofl-institution-keys }
        - name: job
          configMap: { name: demofl-job }
        - name: peers
          configMap: { name: demofl-peers }
        - name: data
          persistentVolumeClaim: { claimName: demofl-data, readOnly: true }
  volumeClaimTemplates:
    - metadata: { name: state }
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 5Gi }
---
# Who connects is known by its key. The pages are for the probes alone.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: demofl-institution }
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/name: demofl-institution }
  policyTypes: [Ingress]
  ingress:
    - ports:
        - { protocol: TCP, port: grpc }
