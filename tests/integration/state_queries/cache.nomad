# SPDX-License-Identifier: MPL-2.0
job "cache" {
  group "cache" {
    task "main" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", "exec sleep 600"]
      }
      resources {
        cpu    = 20
        memory = 8000000
      }
    }
  }
}
