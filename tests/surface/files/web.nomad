variable "colour" {
  default = "red"
}

job "web" {
  meta {
    colour = var.colour
  }
  group "site" {
    network {
      port "http" {}
    }
    service {
      name     = "site"
      port     = "http"
      provider = "nomad"
    }
    scaling {
      min = 1
      max = 3
    }
    update {
      canary           = 1
      min_healthy_time = "10ms"
    }
    task "server" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", "echo here; exec sleep 1000"]
      }
      action "greet" {
        command = "/bin/echo"
        args    = ["hello"]
      }
      resources {
        cpu    = 20
        memory = 16
      }
    }
  }
}
