# What a federation's operators want to be woken for, and what their dashboards ask for often. Load it by rule_files in prometheus.yml.
groups:
  - name: demofl
    rules:
      - record: demofl:rounds_aborted:ratio30m
        expr: |
          sum by (instance) (increase(demofl_rounds_total{demofl_outcome="aborted"}[30m]))
            / (sum by (instance) (increase(demofl_rounds_total[30m])) > 0)
      - record: demofl:round_duration_seconds:p95_30m
        expr: histogram_quantile(0.95, sum by (instance, le) (rate(demofl_round_duration_seconds_bucket{demofl_outcome="committed"}[30m])))

      - alert: DemoflDown
        expr: up{job=~"demofl-.+"} == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.job }} has not answered for 5 minutes"
          action: "Read the last log lines of its service or pod for the cause and the fix. If its job is over, take it out of Prometheus' targets."

      - alert: DemoflPodPending
        # A pod without an address is no target, so DemoflDown misses it. These series come from kube-state-metrics.
        expr: |
          max by (namespace, pod) (kube_pod_status_phase{phase="Pending"}) == 1
            and on (namespace, pod) (kube_pod_info{pod=~"demofl-.+"} or kube_pod_spec_volumes_persistentvolumeclaims_info{volume="demofl-state"})
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "The pod {{ $labels.pod }} in {{ $labels.namespace }} has not started for 10 minutes"
          action: "Run kubectl describe pod. Its events name the missing volume, Secret, image or machine."

      - alert: DemoflBackupFailed
        # The chart's CronJob has not succeeded since it was last scheduled, or never. These series come from kube-state-metrics.
        expr: |
          max by (namespace, cronjob) (
            kube_cronjob_status_last_schedule_time
              unless kube_cronjob_status_last_successful_time >= kube_cronjob_status_last_schedule_time
          ) and on (namespace, cronjob)
            label_replace(kube_pod_spec_volumes_persistentvolumeclaims_info{volume="demofl-state"}, "cronjob", "$1-backup", "pod", "(.+)-0")
        for: 1h
        labels:
          severity: critical
        annotations:
          summary: "The backup {{ $labels.cronjob }} in {{ $labels.namespace }} has failed, or has not finished within an hour"
          action: "Read the log of its newest Job, or the events of its pod. Fix the cause, and make a backup with kubectl create job."

      - alert: DemoflLeadersLostTooOften
        expr: sum by (instance) (increase(demofl_leaders_lost_total[1h])) > 3
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} lost {{ $value | humanize }} leaders in an hour"
          action: "Look at demofl_leaders_lost_total by demofl_cause. Give silent leaders a machine of their own, or raise heartbeat in the job; find out why disconnected ones restart or lose their network."

      - alert: DemoflRoundsFail
        expr: demofl:rounds_aborted:ratio30m > 0.5
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value | humanizePercentage }} of the rounds of {{ $labels.instance }} were aborted in the last 30 minutes"
          action: "Read the server's output or page: it says why each was aborted. When uploads came too late, raise upload-deadline in the job; when nodes were gone, find out why."

      - alert: DemoflFewParties
        # A small federation of which all are in every sum is well.
        expr: demofl_round_intersection - demofl_round_minimum <= 1 and demofl_round_intersection < demofl_round_selected
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Parties are missing in the rounds of {{ $labels.instance }}, which are {{ $value }} away from k_min"
          action: "Look at the web console to see which parties drop out, and contact their owners; or raise fraction in the job. With fewer than k_min, rounds are aborted."

      - alert: DemoflMailboxFills
        expr: demofl_relay_mailbox_depth{demofl_mailbox="short"} > 1000
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} messages are queued for one node at {{ $labels.instance }}"
          action: "Look at the web console for a node that is late: its network or machine is too slow. Have its owner fix that, or remove it there. At 16384 messages its senders are refused."

      - alert: DemoflCertificateExpires
        expr: demofl_tls_certificate_expiry_seconds < 14 * 86400
        labels:
          severity: warning
        annotations:
          summary: "The TLS certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          action: "Have a new one issued (demofl keys server) and replace the old files: the running server reloads them. Nodes refuse an expired one."

      - alert: DemoflServersMissing
        expr: demofl_servers{demofl_server_state="missing"} > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has not reached {{ $value }} of the run's servers for 5 minutes"
          action: "Ask any server by demofl status: it says which is missing and what to do. Without a majority the run stalls."

      - alert: DemoflDiskLow
        expr: demofl_disk_available_bytes < 0.1 * demofl_disk_size_bytes and demofl_disk_available_bytes < 10 * 1024 ^ 3
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B of disk space left"
          action: "Delete old jobs (demofl job delete) or enlarge the volume. A server that cannot write its journal stops."

      - alert: DemoflJobFailed
        # Every server of a cluster knows the jobs; only the coordinator alerts.
        expr: demofl_job_failure_age_seconds < 3600 unless on (instance) demofl_server_coordinates == 0
        labels:
          severity: warning
        annotations:
          summary: "A job of {{ $labels.instance }} failed {{ $value | humanizeDuration }} ago"
          action: "Read the reason in demofl job list or the console, fix it, and run demofl job resume."

      - alert: DemoflJobStalled
        expr: demofl_jobs{demofl_job_state="stalled"} > 0 unless on (instance) demofl_server_coordinates == 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} jobs of {{ $labels.instance }} have been stalled for 15 minutes"
          action: "demofl status says which nodes are missing, faulty, refused or await approval, or that the server's disk is full. Contact their owners, free space, or stop the job."

      - alert: DemoflServerNotVoting
        expr: demofl_server_votes == 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has not counted towards a majority for 10 minutes"
          action: "Its folder was empty or restored. demofl status says what it waits for. Until then, stop no other server."
