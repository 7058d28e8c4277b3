#!/usr/bin/env bash
# Trains with PyTorch and loader workers in a stand-in for the chart's trainer container, whose node starts first and waits for it.
# The stand-in is a mount namespace with the rendered chart's user, variables, volumes and read-only root.
# Needs root, helm, ip and `scripts/test-deps --frameworks`. DEMOFL names another demofl.dll, and CHART another chart.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
if [ -z "${DEMOFL:-}" ]; then "$root/scripts/demofl" --version >/dev/null; fi
export DEMOFL=${DEMOFL:-$root/src/Apps/DemoFl.Cli/bin/Release/net11.0/demofl.dll} PATH=$PATH:$root/artifacts/kubernetes/bin:/usr/sbin
[ $$ = 1 ] || exec unshare --net --pid --mount-proc --kill-child "$0"
python=$(realpath "${DEMOFL_PYTHON:-$root/artifacts/frameworks/bin/python}")
ip link set lo up
mount -t tmpfs scratch /run
mkdir -m 777 /run/app /run/trainer /run/site
cp -r "$root/src/python/demofl" /run/app
cd /run/site

cat >/run/app/my_model.py <<'PYTHON'
import pathlib, torch
from demofl.pytorch import PyTorchTrainer

pathlib.Path(torch.hub.get_dir()).mkdir(parents=True, exist_ok=True)  # as for pretrained weights
images = torch.utils.data.TensorDataset(torch.randn(256, 3, 224, 224), torch.arange(256) % 2)
model = torch.nn.Sequential(torch.nn.AdaptiveAvgPool2d(1), torch.nn.Flatten(), torch.nn.Linear(3, 2))
trainer = PyTorchTrainer(model, torch.utils.data.DataLoader(images, 128, num_workers=2), torch.nn.functional.cross_entropy)
PYTHON

printf 'name: north\ntrainer: unix:trainer.sock\n' >node.yaml
printf '#: demofl-roster 1\n#: address hub https://hub.example:7070\n' >roster.txt
KUBECONFIG=none helm template north "${CHART:-$root/deploy/kubernetes}" -s templates/statefulset.yaml \
  --set-file config=node.yaml,roster=roster.txt --set 'ca=BEGIN CERTIFICATE,trainer.image=mine' >pod.yaml
"$python" - >container.sh <<'PYTHON'
import yaml

pod = yaml.safe_load(open("pod.yaml"))["spec"]["template"]["spec"]
trainer, user = pod["initContainers"][-1], pod["securityContext"]
assert trainer["securityContext"]["readOnlyRootFilesystem"]
print("mount -t tmpfs -o size=64m shm /dev/shm")
for path in {mount["mountPath"] for mount in trainer["volumeMounts"]} - {"/run/trainer"}:
    print("mount -t tmpfs volume", path)
print("mount -o remount,bind,ro /")
variables = [f"{variable['name']}={variable['value']}" for variable in trainer.get("env", [])]
as_user = f"setpriv --reuid {user['runAsUser']} --regid {user['runAsGroup']} --clear-groups --no-new-privs"
print("exec", as_user, "env -i HOME=/", *variables, '"$@"')
PYTHON

server=http://127.0.0.1:7070
dotnet "$DEMOFL" node --server $server --name north --stay --train-unasked --trainer unix:/run/trainer/trainer.sock >north.log 2>&1 &
until grep -q 'Waiting for the trainer' north.log; do kill -0 $! || { cat north.log; exit 1; }; sleep 0.2; done
(cd /run/app && exec unshare --mount sh -e /run/site/container.sh \
  "$python" -B -m demofl my_model.py:trainer --listen unix:/run/trainer/trainer.sock --trust-users) &
until [ -S /run/trainer/trainer.sock ]; do kill -0 $!; sleep 0.2; done
PYTHONPATH=/run/app "$python" -c 'from demofl.safetensors import save; save("start", {"2.weight": [[0] * 3] * 2, "2.bias": [0, 1]})'
for site in east south; do
  dotnet "$DEMOFL" node --server $server --name $site --trainer unix:/run/trainer/trainer.sock >$site.log 2>&1 &
done
timeout 120 dotnet "$DEMOFL" server --port 7070 --set model=external --set start=start --set evaluate=false --set parties=3 --set rounds=2
echo "1 passed, 0 failed"
