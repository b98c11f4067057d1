job "mesh" {
  group "ingress" {
    network {
      mode = "bridge"
      port "in" {}
    }
    service {
      name = "ingress"
      port = "in"
      connect {
        gateway {
          proxy { connect_timeout = "2s" }
          ingress {
            tls { enabled = true }
            listener {
              port     = 8080
              protocol = "http"
              service {
                name  = "shop"
                hosts = ["shop.example"]
                request_headers { remove = ["Cookie"] }
              }
            }
          }
        }
        sidecar_task {
          driver         = "raw_exec"
          shutdown_delay = "0s"
          config {
            command = "/bin/sleep"
            args    = ["1000"]
          }
        }
      }
    }
  }

  group "terminating" {
    network {
      mode = "bridge"
    }
    service {
      name = "terminating"
      connect {
        gateway {
          terminating {
            service {
              name    = "legacy"
              ca_file = "/etc/ca.pem"
              sni     = "legacy.example"
            }
          }
        }
        sidecar_task {
          driver         = "raw_exec"
          shutdown_delay = "0s"
          config {
            command = "/bin/sleep"
            args    = ["1000"]
          }
        }
      }
    }
  }

  group "between" {
    network {
      mode = "host"
      port "in" {}
    }
    service {
      name = "between"
      port = "in"
      connect {
        gateway {
          proxy {}
          mesh {}
        }
        sidecar_task {
          driver         = "raw_exec"
          shutdown_delay = "0s"
          config {
            command = "/bin/sleep"
            args    = ["1000"]
          }
        }
      }
    }
  }

  group "shop" {
    network {
      mode = "bridge"
      port "admin" {
        static = 9100
        to     = 9101
      }
    }
    service {
      name = "shop"
      port = "8080"
      connect {
        sidecar_service {
          proxy {
            transparent_proxy {
              exclude_inbound_ports  = ["7000"]
              exclude_outbound_ports = [443]
              exclude_outbound_cidrs = ["10.0.0.0/8"]
              exclude_uids           = ["33"]
            }
          }
        }
        sidecar_task {
          driver         = "raw_exec"
          shutdown_delay = "0s"
          config {
            command = "/bin/sleep"
            args    = ["1000"]
          }
        }
      }
    }
    task "shop" {
      driver = "raw_exec"
      config {
        command = "/bin/sleep"
        args    = ["1000"]
      }
    }
  }
}
