# SPDX-License-Identifier: MPL-2.0
job "web" {
  namespace = "shop"

  group "web" {
    shutdown_delay = "1s"
    update {
      min_healthy_time = "1s"
    }
    network {
      port "http" {}
    }
    service {
      name     = "web"
      port     = "http"
      provider = "nomad"
    }
    task "web" {
      driver = "exec"
      template {
        destination = "local/index.html"
        data        = "{{ with nomadVar \"nomad/jobs/web\" }}{{ .word }}{{ end }}"
      }
      config {
        command = "/bin/busybox"
        args    = ["httpd", "-f", "-p", "${NOMAD_PORT_http}", "-h", "/local"]
      }
    }
  }
}
