#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# What a newcomer sees first: a dev agent in a directory of its own runs a web server, a batch job and a
# container, shows what they give, and removes its data. Usage: tests/demo.sh <nomad binary>
set -eu
nomad=$1
here=$(dirname "$0")/demo
work=$(mktemp -d)
images=$(mktemp -d)
chmod 755 "$images"
port=$((20000 + $$ % 10000))
export NOMAD_ADDR="http://127.0.0.1:$port"
agent=""

finish() {
  code=$?
  trap - EXIT INT TERM
  if [ -n "$agent" ]; then
    kill -INT "$agent" 2>/dev/null || true
    wait "$agent" 2>/dev/null || true
  fi
  [ "$code" = 0 ] || { echo "demo failed; the agent said:" >&2; tail -n 40 "$work/agent.log" >&2; }
  rm -rf "$work" "$images"
  exit "$code"
}
trap finish EXIT INT TERM

# Polls until the command succeeds, for ten seconds at most.
await() {
  what=$1; shift
  for _ in $(seq 200); do
    if "$@" >/dev/null 2>&1; then return 0; fi
    sleep 0.05
  done
  echo "waited in vain: $what" >&2
  return 1
}
# Runs a command and shows it as it would be typed.
show() { echo; echo "\$ build/nomad $*"; "$nomad" "$@"; }
say() { echo; echo "== $*"; }
status_of() { "$nomad" job inspect -t "{{.Status}}" "$1"; }
alloc_of() { "$nomad" alloc status -t "{{range .}}{{if eq .JobID \"$1\"}}{{.ID}}{{end}}{{end}}" | cut -c 1-8; }
address() { "$nomad" alloc status "$(alloc_of web)" | grep -o '127\.0\.0\.1:[0-9]*' | head -n 1; }
hello() { curl -sf "http://$(address)/" | grep -q hello; }
dead() { [ "$(status_of "$1")" = dead ]; }
ready() { [ "$("$nomad" node status -t '{{range .}}{{.Status}}{{end}}')" = ready ]; }

# Another runtime is not installed beside one that is there: its package may replace that of Docker.
if [ "$(id -u)" = 0 ]; then
  runtime=runc
  ! { command -v runc || command -v crun; } >/dev/null || runtime=""
  "$here/../deps.sh" golang-github-containers-common ${runtime:+"$runtime"}
fi

cat >"$work/agent.hcl" <<CONFIG
ports { http = $port rpc = $((port + 1)) serf = $((port + 2)) }
CONFIG
"$nomad" agent -dev -config "$work/agent.hcl" -data-dir "$work/data" >"$work/agent.log" 2>&1 &
agent=$!
await "the node is ready" ready

say "A server and a client run, in one process."
show node status

say "A service: a web server on a port that the scheduler picks."
show job run "$here/web.nomad"
await "the page says hello" hello
show job status web
page="http://$(address)/"
echo; echo "\$ curl $page"
curl -s "$page"

say "A batch job: counts the primes below 200."
show job run "$here/primes.nomad"
await "the job is done" dead primes
result=$(alloc_of primes)
show alloc logs "$result"

driver=""
for one in docker oci; do
  [ "$("$nomad" node status -self -t "{{.Drivers.$one.Healthy}}")" != true ] || driver=$one
done
if [ -n "$driver" ]; then
  say "A container, with or without Docker."
  "$here/pack_busybox.sh" "$images/shell.tar"
  show job run -wait -var "driver=$driver" -var "archive=$images/shell.tar" "$here/inside.nomad"
else
  say "skipped: a container needs Docker, or root and: apt-get install crun golang-github-containers-common"
fi

say "All of it is in a database that anybody can read."
echo; echo "\$ sqlite3 state.db \"select job_id, name, status from allocations\""
sqlite3 -header -column "$work/data/server/state.db" "select job_id, name, status from allocations"

cat <<'NEXT'

The demo is over, and its agent gone. To go on yourself:

  build/nomad agent -dev                   # one terminal: a server and a client
  build/nomad job run tests/demo/web.nomad # another: the same web server
  build/nomad job status web               # its allocation, and from that its address:
  build/nomad alloc status <allocation>
  build/nomad job init                     # a job file of your own to begin with
  build/nomad help                         # everything else; docs/README.md says more
NEXT
