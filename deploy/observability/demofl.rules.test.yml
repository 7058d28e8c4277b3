# promtool test rules demofl.rules.test.yml: each alert with what it is there for, and with a federation that is well.
rule_files: [demofl.rules.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - series: 'up{instance="ill", job="demofl-server"}'
        values: 0x60
      - series: 'up{instance="well", job="demofl-server"}'
        values: 1x30 0x3 1x27
      - series: 'demofl_leaders_lost_total{instance="ill", demofl_cause="silent"}'
        values: 0+1x60
      - series: 'demofl_leaders_lost_total{instance="well", demofl_cause="silent"}'
        values: 0x30 1x30
      - series: 'demofl_rounds_total{instance="ill", demofl_outcome="aborted"}'
        values: 0+3x60
      - series: 'demofl_rounds_total{instance="ill", demofl_outcome="committed"}'
        values: 0+1x60
      - series: 'demofl_rounds_total{instance="well", demofl_outcome="aborted"}'
        values: 0+1x60
      - series: 'demofl_rounds_total{instance="well", demofl_outcome="committed"}'
        values: 0+3x60
      - series: 'demofl_round_intersection{instance="ill"}'
        values: 4x60
      - series: 'demofl_round_intersection{instance="well"}'
        values: 9x60
      - series: 'demofl_round_selected{instance="ill"}'
        values: 5x60
      - series: 'demofl_round_selected{instance="well"}'
        values: 10x60
      - series: 'demofl_round_minimum{instance="ill"}'
        values: 3x60
      - series: 'demofl_round_minimum{instance="well"}'
        values: 3x60
      - series: 'demofl_relay_mailbox_depth{instance="ill", demofl_mailbox="short"}'
        values: 0+100x60
      - series: 'demofl_relay_mailbox_depth{instance="well", demofl_mailbox="short"}'
        values: 7x60
      - series: 'demofl_tls_certificate_expiry_seconds{instance="ill"}'
        values: 86400x60
      - series: 'demofl_tls_certificate_expiry_seconds{instance="well"}'
        values: 8640000x60
      - series: 'demofl_servers{instance="ill", demofl_server_state="missing"}'
        values: 0x50 1x10
      - series: 'demofl_servers{instance="well", demofl_server_state="missing"}'
        values: 0x40 1x3 0x17
      - series: 'demofl_servers{instance="well", demofl_server_state="reached"}'
        values: 3x60
      - series: 'demofl_disk_available_bytes{instance="ill"}'
        values: 400000000x60
      - series: 'demofl_disk_size_bytes{instance="ill"}'
        values: 5000000000x60
      - series: 'demofl_disk_available_bytes{instance="well"}'
        values: 50000000000x60
      - series: 'demofl_disk_size_bytes{instance="well"}'
        values: 1000000000000x60
      - series: 'demofl_job_failure_age_seconds{instance="ill"}'
        values: _x30 0+60x30
      - series: 'demofl_job_failure_age_seconds{instance="follower"}'
        values: _x30 0+60x30
      - series: 'demofl_job_failure_age_seconds{instance="well"}'
        values: 600+60x60
      - series: 'demofl_jobs{instance="ill", demofl_job_state="stalled"}'
        values: 1x60
      - series: 'demofl_jobs{instance="follower", demofl_job_state="stalled"}'
        values: 1x60
      - series: 'demofl_jobs{instance="well", demofl_job_state="stalled"}'
        values: 0x55 1x5
      - series: 'demofl_server_coordinates{instance="follower"}'
        values: 0x60
      - series: 'demofl_server_votes{instance="ill"}'
        values: 0x60
      - series: 'demofl_server_votes{instance="well"}'
        values: 1x58 0x2
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - labels: '{alertname="DemoflCertificateExpires", instance="ill"}'
            value: 1
          - labels: '{alertname="DemoflDown", instance="ill"}'
            value: 1
          - labels: '{alertname="DemoflFewParties", instance="ill"}'
            value: 1
          - labels: '{alertname="DemoflLeadersLostTooOften", instance="ill"}'
            value: 1
          - labels: '{alertname="DemoflMailboxFills", instance="ill"}'
            value: 1
          - labels: '{alertname="DemoflRoundsFail", instance="ill"}'
            value: 1
          - labels: '{alertname="DemoflServersMissing", instance="ill"}'
            value: 1
          - labels: '{alertname="DemoflDiskLow", instance="ill"}'
            value: 1
          - labels: '{alertname="DemoflJobFailed", instance="ill"}'
            value: 1
          - labels: '{alertname="DemoflJobStalled", instance="ill"}'
            value: 1
          - labels: '{alertname="DemoflServerNotVoting", instance="ill"}'
            value: 1
  # Federations that are well, with k_min 3: nothing fires at any time, and nothing is about to.
  - interval: 1m
    input_series:
      - series: 'up{instance="three", job="demofl-server"}'
        values: 1x120
      - series: 'demofl_rounds_total{instance="three", demofl_outcome="committed"}'
        values: 0+2x120
      - series: 'demofl_rounds_total{instance="three", demofl_outcome="aborted"}'
        values: 0x60 1x60
      - series: 'demofl_round_selected{instance="three"}'
        values: 3x120
      - series: 'demofl_round_intersection{instance="three"}'
        values: 3x120
      - series: 'demofl_round_minimum{instance="three"}'
        values: 3x120
      - series: 'demofl_leaders_lost_total{instance="three", demofl_cause="disconnected"}'
        values: 0x60 1x60
      - series: 'demofl_relay_mailbox_depth{instance="three", demofl_mailbox="short"}'
        values: 3x120
      - series: 'demofl_tls_certificate_expiry_seconds{instance="three"}'
        values: 7776000-60x120
      - series: 'up{instance="ten", job="demofl-server"}'
        values: 1x120
      - series: 'demofl_rounds_total{instance="ten", demofl_outcome="committed"}'
        values: 0+2x120
      - series: 'demofl_rounds_total{instance="ten", demofl_outcome="aborted"}'
        values: 0x60 1x60
      - series: 'demofl_round_selected{instance="ten"}'
        values: 10x120
      - series: 'demofl_round_intersection{instance="ten"}'
        values: 10x30 9x5 10x85
      - series: 'demofl_round_minimum{instance="ten"}'
        values: 3x120
      - series: 'demofl_leaders_lost_total{instance="ten", demofl_cause="disconnected"}'
        values: 0x60 1x60
      - series: 'demofl_relay_mailbox_depth{instance="ten", demofl_mailbox="short"}'
        values: 10x120
      - series: 'demofl_tls_certificate_expiry_seconds{instance="ten"}'
        values: 7776000-60x120
    promql_expr_test:
      - expr: max_over_time(count(ALERTS)[2h:1m])
        eval_time: 2h
        exp_samples: []
  - interval: 1m
    input_series:
      - { series: 'kube_pod_status_phase{namespace="a", pod="north-0", phase="Pending"}', values: 1x20 }
      - { series: 'kube_pod_status_phase{namespace="a", pod="demofl-node-0", phase="Pending"}', values: 1x20 }
      - { series: 'kube_pod_status_phase{namespace="a", pod="demofl-node-1", phase="Pending"}', values: 1x3 0x17 }
      - { series: 'kube_pod_status_phase{namespace="a", pod="other-0", phase="Pending"}', values: 1x20 }
      - { series: 'kube_pod_spec_volumes_persistentvolumeclaims_info{namespace="a", pod="north-0", volume="demofl-state"}', values: 1x20 }
      - { series: 'kube_pod_info{namespace="a", pod="demofl-node-0"}', values: 1x20 }
      - { series: 'kube_pod_info{namespace="a", pod="demofl-node-1"}', values: 1x20 }
      - { series: 'kube_pod_info{namespace="a", pod="other-0"}', values: 1x20 }
    promql_expr_test:
      - expr: count by (pod) (ALERTS{alertname="DemoflPodPending", alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{pod="north-0"}', value: 1 }
          - { labels: '{pod="demofl-node-0"}', value: 1 }
  - interval: 1m
    input_series:
      - { series: 'kube_cronjob_status_last_schedule_time{namespace="a", cronjob="failed-backup"}', values: 100x90 }
      - { series: 'kube_cronjob_status_last_successful_time{namespace="a", cronjob="failed-backup"}', values: 50x90 }
      - { series: 'kube_pod_spec_volumes_persistentvolumeclaims_info{namespace="a", pod="failed-0", volume="demofl-state"}', values: 1x90 }
      - { series: 'kube_cronjob_status_last_schedule_time{namespace="a", cronjob="never-backup"}', values: 100x90 }
      - { series: 'kube_pod_spec_volumes_persistentvolumeclaims_info{namespace="a", pod="never-0", volume="demofl-state"}', values: 1x90 }
      - { series: 'kube_cronjob_status_last_schedule_time{namespace="a", cronjob="sound-backup"}', values: 100x90 }
      - { series: 'kube_cronjob_status_last_successful_time{namespace="a", cronjob="sound-backup"}', values: 50x5 110x85 }
      - { series: 'kube_pod_spec_volumes_persistentvolumeclaims_info{namespace="a", pod="sound-0", volume="demofl-state"}', values: 1x90 }
      - { series: 'kube_cronjob_status_last_schedule_time{namespace="a", cronjob="foreign-backup"}', values: 100x90 }
    promql_expr_test:
      - expr: count by (cronjob) (ALERTS{alertname="DemoflBackupFailed", alertstate="firing"})
        eval_time: 70m
        exp_samples:
          - { labels: '{cronjob="failed-backup"}', value: 1 }
          - { labels: '{cronjob="never-backup"}', value: 1 }
