# SPDX-License-Identifier: MPL-2.0
variable "source" {}

job "fetch" {
  type = "batch"

  task "fetch" {
    driver = "exec"
    artifact {
      source = var.source
      options {
        aws_access_key_id     = "backup"
        aws_access_key_secret = "se/cret+key"
      }
    }
    config {
      command = "/bin/sh"
      args    = ["-c", "head -c 15 /local/*.snap"]
    }
  }
}
