variable "weight" { default = 50 }
variable "quiet" { default = false }

# The node has 8000 MB.
job "placement" {
  group "shop" {
    update {
      min_healthy_time = "4m"
    }
    affinity {
      attribute = "${node.datacenter}"
      value     = "dc1"
      weight    = var.weight
    }
    spread {
      attribute = "${node.datacenter}"
      weight    = var.weight
    }
    network {
      port "http" { host_network = "${meta.side}" }
    }
    task "migrate" {
      driver = "raw_exec"
      lifecycle { hook = "prestart" }
      config { command = "/bin/true" }
      resources { memory = 5000 }
    }
    task "tidy" {
      driver = "raw_exec"
      lifecycle { hook = "poststop" }
      config { command = "/bin/true" }
      resources { memory = 5000 }
    }
    task "shop" {
      driver = "raw_exec"
      config {
        command = "/bin/sleep"
        args    = ["1000"]
      }
      logs { disabled = var.quiet }
      resources { memory = 5000 }
      template {
        data        = "SITE=shop.example"
        destination = "local/env"
        env         = true
      }
      service {
        name     = "shop"
        provider = "nomad"
        port     = "http"
        tags     = ["host=${SITE}"]
      }
    }
  }
}
