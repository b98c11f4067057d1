# SPDX-License-Identifier: MPL-2.0
variable "postgres" {}

job "db" {
  group "db" {
    volume "data" {
      type   = "host"
      source = "rows"
    }
    task "postgres" {
      driver      = "exec"
      kill_signal = "SIGINT"
      volume_mount {
        volume      = "data"
        destination = "/data"
      }
      config {
        command = "/bin/sh"
        args = ["-ec", <<-SH
          [ -e /data/db ] || ${var.postgres}/initdb -U admin -A trust --no-sync --no-locale /data/db
          echo 'host all all all trust' >/data/db/pg_hba.conf
          exec ${var.postgres}/postgres -D /data/db -h 0.0.0.0 -k /tmp
          SH
        ]
      }
    }
  }
}
