job "routed" {
  group "shop" {
    network {
      port "http" {}
    }
    task "shop" {
      driver = "raw_exec"
      config {
        command = "/bin/busybox"
        args    = ["httpd", "-f", "-p", "${NOMAD_PORT_http}", "-h", "local"]
      }
      template {
        data        = "shop"
        destination = "local/page"
      }
      template {
        data        = "SITE=shop.example"
        destination = "local/env"
        env         = true
      }
      service {
        name     = "shop"
        provider = "nomad"
        port     = "http"
        tags     = ["traefik.http.routers.shop.rule=Host(`${SITE}`)"]
      }
    }
  }
}
