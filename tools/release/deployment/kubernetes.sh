# A Kubernetes cluster of one machine. The kubelet, containerd and kube-proxy run in it, and the control plane beside it, unemulated.
# dnsmasq stands in for CoreDNS, and local volumes for a storage driver. Nothing enforces network policies.
service_range=10.96.0.0/24 pod_range=10.244.0.0/24

need_kubernetes() { step start_kubernetes "start Kubernetes and import the images" boot; }

start_kubernetes() {
  ip route add $service_range via $guest
  ip route add $pod_range via $guest
  start_control_plane
  start_dns
  start_kubelet
  await kubectl wait --for=condition=Ready node/vm
  await kubectl get --raw /readyz --server https://10.96.0.1 --request-timeout 5s
  for index in {1..16}; do volume "state-$index" ''; done | kubectl create -f -
  vm 'mkdir -p /volumes/state-{1..16}'
}

start_control_plane() {
  local token
  token=$(openssl rand -hex 16)
  echo "$token,check,check,system:masters" >users.csv
  openssl ecparam -name prime256v1 -genkey -noout -out accounts.key
  etcd --data-dir=etcd >"$logs/etcd.log" 2>&1 &
  kube-apiserver --etcd-servers=http://127.0.0.1:2379 --advertise-address=$host --cert-dir=. --token-auth-file=users.csv \
    --authorization-mode=RBAC --service-account-{key,signing-key}-file=accounts.key --service-account-issuer=https://$host \
    --service-cluster-ip-range=$service_range --kubelet-preferred-address-types=InternalIP >"$logs/apiserver.log" 2>&1 &
  await test -s apiserver.key
  kubectl config set-cluster vm --server=https://$host:6443 --certificate-authority=apiserver.crt --embed-certs
  kubectl config set-credentials vm --token="$token"
  kubectl config set-context vm --cluster=vm --user=vm
  kubectl config use-context vm
  await kubectl get --raw /readyz
  kube-controller-manager --kubeconfig=kubeconfig --leader-elect=false --secure-port=0 --root-ca-file=apiserver.crt \
    --node-monitor-grace-period=10m >"$logs/controllers.log" 2>&1 &
  kube-scheduler --kubeconfig=kubeconfig --leader-elect=false --secure-port=0 >"$logs/scheduler.log" 2>&1 &
}

dns_records() {
  kubectl get services,endpointslices -A -o json | jq -r '.items[]
    | "\(.metadata.labels["kubernetes.io/service-name"] // .metadata.name).\(.metadata.namespace).svc.cluster.local" as $name
    | (.spec.clusterIP // "None" | select(. != "None") | "\(.) \($name)"),
      (.endpoints[]? | select(.hostname and .conditions.ready) | "\(.addresses[0]) \(.hostname).\($name)")'
}

start_dns() {
  touch hosts
  dnsmasq --no-daemon --conf-file=/dev/null --no-resolv --no-hosts --local=/#/ --addn-hosts="$work/hosts" >"$logs/dns.log" 2>&1 &
  local dns=$!
  while true; do
    kubectl get endpointslices -A --watch -o name | while read -r; do
      dns_records >hosts.new && mv hosts.new hosts && kill -HUP $dns
    done || sleep 3
  done &
}

start_kubelet() {
  mkdir -p etc/containerd etc/cni/net.d
  cp kubeconfig etc/
  cat >etc/containerd/config.toml <<TOML
version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/pause:1"
cni.bin_dir = "/usr/lib/cni"
TOML
  cat >etc/cni/net.d/pods.conf <<JSON
{ "cniVersion": "0.4.0", "name": "pods", "type": "ptp",
  "ipam": { "type": "host-local", "subnet": "$pod_range", "routes": [{ "dst": "0.0.0.0/0" }] } }
JSON
  cat >etc/kubelet.yaml <<YAML
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: { anonymous: { enabled: true }, webhook: { enabled: false } }
authorization: { mode: AlwaysAllow }
clusterDNS: [$host]
clusterDomain: cluster.local
runtimeRequestTimeout: 10m
localStorageCapacityIsolation: false
YAML
  send /etc -C etc .
  vm bash -ex <<SH
echo 1 >/proc/sys/net/ipv4/ip_forward
modprobe nf_conntrack
systemctl start containerd
for image in /images/*.tar; do ctr -n k8s.io images import \$image; done
ctr -n k8s.io images tag docker.io/library/demofl:{$version,next}
systemd-run -u kubelet -E GOGC=400 kubelet --config=/etc/kubelet.yaml --kubeconfig=/etc/kubeconfig --node-ip=$guest \
  --housekeeping-interval=1m
systemd-run -u kube-proxy kube-proxy --kubeconfig=/etc/kubeconfig --cluster-cidr=$pod_range --iptables-sync-period=10m
SH
}

# volume NAME CLASS: the manifest of a volume in the machine's folder /volumes/NAME.
volume() {
  cat <<YAML
---
apiVersion: v1
kind: PersistentVolume
metadata: { name: $1 }
spec:
  storageClassName: "$2"
  capacity: { storage: 5Gi }
  accessModes: [ReadWriteOnce]
  local: { path: /volumes/$1 }
  nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/hostname, operator: Exists }] }] } }
YAML
}

# claim NAMESPACE NAME: a claim of the folder /volumes/NAMESPACE-NAME.
claim() {
  vm mkdir -p "/volumes/$1-$2"
  kubectl create -f - <<YAML
$(volume "$1-$2" "$1-$2")
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: $2, namespace: $1 }
spec: { storageClassName: $1-$2, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
YAML
}

# Saves the state and the logs of all pods, and then frees the machine for the next part.
clear_pods() {
  local namespace pod
  kubectl describe pods -A
  kubectl get pods -A --no-headers | while read -r namespace pod _; do
    kubectl -n "$namespace" logs "$pod" --all-containers >"$logs/pod-$pod.log" || true
  done
  kubectl delete statefulsets,cronjobs --all -A
}
