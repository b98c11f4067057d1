job "processes" {
  type = "batch"

  group "names" {
    restart { attempts = 0 }
    reschedule {
      attempts  = 0
      unlimited = false
    }
    network {
      port "web-ui" {}
    }
    task "env" {
      driver = "raw_exec"
      user   = "daemon"
      identity { env = true }
      env {
        ADDRESS = "${NOMAD_ADDR_web-ui} ${NOMAD_HOST_PORT_web-ui} ${NOMAD_HOST_IP_web-ui}"
        SOCKET  = "${NOMAD_UNIX_ADDR}"
        TOKEN   = "${NOMAD_TOKEN}"
      }
      config {
        command = "/usr/bin/env"
        args    = ["-u", "TOKEN", "sh", "-c", "env | grep -E '^(ADDRESS|SOCKET|HOME|USER|LOGNAME)='"]
      }
    }
    task "token" {
      driver = "raw_exec"
      identity {
        env  = true
        file = true
      }
      env { COPY = "${NOMAD_TOKEN}" }
      config {
        command = "/bin/sh"
        args    = ["-c", "[ $COPY = $NOMAD_TOKEN ] && echo copy=same; stat -c file=%a:%u secrets/nomad_token"]
      }
      resources {
        memory     = 64
        memory_max = -1
      }
    }
  }

  group "isolated" {
    restart { attempts = 0 }
    reschedule {
      attempts  = 0
      unlimited = false
    }
    volume "certs" {
      type   = "host"
      source = "certs"
    }
    task "files" {
      driver = "exec"
      volume_mount {
        volume      = "certs"
        destination = "/etc/shop/certs"
      }
      template {
        data        = "template"
        destination = "etc/ssl/shop.cnf"
      }
      config {
        command = "/bin/sh"
        args = ["-c", <<-END
          echo etc=$(cat /etc/shop/certs/key /etc/ssl/shop.cnf /etc/ssl/openssl.cnf) > /dev/stdout
          echo home=$HOME:$USER
          echo capabilities=$(grep CapEff /proc/self/status)
          httpd -p 80 && echo port_80=listens
        END
        ]
      }
    }
    task "own_home" {
      driver = "exec"
      env { HOME = "/local" }
      config {
        command = "/bin/sh"
        args    = ["-c", "echo HOME=$HOME"]
      }
    }
  }

  group "artifacts" {
    restart { attempts = 0 }
    reschedule {
      attempts  = 0
      unlimited = false
    }
    task "fetch" {
      driver = "raw_exec"
      artifact {
        source      = "http://127.0.0.1:8000/site.zip//site-*/www"
        destination = "local/www"
      }
      artifact { source = "http://127.0.0.1:8000/c++ notes.txt" }
      config {
        command = "/bin/sh"
        args    = ["-c", "echo page=$(cat local/www/café.html); echo notes=$(cat local/c++*); stat -c owner=%u local/c++*"]
      }
    }
  }
}
