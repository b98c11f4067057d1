# SPDX-License-Identifier: MPL-2.0
# A service and a template that use Consul with their workload identities.
job "logins" {
  group "web" {
    network {
      port "http" {}
    }
    service {
      name     = "shop"
      port     = "http"
      provider = "consul"
      identity { aud = ["consul.io"] }
    }
    task "main" {
      driver = "raw_exec"
      consul {}
      config {
        command = "/bin/sh"
        args    = ["-c", "cat local/seen; echo token=$CONSUL_HTTP_TOKEN; echo file=$(cat secrets/consul_token); exec sleep 600"]
      }
      template {
        destination = "local/seen"
        splay       = "0s"
        data        = "name={{ key \"shop/name\" }}\n"
      }
    }
  }
}
