# SPDX-License-Identifier: MPL-2.0
job "backup" {
  type = "batch"
  periodic {
    crons = ["0 3 1 1 *"]
  }
  group "backup" {
    task "main" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", "true"]
      }
      resources {
        cpu    = 20
        memory = 16
      }
    }
  }
}
