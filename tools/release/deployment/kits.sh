# Federations from kits, and the job whose model is compared.
sites=(north east south)

# found NAME SERVER=HOST:PORT...: enters a new folder, with one for each participant, which holds its kit. The analyst's is installed.
found() {
  local name server address
  mkdir "$work/$1" && cd "$work/$1"
  printf 'name: %s\nsites: [%s, %s, %s]\npeople: {ada: analyst}\nservers:\n' "$1" "${sites[@]}" >federation.yaml
  for server in "${@:2}"; do
    name=${server%=*} address=${server#*=}
    echo "  $name: {host: ${address%:*}, port: ${address#*:}}" >>federation.yaml
    demofl kit request server "$name" --folder "$name"
  done
  for name in "${sites[@]}"; do demofl kit request site "$name" --folder "$name"; done
  demofl kit request person ada --folder ada
  issue --no-publish
  demofl kit install ada/ada.kit --folder ada
  demofl profile use "ada@$1"
  demofl data example trial
  demofl data describe trial/north.csv --target died --out schema.json
  # Whole batches make a repeated round equal to its first attempt. The rate is so low that every round shows in the model.
  printf '%s\n' 'schema: schema.json' 'model: linear' 'parties: 3' 'rounds: 100' 'epochs: 1' 'batch: 4096' 'lr: 0.005' \
    'tenure: 0' 'heartbeat: 20s' 'key-deadline: 5m' 'upload-deadline: 5m' 'close-deadline: 5m' >job.yaml
}

issue() {
  local kit
  cp ./*/*.request .
  demofl kit issue federation.yaml "$@"
  set_clock
  for kit in kits/*.kit; do cp "$kit" "$(basename "$kit" .kit)/"; done
}

# start_site NAME [OPTION...]: starts a site as a plain process outside the machine, until the step ends.
start_site() {
  demofl kit install "$1/$1.kit" --folder "$1"
  cp "trial/$1.csv" "$1/data.csv"
  demofl node --config "$1/node.yaml" --train-unasked "${@:2}" &
  trap 'kill $(jobs -p)' EXIT
}

# A busy machine can miss a client's deadline, so these calls are repeated, and know a job by its name.
job_is() {
  local jobs
  jobs=$(demofl job list --json) && jq -es --arg name "$1" "map(select(.name == \$name)) | first | $2" <<<"$jobs"
}

submit() { job_is "$1" . || { job_is "$1" not && demofl job submit job.yaml --name "$@"; }; }
has_round() { grep -m 1 '"event":"round"' <(timeout 60 demofl job logs "$1" --json); }

await_job() {
  await job_is "$1" '.state | test("SUCCEEDED|FAILED|STOPPED")'
  await job_is "$1" . >"$work/job.json"
  jq -e 'debug | .state == "JOB_STATE_SUCCEEDED"' "$work/job.json"
}

# run_job NAME [OPTION...]
run_job() {
  await submit "$@"
  await_job "$1"
}

plain_job() {
  local name
  found plain s1=localhost:7070
  demofl kit install s1/s1.kit --folder s1
  demofl server --config s1/server.yaml &
  for name in "${sites[@]}"; do start_site "$name"; done
  run_job plain
  demofl job download 1 --out model
}

# Prints the largest difference between two models' weights, and fails above 1e-5.
compare_models() {
  python3 - "$@" <<'PYTHON'
import array, sys

def weights(path):
    content = open(path, "rb").read()
    return array.array("f", content[8 + int.from_bytes(content[:8], "little"):])

differences = [abs(a - b) for a, b in zip(weights(sys.argv[1]), weights(sys.argv[2]), strict=True)]
print(f"the largest difference among {len(differences)} weights is {max(differences):.1e}")
sys.exit(not all(difference <= 1e-5 for difference in differences))
PYTHON
}
