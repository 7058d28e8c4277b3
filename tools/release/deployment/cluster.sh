# A cluster of three servers, each a release of the chart.
check_cluster() {
  need_kubernetes
  step cluster_install "cluster: three servers of the chart elect a coordinator" start_kubernetes
  step cluster_upgrade "cluster: a rolling upgrade keeps the queue" cluster_install
  step cluster_clear "cluster: save the logs" start_kubernetes
}

cluster_clear() { clear_pods; }

cluster_install() {
  local name
  found cluster s1=s1.s1.svc.cluster.local:443 s2=s2.s2.svc.cluster.local:443 s3=s3.s3.svc.cluster.local:443
  for name in s1 s2 s3; do install_server $name; done
  for name in s1 s2 s3; do rolled_out $name; done
  await submit kept
}

cluster_upgrade() {
  local name
  for name in s1 s2 s3; do
    upgrade $name --set image=demofl:next
    prints '^demofl:next$' pod_field $name '.spec.containers[0].image'
    await job_is kept .
  done
}
