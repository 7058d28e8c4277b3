# The overlay `servers`, which includes `production`, with one node and all servers on one machine.
check_overlay() {
  need_kubernetes
  step overlay_install "overlay: three servers and a node become ready" start_kubernetes
  step overlay_upgrade "overlay: upgrade-servers replaces every server" overlay_install
  step overlay_clear "overlay: save the logs" start_kubernetes
}

overlay_clear() { clear_pods; }

overlay_install() {
  mkdir overlay && cd overlay
  cp -r "$root/deploy" .
  sed -i 's/, monitoring.yaml//' deploy/kubernetes/overlays/production/kustomization.yaml
  cat >>deploy/kubernetes/overlays/servers/kustomization.yaml <<'YAML'
  - target: { kind: StatefulSet }
    patch: |-
      - { op: add, path: /spec/template/spec/affinity, value: {} }
      - { op: add, path: /spec/template/spec/containers/0/resources/requests/cpu, value: 100m }
      - { op: add, path: /spec/template/spec/containers/0/startupProbe/timeoutSeconds, value: 30 }
      - { op: add, path: /spec/template/spec/containers/0/startupProbe/failureThreshold, value: 300 }
      - { op: add, path: /spec/template/spec/containers/0/livenessProbe/timeoutSeconds, value: 60 }
      - { op: add, path: /spec/template/spec/containers/0/env/-, value: { name: DOTNET_EnableWriteXorExecute, value: "0" } }
replicas: [{ name: demofl-node, count: 1 }]
YAML
  manual 'keys ca --name my-federation' | sed '/demofl-server-keys/d; /apply -k/,$d' | bash -ex
  demofl data split generated:train=50,test=10 --parties 2 --out parts
  claim demofl demofl-data
  send /volumes/demofl-demofl-data/demofl-node-0 --mode=a+rX -C parts/party-01 .
  manual 'keys peers --run first' | bash -ex
  set_clock
  kubectl -n demofl create secret generic demofl-server-keys --from-file=server
  await kubectl -n demofl wait --for=condition=Ready pod/demofl-server-{0,1,2} pod/demofl-node-0
}

overlay_upgrade() {
  kubectl -n demofl set image statefulset/demofl-server '*=demofl:next'
  "$root/deploy/kubernetes/upgrade-servers" demofl "${patience}s"
  prints '^(demofl:next ?){3}$' kubectl -n demofl get pod/demofl-server-{0,1,2} -o 'jsonpath={.items[*].spec.containers[0].image}'
}
