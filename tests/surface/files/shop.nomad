variable "cpu" {
  default = 100
}
variable "edition" {
  default = "first"
}

job "shop" {
  priority = 20
  meta {
    edition = var.edition
  }
  update {
    canary           = 1
    min_healthy_time = "10ms"
  }
  dynamic "group" {
    for_each = ["back", "front"]
    labels   = [group.value]
    content {
      scaling {
        min = 1
        max = 2
        policy {
          cooldown = "1m"
        }
      }
      task "serve" {
        driver = "raw_exec"
        config {
          command = "/bin/sleep"
          args    = ["1000"]
        }
        resources {
          cpu    = var.cpu
          memory = 16
        }
      }
    }
  }
}
