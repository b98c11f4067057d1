# SPDX-License-Identifier: MPL-2.0
# For `promtool test rules`: nothing fires in a healthy cluster or at a change of leader, and each rule fires.
rule_files: [../../../../docs/monitoring/alerts.yml]
evaluation_interval: 30s
tests:
  - interval: 1m
    input_series:
      - {series: 'nomad_nomad_autopilot_healthy{host="s1"}', values: '1x5 stale'}
      - {series: 'nomad_nomad_autopilot_healthy{host="s2"}', values: '_x6 1x4 0x20'}
      - {series: 'nomad_nomad_job_health_needs_attention{namespace="default",exported_job="web",health="healthy"}', values: '0x10 stale'}
      - {series: 'nomad_nomad_job_health_needs_attention{namespace="default",exported_job="web",health="down"}', values: '_x11 1x20'}
      - {series: 'nomad_nomad_nodes{node_status="down"}', values: '0x10 2x20'}
      - {series: 'nomad_client_host_disk_used_percent{host="c1",disk="/dev/sda1"}', values: '50x10 95x20'}
      - {series: 'nomad_nomad_backup_failing', values: '0x10 1x20'}
      - {series: 'nomad_agent_tls_cert_expiration_seconds{host="c1"}', values: '900000x10 1000x20'}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS[10m])', eval_time: 10m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="NomadJobNeedsAttention"}', value: 1}
          - {labels: '{alertname="NomadServersUnhealthy"}', value: 1}
          - {labels: '{alertname="NomadNodesDown"}', value: 1}
          - {labels: '{alertname="NomadNodeDiskFull"}', value: 1}
          - {labels: '{alertname="NomadBackupsFail"}', value: 1}
          - {labels: '{alertname="NomadCertificateExpires"}', value: 1}
    alert_rule_test:
      - alertname: NomadJobNeedsAttention
        eval_time: 13m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: default, exported_job: web}
            exp_annotations: {summary: "Job web needs attention: nomad why -namespace=default web"}
      - alertname: NomadNoLeader
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: "No server reports as the leader: nomad server members"}
