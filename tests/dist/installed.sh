#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# installed.sh package|clone: for tests/fresh_machine.sh. Installs the package that descriptor 3 reads, or builds and
# installs the clone. Then it hides the clone, and runs the demo's Compose file on a new cluster.
set -eu
[ $$ = 1 ] || { echo "$0 changes the machine: run it with make install-test" >&2; exit 2; }
export DEBIAN_FRONTEND=noninteractive
apt-get update -qq
if [ "$1" = package ]; then
  cat <&3 >/tmp/nomad.deb
  # As docs/reference/containers-without-engine.md says for a host with both kinds of control groups.
  ! grep -qs . /sys/fs/cgroup/unified/cgroup.controllers || runtime=runc
  tests/without_services.sh apt-get install -qq --install-recommends /tmp/nomad.deb busybox-static ${runtime:+"$runtime"} >/dev/null
else
  make install
  tests/deps.sh runc golang-github-containers-common wireguard-go # as docs/start/installing.md says
fi
cp -r tests/demo /srv
cd /srv/demo
mount -t tmpfs tmpfs "$OLDPWD"

PATH=/usr/local/bin:$PATH unshare --net sh -eu <<'END'
prints() {
  text=$1
  shift
  for _ in $(seq 120); do
    ! "$@" 2>&1 | grep "$text" || return 0
    sleep 0.5
  done
  "$@"
  return 1
}
trap 'tail agent.log; nomad why' EXIT
busybox ip link set lo up
busybox ip address add 192.0.2.1/32 dev lo
nomad cluster init -foreground -name fresh -advertise 192.0.2.1 >agent.log 2>&1 &
prints 'new tickets' cat agent.log
prints ready nomad network status
./pack_busybox.sh shell.tar
nomad image push shell.tar
timeout 300 nomad compose up </dev/null
prints hello nomad compose logs --tail 1 visitor
nomad compose down
trap - EXIT
END
echo "the installed $1 runs the demo's Compose file"
