apiVersion: apps/v1
kind: StatefulSet
metadata: { name: demofl-server }
spec:
  replicas: 3
  # No server is ready without a quorum, so all start together.
  podManagementPolicy: Parallel
  template:
    spec:
      affinity:
        podAntiAffinity:
          # A machine failure takes down at most one server.
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app.kubernetes.io/name: demofl-server }
      initContainers:
        - name: keys
          args: [keys, install, --from=/run/secrets/demofl, --name=$(POD_NAME), --out=/run/demofl-keys]
          env: &name
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
        - name: renewal
          args: [keys, install, --watch, --from=/run/secrets/demofl, --name=$(POD_NAME), --out=/run/demofl-keys]
          env: *name
      containers:
        - name: server
          args:
            - server
            - --service
            - --cluster=/etc/demofl-servers/servers.yaml
            - --admin-token-file=/run/demofl-keys/$(POD_NAME).token
            - --folder=/var/lib/demofl/runs/server
            - --listen=0.0.0.0
            - --port=7070
            - --http-port=8080
            - --http-trusted
            - --vector-memory-mb=256
            - --json
            - --key=/run/demofl-keys/$(POD_NAME).key
            - --tls-cert=/run/demofl-keys/$(POD_NAME)-tls.crt
            - --tls-key=/run/demofl-keys/$(POD_NAME)-tls.key
            - --federation-key=/etc/demofl-trust/ca.crt
          env: *name
          ports:
            - { name: servers, containerPort: 7071 }
          volumeMounts:
            - { name: servers, mountPath: /etc/demofl-servers, readOnly: true }
      volumes:
        - name: servers
          configMap: { name: demofl-servers }
