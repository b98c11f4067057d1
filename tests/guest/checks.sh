#!/bin/bash
# SPDX-License-Identifier: MPL-2.0
# Runs in the machine after each of its starts: one part a start. "ok NAME" or "FAILED NAME: ..." for each check.
. ./lib.sh
get() { curl -sS -m 5 "localhost:4646/v1/$1" 2>/dev/null; }
node() { get nodes | jq -r ".[0]$1"; }
running() { get "job/$1/allocations" | jq '[.[] | select(.ClientStatus == "running")] | length'; }
events() { get "job/$1/allocations" | jq -r '.[].TaskStates[].Events[].DisplayMessage'; }
groups() { ls -d /sys/fs/cgroup/nomad/*."${1:-t}" 2>/dev/null; }
tasks() { groups | while read -r group; do sort -n "$group/cgroup.procs" | head -n 1; done | sort -n | paste -sd ' '; }
setting() {  # of the unit; none: as it is installed
  rm -rf /etc/systemd/system/nomad.service.d
  mkdir /etc/systemd/system/nomad.service.d
  { echo "[Service]"; printf '%s\n' "$@"; } >/etc/systemd/system/nomad.service.d/test.conf
  systemctl daemon-reload
  systemctl restart nomad
  becomes "the node is ready with: ${*:-no setting}" ready node .Status
}

installing() {
  ok "a package installs" 0 "$(dpkg -i old.deb >/dev/null 2>&1; echo $?)"
  ok "... and starts nothing" inactive "$(systemctl is-active nomad)"
  sed -i 's/# options/options/' /etc/nomad.d/nomad.hcl
  ok "the service starts, and says when it is ready" 0 "$(systemctl enable --now -q nomad; echo $?)"
  becomes "its node becomes ready" ready node .Status
  ok "exec and raw_exec work" "true true" "$(node .Drivers.exec.Healthy) $(node .Drivers.raw_exec.Healthy)"
}

limits() {
  for job in isolated plain greedy; do nomad run "jobs/$job.nomad" >/dev/null; done
  becomes "an exec task runs" 1 running isolated
  becomes "raw_exec tasks run" 5 running plain
  local id group pid
  id=$(get job/isolated/allocations | jq -r '.[0].ID')
  group=$(ls -d "/sys/fs/cgroup/nomad/$id".*)
  ok "memory and processor are limited" "67108864 8" "$(cat "$group/memory.max") $(cat "$group/cpu.weight")"
  pid=$(sort -n "$group/cgroup.procs" | tail -n 1)
  ok "the agent is protected from the OOM killer, and its tasks are not" "-1000 0" \
    "$(cat "/proc/$(systemctl show -P MainPID nomad)/oom_score_adj") $(cat "/proc/$pid/oom_score_adj")"
  ok "tasks hear nothing of the service manager" 0 "$(cat /proc/"$(tasks | sed 's/.* //')"/environ | tr '\0' '\n' | grep -cE '^(NOTIFY_SOCKET|INVOCATION_ID|JOURNAL_STREAM|SYSTEMD_)')"
  becomes "a task over its memory is killed, and that is told" true sh -c "curl -sS localhost:4646/v1/job/greedy/allocations | grep -q 'OOM Killed' && echo true"
}

service() {
  local before
  before=$(tasks)
  ok "the journal knows the level of log lines" "0 yes" \
    "$(journalctl -u nomad -p warning -o cat | grep -c '\[INFO\]') $(journalctl -u nomad -p info -o cat | grep -q '\[INFO\]' && echo yes)"
  ok "a reload is taken" "0 active" "$(systemctl reload nomad; echo $?) $(systemctl is-active nomad)"
  systemctl restart nomad
  becomes "a restart of the agent ends" ready node .Status
  ok "... and keeps the tasks" "$before" "$(tasks)"
  systemctl stop nomad
  ok "a service that is stopped has not failed" inactive "$(systemctl is-active nomad)"
  ok "... and its tasks run on" "$before" "$(tasks)"
  systemctl start nomad
  ok "a newer package installs while tasks run" 0 "$(dpkg -i new.deb >/dev/null 2>&1; echo $?)"
  becomes "... and its agent takes over" ready node .Status
  ok "... is the new one" /usr/bin/nomad "$(readlink "/proc/$(systemctl show -P MainPID nomad)/exe")"
  ok "... and keeps the tasks" "$before" "$(tasks)"
  dpkg -P nomad >/dev/null 2>&1
  ok "purging the earlier package leaves tasks and data" "$before yes" "$(tasks) $([ -d /var/lib/nomad/server ] && echo yes)"
}

sandboxes() {
  setting PrivateTmp=yes ProtectSystem=full
  nomad run jobs/keeper.nomad >/dev/null
  becomes "a task that keeps a secret runs" 1 running keeper
  setting PrivateTmp=yes ProtectSystem=full
  kill "$(pgrep -f 'sleep 100000' -n)"
  becomes "a task that starts again after its agent finds its secret" "found: hush found: hush" \
    sh -c 'cat /var/lib/nomad/alloc/*/alloc/logs/t.stdout.0 | grep found | paste -sd " "'
  nomad stop keeper >/dev/null
  setting ProtectControlGroups=yes
  ok "without control groups exec says why it is not there" "false true" \
    "$(node .Drivers.exec.Detected) $(node .Drivers.exec.HealthDescription | grep -q 'Read-only file system' && echo true)"
  nomad stop plain >/dev/null
  becomes "tasks that have a control group end without an agent that could make one" 0 running plain
  nomad run jobs/plain.nomad >/dev/null
  becomes "... and raw_exec goes on without" 5 running plain
  setting
}

# A machine that is only a server.
server_only() {
  mkdir -p /etc/nomad-server.d /var/lib/nomad-server
  printf 'data_dir = "/var/lib/nomad-server"\nports {\n  http = 5646\n  rpc  = 5647\n  serf = 5648\n}\nserver {\n  enabled = true\n  bootstrap_expect = 1\n}\n' \
    >/etc/nomad-server.d/a.hcl
  sed 's#/etc/nomad.d#/etc/nomad-server.d#' /usr/lib/systemd/system/nomad.service >/etc/systemd/system/nomad-server.service
  mkdir -p /etc/systemd/system/nomad-server.service.d
  sed 's#/var/lib/nomad#&-server#' /usr/share/doc/nomad/examples/server-only.conf >/etc/systemd/system/nomad-server.service.d/a.conf
  systemctl daemon-reload
  ok "a server starts in its sandbox" 0 "$(systemctl start nomad-server; echo $?)"
  becomes "... and leads" '"127.0.0.1:5647"' curl -sS localhost:5646/v1/status/leader
  systemctl stop nomad-server
}

# NAME FILE: of all that the package has made, only the allocations stay whose task wrote local/FILE.
purge() {
  ok "$1" "0 /var/lib/nomad/alloc" "$(dpkg -P nomad-cpp >/dev/null 2>&1; echo $?) $(ls -d /etc/nomad.d /var/lib/nomad/* 2>/dev/null)"
  ok "... and there only directories with data" "$(ls /var/lib/nomad/alloc)" "$(cd /var/lib/nomad/alloc && dirname -- */*/local/"$2" | cut -d / -f 1)"
  rm -rf /var/lib/nomad
}

removing() {
  ok "the package is removed" 0 "$(dpkg -r nomad-cpp >/dev/null 2>&1; echo $?)"
  ok "... with all that it ran, and not with its settings" "0 yes" \
    "$(pgrep -c 'nomad|sleep') $([ -e /etc/nomad.d/nomad.hcl ] && echo yes)"
  purge "purged, it leaves only the data of tasks" began
}

# A package that has the name and the files of HashiCorp's.
foreign() {
  mkdir -p foreign/{DEBIAN,usr/bin}
  echo theirs >foreign/usr/bin/nomad
  printf 'Package: nomad\nVersion: 1.9.0\nArchitecture: all\nMaintainer: HashiCorp\nDescription: theirs\n' >foreign/DEBIAN/control
  dpkg-deb -b foreign >/dev/null && dpkg -i foreign.deb >/dev/null
  ok "HashiCorp's package is not replaced" "1 theirs" "$(dpkg -i new.deb >/dev/null 2>&1; echo $?) $(cat /usr/bin/nomad)"
  dpkg -P nomad >/dev/null
}

example_runs() { nomad alloc logs -job example 2>&1 | grep -c Hello; }

secured() {
  rm -r /etc/systemd/system/nomad*
  dpkg -i new.deb >/dev/null 2>&1
  useradd -m admin
  ok "cluster init starts the package's service" "0 enabled" "$(SUDO_USER=admin nomad cluster init >init.out 2>&1; echo $?) $(systemctl is-enabled nomad)"
  ok "... can be repeated" 0 "$(nomad cluster init >/dev/null; echo $?)"
  ok "... and stores a context for the caller of sudo" 1 "$(su admin -c 'nomad node status' | grep -c ready)"
  nomad job init -exec >/dev/null && nomad job run -detach example.nomad.hcl >/dev/null
  becomes "the example job runs" 1 example_runs
}

one_file() {
  cp /usr/bin/nomad /usr/local/bin/
  rm /etc/nomad.d/docker.hcl
  purge "purged, the secured cluster leaves only the data of tasks" index.html
  hash -r
  ok "the program alone writes its unit" "0 active" "$(nomad cluster init >init.out 2>&1; echo $?) $(systemctl is-active nomad)"
}

export HOME=/root
part=$(count_start)
inside() { nomad alloc exec -i=false -job "${JOB:-boxed}" busybox "$@"; }
profile() { cat "/proc/$(pgrep httpd)/attr/current"; }
container() {
  ./pack_busybox.sh /srv/shell.tar
  printf 'plugin "docker" {\n  config { allow_caps = ["all"] }\n}\n' >/etc/nomad.d/docker.hcl
  systemctl restart nomad
  becomes "the node is ready with more capabilities" 1 sh -c 'nomad node status | grep -c ready'
  nomad job run -detach jobs/boxed.nomad >/dev/null
  becomes "a container runs without an engine" boxed curl -s -m 5 10.0.2.15:8080
  ok "... with crun" crun "$(nomad node status -self -t '{{index .Attributes "driver.docker.runtimes"}}')"
  ok "... and its memory limit" $((32 << 20)) "$(nomad alloc exec -i=false -job boxed busybox cat /sys/fs/cgroup/memory.max)"
  ok "... and a capability that the node allows" 1 "$((0x$(inside awk '/CapEff/ { print $2 }' /proc/self/status) >> 25 & 1))"
  ok "... and as many open files as under Docker" 1048576 "$(inside sh -c 'ulimit -n')"
  local before
  before=$(pgrep httpd)
  systemctl restart nomad
  becomes "... which answers after a restart of the agent" here nomad alloc exec -i=false -job boxed sh -c 'echo here'
  ok "... as the same process" "$before" "$(pgrep httpd)"
}

confined() {
  local mounts='busybox mount -t tmpfs none /local 2>/dev/null && echo mounts || echo refused'
  ok "a container has the default AppArmor profile" "nomad-default (enforce)" "$(profile)"
  ok "... and so has a command in it" "nomad-default (enforce)" "$(inside cat /proc/self/attr/current)"
  ok "... which can signal its processes" 143 "$(inside sh -c 'busybox sleep 100 & kill $!; wait $!; echo $?' 2>/dev/null)"
  ok "... and cannot mount, even with sys_admin" refused "$(inside sh -c "$mounts")"
  sed 's/"boxed"/"free"/; s/8080/8081/; s/httpd -f -h .local/busybox sleep 1000/; s/^ *ports .*/security_opt = ["apparmor=unconfined"]/' \
    jobs/boxed.nomad | nomad job run -detach - >/dev/null
  JOB=free becomes "... as one without a profile can" mounts inside sh -c "$mounts"
  nomad alloc restart "$(nomad job allocs -t '{{(index . 0).ID}}' free)" >/dev/null  # the agent has compiled the filter by now
  JOB=free becomes "... also after its restart" mounts inside sh -c "$mounts"
  ok "... for which it gets the compiled seccomp filter" "1 2" \
    "$(grep -l seccomp_bpf_data /run/nomad-oci/*/bundles/*/config.json | wc -l) $(JOB=free inside awk '/^Seccomp:/ { print $2 }' /proc/self/status)"
  nomad job stop -detach free >/dev/null
}

# systemd rewrites the control groups that it knows, and Debian's rules for nftables begin with "flush ruleset".
reloads() {
  local before
  state() { echo "$(pgrep httpd) $(inside sh -c 'cd /sys/fs/cgroup; busybox cat memory.max cpu.weight cpuset.cpus; echo >/dev/null && echo devices' | paste -sd ' ')"; }
  before=$(state)
  ok "a container reads its limits" "$((32 << 20)) devices" "$(echo "$before" | awk '{ print $2, $NF }')"
  for how in daemon-reload daemon-reexec "reload apparmor"; do
    systemctl $how
    ok "... and keeps them and its process through systemctl $how" "$before" "$(state)"
  done
  ok "... and its profile" "nomad-default (enforce)" "$(profile)"
  for how in start reload; do
    ok "the firewall's $how succeeds" 0 "$(systemctl "$how" nftables; echo $?)"
    becomes "... and the container's port answers again" boxed curl -s -m 2 10.0.2.15:8080
  done
  ok "... from the same process" "$before" "$(state)"
}

echo "== start $part of the machine, after $(cut -d ' ' -f 1 /proc/uptime) s"
case $part in
  1)
    installing
    limits
    service
    sandboxes
    server_only
    systemctl reboot
    ;;
  2)
    becomes "after a reboot the agent is there" ready node .Status
    becomes "... with its exec task" 1 running isolated
    becomes "... and those of raw_exec" 5 running plain
    sleep 1
    echo b >/proc/sysrq-trigger  # as when the power is cut: nothing is written back, nobody is told
    ;;
  3)
    becomes "after a power cut the agent is there" ready node .Status
    becomes "... with its exec task" 1 running isolated
    becomes "... and those of raw_exec" 5 running plain
    removing
    foreign
    secured
    container
    confined
    reloads
    systemctl reboot
    ;;
  4)
    becomes "after a reboot the secured cluster is there" 1 sh -c 'nomad job status example | grep -c " run  *running "'
    becomes "... with its container" boxed curl -s -m 5 10.0.2.15:8080
    ok "... and its AppArmor profile" "nomad-default (enforce)" "$(profile)"
    ok "... and doctor finds no failure" 0 "$(nomad doctor | grep -c ^failure)"
    one_file
    echo "all checks were made"
    systemctl poweroff
    ;;
esac
