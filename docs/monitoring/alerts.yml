# SPDX-License-Identifier: MPL-2.0
# Alert rules for Prometheus. It renames the label `job` of these series to `exported_job`.
groups:
  - name: nomad
    rules:
      - alert: NomadJobNeedsAttention
        expr: max by (namespace, exported_job) (nomad_nomad_job_health_needs_attention) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Job {{ $labels.exported_job }} needs attention: nomad why -namespace={{ $labels.namespace }} {{ $labels.exported_job }}"
      - alert: NomadNoLeader
        expr: absent(nomad_nomad_autopilot_healthy)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No server reports as the leader: nomad server members"
      - alert: NomadServersUnhealthy
        expr: max(nomad_nomad_autopilot_healthy) == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A server is not in contact with the leader: nomad operator autopilot health"
      - alert: NomadNodesDown
        expr: max(nomad_nomad_nodes{node_status="down"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Nodes that are down: {{ $value }}"
      - alert: NomadNodeDiskFull
        expr: max by (host, disk) (nomad_client_host_disk_used_percent) > 90
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.disk }} of {{ $labels.host }} is {{ $value }} % full"
      - alert: NomadBackupsFail
        expr: max(nomad_nomad_backup_failing) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Backups fail: nomad doctor"
      - alert: NomadCertificateExpires
        expr: min by (host) (nomad_agent_tls_cert_expiration_seconds) < 3 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.host }} ends within three days"
