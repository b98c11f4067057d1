# A service in a container: a web server on port 8080 of the node. Needs Docker, or root and crun.
job "container" {
  group "site" {
    network {
      port "http" {
        static = 8080
        to     = 80
      }
    }

    task "httpd" {
      driver = "docker"

      config {
        image   = "busybox:1.36"
        command = "sh"
        args    = ["-c", "trap exit TERM; echo hello from $NOMAD_ALLOC_NAME >/local/index.html; httpd -f -h /local & wait"]
        ports   = ["http"]
      }

      resources {
        cpu    = 50
        memory = 32
      }
    }
  }
}
