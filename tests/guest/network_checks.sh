#!/bin/bash
# SPDX-License-Identifier: MPL-2.0
# Runs in the machine of network.sh. "ok NAME" or "FAILED NAME: ..." for each check.
ok() { if [ "$2" = "$3" ]; then echo "ok $1"; else echo "FAILED $1: expected '$2', got '$3'"; fi; }
devices() { ip -br link | grep -c '^nomad-wg'; }
wireguard() {
  for _ in $(seq 120); do ip route | grep -q nomad-wg || sleep 0.5; done
  nomad network status -t '{{range .Nodes}}{{.State}} {{.WireGuard}}{{end}}'
}

export HOME=/root
systemctl stop postgresql redis-server
dpkg -i new.deb >/dev/null

mkdir -p /etc/modprobe.d
echo 'install wireguard /bin/false' >/etc/modprobe.d/none.conf
nomad cluster init >/dev/null
ok "without the module a new cluster uses wireguard-go" "ready wireguard-go" "$(wireguard)"
before=$(pgrep -x wireguard-go)
systemctl stop nomad
ok "... which outlives the service" "1 $before" "$(devices) $(pgrep -x wireguard-go)"
systemctl start nomad
systemctl restart nomad
ok "... and is taken over" "1 $before" "$(devices) $(pgrep -x wireguard-go)"
nomad cluster leave -force >/dev/null
ok "... until the machine leaves" 0 "$(devices)"

rm /etc/modprobe.d/none.conf
nomad cluster init >/dev/null
ok "with the module it uses the kernel's" "ready kernel" "$(wireguard)"
cp /usr/bin/nomad /usr/local/bin/
dpkg -P nomad-cpp >/dev/null
ok "... whose device goes with the package" 0 "$(devices)"

# The scenarios mount a /run of their own.
mkdir /opt/test
mv tests docs traefik /opt/test/
read -ra names <scenarios
for name in "${names[@]}"; do
  (cd /opt/test && PATIENCE=2 CERTIFICATE_SECONDS=900 NOMAD_BIN=/usr/local/bin/nomad OFFICIAL_TRAEFIK=/opt/test/traefik tests/scenarios/run.py "$name") 2>&1 | tee result
  ok "the scenario $name holds with the kernel's WireGuard" "1 passed, 0 failed" "$(tail -n 1 result)"
done
echo "all checks were made"
systemctl poweroff
