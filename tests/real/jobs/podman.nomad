job "podman" {
  type = "batch"

  group "bridge" {
    restart { attempts = 0 }
    reschedule {
      attempts  = 0
      unlimited = false
    }
    network { mode = "bridge" }
    task "task" {
      driver = "podman"
      user   = "1000"
      config {
        image   = "localhost/tools:1"
        command = "sh"
        args = ["-c", <<-END
          grep -qw $(hostname) /etc/hosts && echo own_name=found
          httpd -p 80 && echo port_80=listens
          sleep 1
        END
        ]
      }
    }
  }
}
