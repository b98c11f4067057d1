#!/bin/bash
# SPDX-License-Identifier: MPL-2.0
# Runs in the machine after each of its starts: `cluster upgrade` and `cluster reboot` with the package and systemd.
# shellcheck source=tests/guest/lib.sh
. ./lib.sh
export HOME=/root
task() { pgrep -xf '/bin/sleep 4711'; }
tasks() { task | wc -l; }
is_next() { "$1" version | grep -c 99.0.0; }
agent() { echo "/proc/$(systemctl show -P MainPID nomad)/exe"; }
upgrade() { nomad cluster upgrade -yes -force "$@" next.deb 2>&1 | tee /var/said; }

part=$(count_start)
echo "== start $part, after $(cut -d ' ' -f 1 /proc/uptime) s"
case $part in
  1)
    dpkg -i new.deb >/dev/null
    nomad cluster init -allow-maintenance >/dev/null
    printf 'job "s" {\ngroup "g" {\ntask "t" {\ndriver = "exec"\nconfig {\ncommand = "/bin/sleep"\nargs = ["4711"]\n}\n}\n}\n}\n' |
      nomad job run -detach - >/dev/null
    becomes "a task runs" 1 tasks
    before=$(task)
    for fault in fails hangs; do
      touch /etc/next-release-$fault
      upgrade -timeout 20s
      ok "an agent that $fault stops the upgrade" 1 "$(grep -c 'its new agent has ended' /var/said)"
      ok "... and the old one runs again" "active 0 0" "$(systemctl is-active nomad) $(is_next "$(agent)") $(is_next nomad)"
      rm /etc/next-release-$fault
    done
    upgrade
    ok "a good one is installed" "1 1" "$(is_next "$(agent)") $(is_next nomad)"
    ok "... as a package" "99.0.0 " "$(dpkg-query -Wf '${Version}' nomad-cpp) $(dpkg --verify nomad-cpp | grep /usr/bin)"
    ok "... without a limit of its trial" 0 "$(systemctl show -P WatchdogUSec nomad)"
    ok "... and the task has run throughout" "$before" "$(task)"
    ok "no reboot is required" 1 "$(nomad cluster reboot -if-required | grep -c 'nothing to reboot')"
    touch /run/reboot-required
    nomad cluster reboot -if-required -yes -force || systemctl poweroff
    ;;
  2)
    becomes "the agent is back" 1 sh -c 'nomad node status | grep -c ready'
    ok "the reboot ends" "Rebooted 1 machine." "$(nomad cluster reboot -follow 2>&1 | tail -n 1)"
    ok "... when the task runs again, and the node takes work" "1 1" "$(tasks) $(nomad node status | grep -c ' eligible')"
    echo "all checks were made"
    systemctl poweroff
    ;;
esac
