# SPDX-License-Identifier: MPL-2.0
# Serves its variable's word, on the two machines that are only clients.
job "page" {
  type = "system"

  constraint {
    attribute = "${node.unique.name}"
    operator  = "regexp"
    value     = "^f"
  }

  group "page" {
    network {
      port "http" {}
    }
    service {
      name     = "page"
      port     = "http"
      provider = "nomad"
    }
    task "page" {
      driver = "exec"
      template {
        destination = "local/index.html"
        data        = "{{ with nomadVar \"nomad/jobs/page\" }}{{ .word }}{{ end }}"
      }
      config {
        command = "/bin/busybox"
        args    = ["httpd", "-f", "-p", "${NOMAD_PORT_http}", "-h", "/local"]
      }
    }
  }
}
