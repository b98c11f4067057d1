job "containers" {
  type = "batch"

  group "bridge" {
    restart { attempts = 0 }
    reschedule {
      attempts  = 0
      unlimited = false
    }
    network {
      mode = "bridge"
      port "web-ui" { to = 80 }
    }
    task "user" {
      driver = "docker"
      user   = "1000"
      config {
        image   = "tools:1"
        command = "sh"
        args = ["-c", <<-END
          grep -qw $(hostname) /etc/hosts && echo own_name=found
          httpd -p 80 && echo port_80=listens
          echo resolver=$(grep nameserver /etc/resolv.conf)
          echo ping=$(cat /proc/sys/net/ipv4/ping_group_range)
          echo ipv6=$(ip -6 address show eth0 | grep -c fd00)
          nc -w 3 $NOMAD_IP_web_ui $NOMAD_HOST_PORT_web_ui </dev/null && echo hairpin=works
          sleep 1
        END
        ]
      }
    }
  }

  group "files" {
    restart { attempts = 0 }
    reschedule {
      attempts  = 0
      unlimited = false
    }
    task "image_user" {
      driver = "docker"
      identity { file = true }
      template {
        data        = "listen 80"
        destination = "alloc/data/site.conf"
      }
      config {
        image   = "own-user:1"
        volumes = ["alloc/data:/etc/sites"]
        command = "sh"
        args = ["-c", <<-END
          echo site=$(cat /etc/sites/site.conf)
          cat /secrets/nomad_token > /dev/null && echo token=readable
          touch /alloc/logs/own.log && echo logs=writable
          sleep 1
        END
        ]
      }
    }
    task "logging" {
      driver = "docker"
      config {
        image   = "tools:1"
        command = "sh"
        args    = ["-c", "echo output=kept; sleep 1"]
        logging {
          type = "json-file"
          config { max-size = "1m" }
        }
      }
    }
    task "terminal" {
      driver = "docker"
      config {
        image   = "tools:1"
        tty     = true
        command = "sh"
        args    = ["-c", "sleep 1; printf last_line=kept"]
      }
    }
  }
}
