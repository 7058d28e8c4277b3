# One job of site functions: in a sandbox outside the machine, in a sandbox under a kit's unit, and in the pods of a chart's node.
check_code() {
  need_kubernetes
  step code_sites "code: a site starts under a kit's unit that allows code, and one in a pod" start_kubernetes
  step code_unenforced "code: the doctor finds that the cluster does not enforce the network policy" code_sites
  step code_job "code: site functions give the pooled total, also when a pod is deleted in mid-call" code_sites
  step code_clear "code: save the logs" start_kubernetes
}

code_clear() {
  vm systemctl stop demofl-north || true
  clear_pods
}

# Prints the image's name with its digest.
build_study_image() {
  local packages=usr/lib/python3/dist-packages digest
  mkdir -p "$work/study/$packages"
  cp -a "$work/package/demofl" "$work/study/$packages/"
  stand_in study sh "${program_libraries[@]}" /usr/bin/python3 /usr/lib/python3.11 /$packages/{numpy,grpc,google,certifi,six.py} >&2
  builder push localhost/study "docker-archive:$work/study.tar:registry.example/study:1" >&2
  vm ctr -n k8s.io images import - <"$work/study.tar" >&2
  digest=$(vm ctr -n k8s.io images list name==registry.example/study:1 | grep -o 'sha256:[0-9a-f]*')
  vm ctr -n k8s.io images tag registry.example/study:1 "registry.example/study@$digest" >&2
  echo "registry.example/study@$digest"
}

code_sites() {
  local sites=(north ward south) name image
  mkdir package
  cp -r "$root/src/python/demofl" package/
  /usr/bin/python3 -m compileall -q package
  image=$(build_study_image)
  found code s1=$host:7444
  mv trial/east.csv trial/ward.csv
  demofl kit install s1/s1.kit --folder s1
  demofl server --config s1/server.yaml &

  demofl kit install ward/ward.kit --folder ward
  sed -i 's/^data:.*/data: code:data.csv/' ward/node.yaml
  manual 'engine: kubernetes' |
    sed -e "s|registry.example/study@sha256:DIGEST|$image|" -e '/rscript\|imaging\|monai\|gpus/d' >ward/values.yaml
  send /volumes/ward-patients -C trial --transform 's/.*/data.csv/' ward.csv
  install_kit ward '--set-file config=node.yaml,policy=policy.yaml --set data.persistentVolumeClaim.claimName=patients -f values.yaml'
  claim ward patients

  cp trial/north.csv north/data.csv
  tar -c -C "$work/package" demofl | vm tar -x -C /usr/lib/python3/dist-packages
  vm useradd -m coder
  send /home/coder north
  vm chown -R coder: /home/coder
  vm "cd /home/coder/north && runuser -u coder -- demofl kit install north.kit --allow-code"
  vm "sed -i -e 's/^data:.*/data: code:data.csv/' -e '\$a code-python: python3' /home/coder/north/node.yaml"
  vm 'cp /home/coder/north/*.service /etc/systemd/system && systemctl daemon-reload && systemctl restart demofl-north'
  await prints . kubectl -n ward get pod ward-0 -o 'jsonpath={.status.containerStatuses[0].state.running}'
}

in_ward() { kubectl -n ward exec ward-0 -- demofl "$@" --config /etc/demofl/config.yaml; }
in_north() { vm DOTNET_EnableWriteXorExecute=0 runuser -u coder -- demofl "$@" --config /home/coder/north/node.yaml; }
in_south() { demofl "$@" --config south/node.yaml; }

code_unenforced() {
  in_ward doctor >doctor.txt || true
  grep "a job's pod can reach" doctor.txt
}

# Stands in for a network plugin: every pod but the node's gets the egress rule of the chart's policy for a job's pods.
enforce_policy() {
  local node ports
  node=$(pod_field ward .status.podIP)
  ports=$(kubectl -n ward get networkpolicy ward-code -o json | jq -r '[.spec.egress[].ports[].port] | "\(min):\(max)"')
  vm bash -ex <<SH
iptables -N CODE
iptables -A CODE -s $node -j RETURN
iptables -A CODE -d $node -p tcp --dport $ports -j RETURN
iptables -A CODE -j DROP
iptables -I FORWARD -s $pod_range -j CODE
iptables -I INPUT -s $pod_range -j CODE
SH
}

approve_job() {
  "in_$1" approve 1 --show --wait="${patience}s"
  "in_$1" approve 1
}

code_pods() { kubectl -n ward get pods -l app.kubernetes.io/name=demofl-code -o name; }
has_no_code_pods() { [ -z "$(code_pods)" ]; }

code_job() {
  local analyst name pod
  cd code
  enforce_policy
  trap 'vm "iptables -F CODE"; kill $(jobs -p)' EXIT
  export PYTHONPATH=$work/package
  demofl kit install south/south.kit --folder south
  cp trial/south.csv south/data.csv
  sed -i -e 's/^data:.*/data: code:data.csv/' -e '$a code-python: /usr/bin/python3' south/node.yaml
  demofl node --config south/node.yaml &
  cp -r "$root/tools/release/deployment/functions" .
  /usr/bin/python3 "$root/tools/release/deployment/analyst.py" $host 7444 &
  analyst=$!
  await test -e submitted
  for name in south north ward; do approve_job $name; done

  # The function waits until its pod has the file, so the first pod is deleted before it can answer.
  await test -e answered
  pod=$(code_pods)
  await kubectl -n ward exec "$pod" -c code -- sh -c 'test -e /tmp/begun'
  kubectl -n ward delete "$pod"
  await prints . code_pods
  await kubectl -n ward exec "$(code_pods)" -c code -- sh -c ': >/tmp/resume'
  wait $analyst
  await has_no_code_pods
}
