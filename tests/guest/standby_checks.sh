#!/bin/bash
# SPDX-License-Identifier: MPL-2.0
# Runs in the machine after each of its starts: the packaged agent has a volume, and hands it over at a reboot. The unit "peer"
# stands for another machine, with the server and the standby. So it stops last, and has no part in the hand-over.
# shellcheck source=tests/guest/lib.sh
. ./lib.sh
export HOME=/root NOMAD_ADDR=http://127.0.0.1:5646
volume() { curl -s "$NOMAD_ADDR/v1/volumes?type=host" | jq -r ".[] | select(.Name == \"$1\") | $2"; }
node_id() { curl -s "$NOMAD_ADDR/v1/nodes" | jq -r ".[] | select(.Name == \"$1\" and .Status == \"ready\") | .ID"; }
acknowledged() { cat "/var/acknowledged-$1" 2>/dev/null; }
has_writes() { [ -n "$(acknowledged "$1")" ] && echo yes; }
ready_nodes() { nomad node status | grep -c ready; }

start_peer() {
  cat >/etc/peer.hcl <<END
name = "peer"
data_dir = "/var/lib/peer"
bind_addr = "127.0.0.1"
advertise { http = "127.0.0.1" }
ports {
  http = 5646
  rpc = 5647
  serf = 5648
}
server {
  enabled = true
  bootstrap_expect = 1
}
client { enabled = true }
plugin "raw_exec" {
  config { enabled = true }
}
END
  systemd-run -q -u peer -p Before=nomad.service -p After=local-fs.target -p Delegate=yes nomad agent -config /etc/peer.hcl
}

# The task takes longer to stop than its lease lasts, and writes to the end.
run_writer() {  # NAME FAILOVER SECONDS
  printf 'type = "host"\nname = "%s"\nplugin_id = "mkdir"\nnode_id = "%s"\nstandby {\nevery = "1h"\nmax_age = "2h"\nfailover = %s\n}\n' \
    "$1" "$(node_id guest)" "$2" >volume.hcl
  nomad volume create volume.hcl >/dev/null
  becomes "volume $1 has a standby" current volume "$1" .StandbyStatus.State
  cat >"/var/write-$1" <<END
root=/var/lib/nomad; [ "\$1" = guest ] || root=/var/lib/peer
add() { line="\$1 \$(cat /proc/uptime)"; echo "\$line" >>\$root/host_volumes/$(volume "$1" .ID)/lines; echo "\$line" >>/var/acknowledged-$1; }
trap 'sleep $3; add last; exit' INT TERM
while :; do add "\$1"; sleep 0.2; done
END
  nomad job run -detach - >/dev/null <<END
job "$1" {
  group "writer" {
    volume "data" {
      type = "host"
      source = "$1"
    }
    task "writer" {
      driver = "raw_exec"
      kill_timeout = "1m"
      config {
        command = "/bin/sh"
        args = ["/var/write-$1", "\${node.unique.name}"]
      }
    }
  }
}
END
  becomes "its task writes" yes has_writes "$1"
}

part=$(count_start)
echo "== start $part, after $(cut -d ' ' -f 1 /proc/uptime) s"
case $part in
  1)
    dpkg -i new.deb >/dev/null
    start_peer
    rm /etc/nomad.d/*
    printf 'data_dir = "/var/lib/nomad"\nbind_addr = "127.0.0.1"\nadvertise { http = "127.0.0.1" }
client {\nenabled = true\nservers = ["127.0.0.1:5647"]\nstandby_lease = "15s"\nmax_kill_timeout = "1m"\n}
plugin "raw_exec" {\nconfig { enabled = true }\n}\n' >/etc/nomad.d/client.hcl
    systemctl start nomad
    becomes "both nodes are ready" 2 ready_nodes
    run_writer moving true 0
    run_writer staying false 20
    systemctl restart nomad
    becomes "the standby is current after a restart of the agent" current volume moving .StandbyStatus.State
    ok "... which has stopped no task" 0 "$(cat /var/acknowledged-* | grep -c last)"
    is_offered() { [ -e "/run/nomad-tasks/standbys.$(node_id guest)" ] && echo yes; }
    becomes "the agent offers a hand-over" yes is_offered
    systemctl reboot
    ;;
  2)
    start_peer
    becomes "the peer is back" 1 sh -c 'nomad node status | grep -c "peer.*ready"'
    ok "the volume with failover has moved" "$(node_id peer)" "$(volume moving .NodeID)"
    ok "... and its task ran there before the machine was off" yes "$(acknowledged moving | grep -m 1 -q peer && echo yes)"
    ok "... with every write" "" "$(acknowledged moving | grep -vxFf "/var/lib/peer/host_volumes/$(volume moving .ID)/lines")"
    ok "the other task has had its time to stop" 1 "$(acknowledged staying | grep -c last)"
    ok "... and its standby has the last write" 1 "$(cat /var/lib/peer/host_volumes/.pool/received/*/*/*/lines | grep -cxF "$(acknowledged staying | grep last)")"
    echo "all checks were made"
    systemctl poweroff
    ;;
esac
