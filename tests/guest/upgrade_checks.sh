#!/bin/bash
# SPDX-License-Identifier: MPL-2.0
# Runs in the machine after each of its starts: the package replaces that of the last release, while PostgreSQL takes writes in a container.
# shellcheck source=tests/guest/lib.sh
. ./lib.sh
export HOME=/root
bin=$(echo /usr/lib/postgresql/*/bin)
sql() { PGCONNECT_TIMEOUT=60 "$bin/psql" -h 10.0.2.15 -p 15432 -U shop -qAtc "$1" postgres; }
started() { sql 'select pg_postmaster_start_time()'; }
release() { nomad node status -self -verbose | sed -n 's/^Release *= *//p'; }
health() { nomad compose -p shop ps --format json | jq -r .Health; }
lost() { sql 'select number from orders' | grep -vxFf - /var/acknowledged; }
has_written() { [ "$(wc -l </var/acknowledged)" -ge "$1" ] && echo yes; }
writes_go_on() { becomes "$1" yes has_written $(($(wc -l </var/acknowledged) + 3)); }

write() {
  for ((number = 1; ; number++)); do
    if sql "insert into orders values ($number)" 2>>/var/refused; then echo "$number" >>/var/acknowledged; fi
    sleep 0.5
  done
}

deploy() {
  # shellcheck disable=SC2046  # one word for each library
  ./pack_busybox.sh shell.tar "$bin"/{initdb,postgres} "${bin%/bin}"/lib/{plpgsql,dict_snowball}.so /usr/share/postgresql/[0-9]* \
    /usr/share/zoneinfo/UTC /etc/passwd $(ldd "$bin"/{initdb,postgres} | grep -o '/lib[^ ]*\.so[^ ]*' | sort -u)
  nomad image push shell.tar
  mkdir /var/shop
  cat >/var/shop/compose.yaml <<END
services:
  db:
    image: shell:1
    environment: { PGDATA: /data/db }
    command:
      - sh
      - -ec
      - |
        busybox chown postgres /data
        as="busybox start-stop-daemon -S -c postgres -n none -x"
        [ -d /data/db ] || \$\$as $bin/initdb -- -U shop -A trust --no-sync
        echo 'host all all all trust' >/data/db/pg_hba.conf
        exec \$\$as $bin/postgres -- -k /data -h 0.0.0.0
    healthcheck: { test: [CMD, busybox, grep, -q, ready, /data/db/postmaster.pid], interval: 2s, start_period: 5m }
    stop_signal: SIGINT
    stop_grace_period: 1m
    restart: always
    ports: ["15432:5432"]
    volumes: ["data:/data"]
volumes:
  data:
END
  up
}
up() { (cd /var/shop && nomad compose up </dev/null); }
succeeds() {  # NAME COMMAND...
  local said
  said=$("${@:2}" 2>&1) && said=
  ok "$1" "" "$said"
}

part=$(count_start)
echo "== start $part, after $(cut -d ' ' -f 1 /proc/uptime) s"
case $part in
  1)
    systemctl disable -q --now postgresql
    dpkg -i last.deb >/dev/null
    succeeds "the last release sets up a cluster" nomad cluster init
    old=$(release)
    succeeds "... and runs PostgreSQL" deploy
    sql 'create table orders (number int)'
    before=$(started)
    touch /var/acknowledged
    write &
    writes_go_on "... which takes writes"
    succeeds "the new package installs" dpkg -i new.deb
    becomes "... and its agent takes over from $old" "$(dpkg-deb -f new.deb Version | sed 's/+.*//')" release
    becomes "... and finds the database healthy" healthy health
    succeeds "... and takes the unchanged project" up
    writes_go_on "the writes go on"
    ok "... in the same process" "$before" "$(started)"
    ok "... and none has failed" "" "$(cat /var/refused)"
    systemctl reboot
    ;;
  2)
    for _ in $(seq 300); do sql 'select 1' >/dev/null 2>&1 && break; sleep 1; done
    becomes "after a reboot the database is healthy" healthy health
    # The first such line is from the start after initdb.
    ok "... was shut down in order" 2 "$(nomad compose -p shop logs db | grep -c 'database system was shut down at')"
    ok "... and has every write" "" "$(lost)"
    ok "doctor finds no failure" 0 "$(nomad doctor | grep -c ^failure)"
    echo "all checks were made"
    systemctl poweroff
    ;;
esac
