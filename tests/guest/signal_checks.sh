#!/bin/bash
# SPDX-License-Identifier: MPL-2.0
# Runs in the machine after each of its starts: signals inside a container, and the signals of tasks at a shutdown.
# shellcheck source=tests/guest/lib.sh
. ./lib.sh
export HOME=/root
data() { find /var/lib/nomad/alloc/*/alloc/data -name "$1" -exec cat {} +; }
starts() { data '*.notes' | grep -c began; }

stopped_in_their_way() {  # WHEN
  becomes "the tasks run again after a shutdown $1" 8 starts
  for task in container exec raw_exec; do
    ok "... and $task has got only its own signal, and its time" "began USR1 saved began" "$(data "$task.notes" | xargs)"
  done
  ok "... and a task with a short grace period was killed" "began USR1 began" "$(data hasty.notes | xargs)"
}

run_tasks() {
  becomes "the emulated kernel has loaded the modules for nft" 0 sh -c 'nomad doctor 2>&1 | grep -c "nft timed out"'
  ok "cluster init finds nft usable" 0 "$(nomad cluster init >init.out 2>&1; echo $?; grep nft init.out)"
  ok "Podman's containers are left to nomad-tasks" 1 "$(cat {/etc,/usr/lib}/systemd/system/libpod-.scope.d/nomad.conf 2>/dev/null | grep -cx Before=nomad-tasks.service)"
  printf 'plugin "raw_exec" {\n  config { enabled = true }\n}\n' >/etc/nomad.d/raw_exec.hcl
  systemctl restart nomad
  becomes "the node is ready" 1 sh -c 'nomad node status | grep -c ready'
  nomad job run -detach jobs/saver.nomad >/dev/null
  becomes "tasks of three drivers run" 4 starts
}

part=$(count_start)
echo "== start $part of Debian $(cat /etc/debian_version), after $(cut -d ' ' -f 1 /proc/uptime) s"
case $part in
  1)
    dpkg -i new.deb >/dev/null
    ./pack_busybox.sh /srv/shell.tar
    run_tasks
    label=$(cat "/proc/$(pgrep -of data/killed)/attr/current")
    ok "a container with no-new-privileges is confined, as $label" 1 "$(grep -c nomad-default <<<"$label")"
    ok "... and can signal its own processes" 143 "$(data killed)"
    systemctl restart nomad-tasks nomad
    ok "a restart of the units signals no task" "began began began began" "$(data '*.notes' | xargs)"
    systemctl reboot
    ;;
  2)
    stopped_in_their_way "with the package"
    nomad job stop -detach saver >/dev/null
    becomes "the tasks end" 0 pgrep -cf data/
    cp /usr/bin/nomad /usr/local/bin/
    dpkg -P nomad-cpp >/dev/null 2>&1
    rm -rf /etc/nomad.d /var/lib/nomad
    hash -r
    run_tasks
    systemctl stop nomad
    systemctl reboot
    ;;
  3)
    stopped_in_their_way "with the single file, whose agent was stopped"
    echo "all checks were made"
    systemctl poweroff
    ;;
esac
