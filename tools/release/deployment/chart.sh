# Kits that the chart installs, each in its own namespace, by the manual's commands.
check_chart() {
  need_kubernetes
  step plain_job "chart: the job runs on plain processes, for comparison" boot
  step chart_install "chart: a server and three sites become ready" start_kubernetes
  step chart_early_backup "chart: the scheduled backup succeeds before the first job" chart_install
  step chart_job "chart: the job finishes while the chaos job deletes a leader's pod" chart_install
  step chart_model "chart: the model equals that of plain processes" chart_job plain_job
  step chart_backups "chart: two backups in a row, and a restore" chart_job
  step chart_upgrade "chart: a rolling upgrade, with the server on the restored folder" chart_backups
  step chart_roster "chart: a new roster admits a node without data, and a certificate is renewed without a restart" chart_install
  step chart_clear "chart: save the logs" start_kubernetes
}

chart_clear() { clear_pods; }
rolled_out() { kubectl -n "$1" rollout status "statefulset/$1" --timeout="${patience}s"; }
pod_field() { kubectl -n "$1" get pod "$1-0" -o "jsonpath={$2}"; }
upgrade() { helm upgrade "$1" "$root/deploy/kubernetes" -n "$1" --reset-then-reuse-values --wait --timeout "${patience}s" "${@:2}"; }

# install_kit NAME [HELM_OPTIONS]: types the manual's three commands. The options replace its line for a site.
install_kit() (
  kubectl create namespace "$1"
  kubectl label namespace "$1" pod-security.kubernetes.io/enforce=restricted
  cd "$1"
  export CHART=$root/deploy/kubernetes IMAGE=demofl:$version HELM_VALUES=$root/tools/release/deployment/emulation.yaml
  consent='/kit install/a [ ! -e node.yaml ] || sed -i "s/^# train-unasked/train-unasked/" node.yaml'
  manual 'helm install' | sed -e "s/north/$1/g" -e 's/^helm install/& -f "$HELM_VALUES"/' -e "${2:+/node.yaml/c $2}" |
    sed "$consent" | bash -ex
)

install_server() { install_kit "$1" "--set-file config=server.yaml,certificate=$1-tls.crt ${2:-}"; }

# run_cron_job NAMESPACE CRON_JOB NAME
run_cron_job() {
  kubectl -n "$1" create job "$3" --from="cronjob/$2"
  await prints 'Complete|Failed' kubectl -n "$1" get job "$3"
  kubectl -n "$1" logs "job/$3"
  prints Complete kubectl -n "$1" get job "$3"
}

chart_install() {
  local name
  found pods hub=hub.hub.svc.cluster.local:443
  install_server hub '--set backup.claim=backups'
  claim hub backups
  for name in "${sites[@]}"; do
    send "/volumes/$name-patients" -C trial --transform 's/.*/data.csv/' "$name.csv"
    install_kit "$name"
    claim "$name" patients
  done
  for name in hub "${sites[@]}"; do rolled_out "$name"; done
}

chart_early_backup() { run_cron_job hub hub-backup early; }

chart_job() {
  local status leader before round
  cd pods
  status=http://hub-0.hub-metrics.hub.svc.cluster.local:8080/status.json
  await submit struck
  await has_round 1
  leader=$(curl -fsS $status | jq -r '.leaders[0] | sub("-[0-9a-f]+$"; "")')
  before=$(pod_field "$leader" .metadata.uid)
  sed 's/^  schedule:/  suspend: true\n&/; /activeDeadlineSeconds/d' "$root/deploy/kubernetes/overlays/local/chaos.yaml" |
    kubectl -n "$leader" apply -f -
  kubectl -n "$leader" set env cronjob/demofl-chaos STATUS=$status POD_SUFFIX=-0
  run_cron_job "$leader" demofl-chaos strike
  [ "$(pod_field "$leader" .metadata.uid)" != "$before" ]
  round=$(curl -fsS $status | jq .roundsCommitted)
  [ "$round" -lt "$(sed -n 's/^rounds: //p' job.yaml)" ]
  note "$leader-0 was deleted after round $round"
  await_job struck
  await demofl job logs 1 --json >events.jsonl
  grep '"event":"leaderLost"' events.jsonl
}

chart_model() {
  local result
  await demofl job download 1 --out pods/model
  result=$(compare_models {pods,plain}/model/model.safetensors)
  note "$result"
}

chart_backups() {
  local files
  run_cron_job hub hub-backup first
  run_cron_job hub hub-backup second
  mapfile -t files < <(vm ls /volumes/hub-backups)
  [ ${#files[@]} = 2 ]
  kubectl -n hub exec hub-0 -- demofl backup restore "/backups/${files[-1]}" runs/restored
}

chart_upgrade() {
  local name
  cd pods
  upgrade hub --set image=demofl:next,folder=runs/restored
  for name in "${sites[@]}"; do upgrade "$name" --set image=demofl:next; done
  for name in hub "${sites[@]}"; do prints '^demofl:next$' pod_field "$name" '.spec.containers[0].image'; done
  await demofl job download 1 --out restored
  compare_models {restored,../plain/model}/model.safetensors
  run_job upgraded --set rounds=2
}

served_serial() { openssl s_client -connect hub.hub.svc.cluster.local:443 -alpn h2 | openssl x509 -noout -serial; }

chart_roster() {
  local before started='.status.containerStatuses[0].containerID'
  cd pods
  before=$(pod_field hub "$started")
  demofl kit request spare auditor --folder auditor
  echo 'spares: [auditor]' >>federation.yaml
  issue --no-publish
  await demofl roster publish organiser/roster.txt --tls-ca ada/ca.crt
  cp hub/hub-tls.crt earlier.crt
  demofl kit install hub/hub.kit --folder hub
  [ "$(cat earlier.crt)" != "$(cat hub/hub-tls.crt)" ]
  upgrade hub --set-file roster=hub/roster.txt,certificate=hub/hub-tls.crt
  install_kit auditor '--set-file config=node.yaml'
  rolled_out auditor
  # Four leaders need the newcomer, and so every site must have the new roster.
  run_job larger --set rounds=2 --set leaders=4 --set candidates=north,east,south,auditor
  await prints "$(openssl x509 -in hub/hub-tls.crt -noout -serial)" served_serial
  [ "$(pod_field hub "$started")" = "$before" ]
}
