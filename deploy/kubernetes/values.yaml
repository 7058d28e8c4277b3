# The files that `demofl kit install` has verified and written. Give them with --set-file.
# A changed roster, policy or certificate reaches the running pod. A changed config or ca restarts it.
config: ""        # server.yaml or node.yaml, which decides the role
roster: ""        # roster.txt
ca: ""            # ca.crt
policy: ""        # a site's policy.yaml
certificate: ""   # a server's NAME-tls.crt
# Other public files that the configuration names, as in --set-file 'files.clients\.crt=clients.crt'.
files: {}

# The Secret with the kit's folder `keys`; RELEASE-keys by default. Private keys never pass through Helm.
keysSecret: ""

# The image in your registry; demofl:VERSION by default.
image: ""
# Fields that are merged into the pod, such as imagePullSecrets or tolerations, and into its main container, such as resources or probes.
# Lists such as args and volumes add to the chart's.
# The pod runs as user 1654. On OpenShift, the chart leaves the user and fsGroup to the cluster, and allows its DNS pods.
# `helm template` does that with --api-versions security.openshift.io/v1.
pod: {}
container: {}
# The main container's variables, such as HTTPS_PROXY, OTEL_EXPORTER_OTLP_ENDPOINT or a database's password.
env: []
# Fields that are merged into the claim for jobs or disclosure logs, such as storageClassName. The claim outlasts the release.
storage: {}

# A site's data volume, such as {persistentVolumeClaim: {claimName: patients}}. It is mounted read-only at /data,
# where the relative paths of `data` and `dataset` in node.yaml begin. The pod's user must be able to read the files.
data: {}
# A site's trainer container, with at least an image. It also gets /data, and runs as the pod's user.
# For `trainer: unix:trainer.sock` in node.yaml, it listens on unix:/run/trainer/trainer.sock.
# If its image names no HOME, `python3 -m demofl` makes one in /tmp. Its /dev/shm counts towards its memory.
trainer: {}
# The trainer's NVIDIA GPUs. Name other devices in trainer.resources.limits.
gpus: 0
# A site's runtimes for a job's code, with the keys of `runtimes` in node.yaml, where they can stand instead. For one with
# `engine: kubernetes`, the node starts pods, and the chart adds a service account, a role and a network policy for those.
runtimes: {}
# The size of the largest start file, at 4 bytes for each averaged parameter. The pod's memory, its scratch space and its claim for one job
# follow from it, unless `container`, `trainer` or `storage` set them. Add a frozen base, activations and more ranks in trainer.resources.
# Kubernetes cannot change an installed claim's template, so in an upgrade also give its present size in `storage`.
modelMegabytes: 0

# A server's Service, which has the ports of the roster. The roster's host name must lead to it.
# For the type NodePort, those ports must be in the cluster's range, which is usually 30000 to 32767.
service:
  type: LoadBalancer
  annotations: {}
# A server's folder, relative to its volume at /var/lib/demofl. Change it after restoring a backup into another.
# The default is the release's last folder, and at first runs/server. `helm template` cannot look that up, so give it there.
folder: ""

# A server's scheduled backups, which are on if you name an existing volume claim. It is mounted at /backups.
backup:
  claim: ""
  schedule: "0 2 * * *"
  keep: 7

network:
  # A network policy cannot name hosts, so by default the roster's ports are allowed at any address.
  # List the servers to narrow that, as in [{ipBlock: {cidr: 192.0.2.0/24}}].
  servers: []
  # A node that starts pods may use the ports 443 and 6443 at any address, for the API server. List its endpoints to narrow that.
  # `kubectl get endpointslice kubernetes -n default` shows them. For another port, add a rule to `egress`.
  apiServer: []
  # More egress rules, for a proxy, a database or a Collector, as in [{ports: [{port: 5432}]}].
  # The chart requires a rule for the port of a proxy or Collector. It cannot check hosts, or addresses from Secrets.
  egress: []
  # More ingress rules, such as one for the console's port `http`.
  ingress: []

monitoring:
  # The namespace that may reach the metrics and the console.
  namespace: monitoring
  # A ServiceMonitor, with the labels by which your Prometheus operator selects.
  serviceMonitor: false
  labels: { release: prometheus }
