# A container on a machine without an engine. checks.sh packs its image.
job "boxed" {
  group "g" {
    network {
      port "http" {
        static = 8080
        to     = 80
      }
    }
    task "t" {
      driver = "docker"
      artifact {
        source = "file:///srv/shell.tar"
        options { archive = false }
      }
      config {
        image   = "shell:1"
        load    = "shell.tar"
        command = "sh"
        args    = ["-c", "trap exit TERM; echo boxed >/local/index.html; httpd -f -h /local & wait"]
        ports   = ["http"]
        cap_add = ["sys_admin", "sys_time"]
      }
      resources { memory = 32 }
    }
  }
}
