#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# job.sh FOLDER: sets up a cluster there, or starts the one that is there, and runs `job init -exec`'s example and a job
# with an artifact, a variable and a time zone. /busybox serves the artifact. Ends with "job.sh: done" if all went well.
set -u
export HOME="$1" PATH=/usr/bin:/bin:/sbin
prints() {
  text=$1
  shift
  for _ in $(seq 120); do
    "$@" 2>&1 | grep -q "$text" && return
    sleep 0.5
  done
  echo "no \"$text\" from: $*"
  "$@"
  nomad job status fetch
  tail agent.log
  exit 1
}
mkdir -p "$1/www" && cd "$1" || exit 1
/busybox ip link set lo up
echo "on $(uname -m)" >word && tar -czf www/word.tar.gz word
/busybox httpd -p 127.0.0.1:8000 -h www
[ -e config/cluster.hcl ] && moved=yes || moved=no
nomad cluster init -foreground -dir "$1" -name bare -advertise 127.0.0.1 >agent.log 2>&1 &
agent=$!
prints 'new tickets\|been started' cat agent.log
prints ready nomad node status
[ "$moved" = yes ] || nomad var put nomad/jobs/fetch secret=hush >/dev/null
cat >fetch.nomad <<'END'
job "fetch" {
  type = "batch"
  periodic {
    crons     = ["0 0 1 1 *"]
    time_zone = "Asia/Kolkata"
  }
  task "fetch" {
    driver = "exec"
    artifact { source = "http://127.0.0.1:8000/word.tar.gz" }
    template {
      destination = "local/secret"
      data        = "{{ with nomadVar \"nomad/jobs/fetch\" }}{{ .secret }}{{ end }}"
    }
    config {
      command = "/bin/sh"
      args    = ["-c", "echo $(cat /local/secret) $(cat /local/word) as $(id -u)"]
    }
  }
}
END
[ "$moved" = yes ] || nomad job run fetch.nomad >/dev/null
prints '12-31T18:30' nomad job status -verbose fetch
nomad job periodic force -detach fetch >/dev/null
prints "hush on $(uname -m) as 65534" sh -c 'cat data/alloc/*/alloc/logs/fetch.stdout.0'
rm -f example.nomad.hcl
nomad job init -exec >/dev/null && nomad job run -detach example.nomad.hcl >/dev/null
prints Hello nomad alloc logs -job example
nomad job stop -purge example >/dev/null
prints '^0$' sh -c 'nomad system gc >/dev/null; nomad operator api /v1/client/gc >/dev/null; ls data/alloc | wc -l'
kill "$agent"
wait "$agent"
echo "job.sh: done"
