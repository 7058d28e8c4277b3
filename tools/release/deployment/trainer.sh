# A site with a trainer container, whose server and fellow sites are outside its Kubernetes cluster.
check_trainer() {
  need_kubernetes
  step trainer_job "trainer: a pod with a Python trainer finishes a job with a server outside its cluster" start_kubernetes
  step trainer_clear "trainer: save the logs" start_kubernetes
}

trainer_clear() { clear_pods; }

build_trainer() {
  mkdir -p "$work/trainer"
  cp -r "$root/src/python/demofl" "$work/trainer/"
  cat >"$work/trainer/my_model.py" <<'PYTHON'
import demofl

class trainer:
    def describe(self, job):
        return None

    def train(self, parameters, plan):
        print("trained", flush=True)
        decayed = {name: tensor * (1 - plan.learning_rate) for name, tensor in parameters.items()}
        return demofl.Update(decayed, 50, 1.0, 0, 50)
PYTHON
  /usr/bin/python3 -m compileall -q "$work/trainer"
  stand_in trainer /usr/bin/python3 /usr/lib/python3.11 /usr/lib/python3/dist-packages/{numpy,grpc,google,certifi,six.py}
  builder push localhost/trainer "docker-archive:$work/trainer.tar:registry.example/my-trainer:1"
  vm ctr -n k8s.io images import - <"$work/trainer.tar"
}

trainer_job() {
  local sites=(clinic east south) data=generated:train=50,test=10
  build_trainer
  found outside s1=$host:7443
  demofl kit install s1/s1.kit --folder s1
  demofl server --config s1/server.yaml &
  start_site east --data $data
  start_site south --data $data
  demofl kit install clinic/clinic.kit --folder clinic
  sed -i 's/^data:.*/trainer: unix:trainer.sock/' clinic/node.yaml
  manual my-trainer >clinic/values.yaml
  install_kit clinic '--set-file config=node.yaml,policy=policy.yaml -f values.yaml'
  rolled_out clinic
  sed -Ei '/^(schema|epochs|batch):/d' job.yaml
  run_job short --set rounds=2 --set data=$data
  prints trained kubectl -n clinic logs clinic-0 -c trainer
}
