# SPDX-License-Identifier: MPL-2.0
# A container in a bridge group, for an engine with userns-remap.
job "remapped" {
  type = "batch"
  group "bridge" {
    restart { attempts = 0 }
    reschedule { attempts = 0 }
    network { mode = "bridge" }
    task "task" {
      driver = "docker"
      config {
        image = "tools:1"
        args = ["sh", "-c", <<-EOT
          echo users=$(xargs < /proc/self/uid_map)
          echo interfaces=$(ls /sys/class/net | grep -x eth0)
          httpd -p 80 && echo port_80=listens
          touch /alloc/data/file && echo shared_directory=writable
          EOT
        ]
      }
    }
  }
}
