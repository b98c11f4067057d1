# A cluster of one machine, reached from this machine only. More machines: see the examples beside this file.
# All settings: /usr/share/doc/nomad/configuration.md. After a change: systemctl reload nomad, or restart.

data_dir  = "/var/lib/nomad"
bind_addr = "127.0.0.1"

server {
  enabled          = true
  bootstrap_expect = 1
}

client {
  enabled = true

  # Tasks of the driver exec are isolated. raw_exec runs commands as they are, with the rights of the agent: whoever may
  # submit jobs is then root on this machine.
  # options = { "driver.raw_exec.enable" = "1" }

  # Kept from tasks, for all else that runs here (MHz and MB).
  # reserved {
  #   cpu    = 500
  #   memory = 512
  # }
}
