# SPDX-License-Identifier: MPL-2.0
# shellcheck shell=sh
# Sourced by .ci/run: runs steps, also side by side, and adds up their results and times. Each step keeps its result in
# files, because a step in the background cannot set a variable.
results=$(mktemp -d)
began=$(date +%s)
background=""
trap 'rm -rf "$results"' EXIT
# The commands get Ctrl-C themselves, but the shells in the background would go on to their next steps.
trap 'kill $background 2>/dev/null; exit 1' INT TERM
: >"$results/failures"

# record NAME START SECONDS PASSED FAILED, into the row of the current step.
record() { echo "$2 $3 $4 $5 $1" >"$step.row"; }

# Runs the command of a step, and sets `code`. Until the step has recorded its result, it counts as failed.
run_step() {
  name=$1
  shift
  step=$(mktemp "$results/step.XXXXXX")
  start=$(($(date +%s) - began))
  record "$name" "$start" 0 0 1
  flock "$results" echo "=== $(date +%T) begins: $name"
  "$@" >"$step" 2>&1
  code=$?
}

# end_step PASSED FAILED: prints the output of the step in one piece.
end_step() {
  seconds=$(($(date +%s) - began - start))
  record "$name" "$start" "$seconds" "$1" "$2"
  echo "=== $(date +%T) ended after $seconds s: $name" >"$step.title"
  flock "$results" cat "$step.title" "$step"
  [ "$2" = 0 ] || { echo "failed: $name"; grep -a '^failed: ' "$step"; } | sort -u >>"$results/failures"
}

# counted NAME COMMAND...: runs a command that ends with "N passed, N failed" and adds its counts.
counted() {
  run_step "$@"
  line=$(grep -aE '^[0-9]+ passed, [0-9]+ failed$' "$step" | tail -n 1)
  good=${line%% passed*}
  bad=${line##*passed, }
  bad=${bad%% failed*}
  [ -n "$line" ] || { good=0; bad=1; }
  [ "$code" = 0 ] || [ "$bad" != 0 ] || bad=1
  end_step "$good" "$bad"
}

# plain NAME COMMAND...: runs a command that only succeeds or fails.
plain() {
  run_step "$@"
  if [ "$code" = 0 ]; then end_step 1 0; else end_step 0 1; fi
}

# beside COMMAND...: starts a step, or a function with several, in the background. `finish $!` waits for it.
beside() {
  "$@" &
  background="$background $!"
}

# finish PID: steps report their failures themselves, so another status than 0 means that their shell was killed.
finish() {
  wait "$1" || plain "the steps of process $1" false
  background=$(echo "$background " | sed "s/ $1 / /")
}

# The following go before the command of a step. In the background, a command would ignore Ctrl-C without them.

interruptible() { env --default-signal=INT,QUIT "$@"; }

# Gives way to tests.
low_priority() { interruptible nice -n 19 ionice -t -c 2 -n 7 "$@"; }

# Also gives way to commands of low priority.
lowest_priority() { low_priority chrt --idle 0 "$@"; }

# For a command whose agents have the default configuration: keeps it away from the host's Consul and container engines.
secluded() {
  nowhere=unix://$results/nothing.sock
  interruptible CONSUL_HTTP_ADDR="$nowhere" DOCKER_HOST="$nowhere" CONTAINER_HOST="$nowhere" "$@"
}

# Waits for all steps. Prints their times, the failures again and the totals; fails if a step did.
summary() {
  for pid in $background; do finish "$pid"; done
  sort -n "$results"/*.row | awk -v total=$(($(date +%s) - began)) -v failures="$results/failures" '
    function clock(seconds) { return sprintf("%d:%02d", seconds / 60, seconds % 60) }
    BEGIN { row = "%-36s %7s %7s %7s %7s\n"; printf row, "step", "began", "took", "passed", "failed" }
    { name = $0; sub(/^[0-9]+ [0-9]+ [0-9]+ [0-9]+ /, "", name); printf row, name, clock($1), clock($2), $3, $4; passed += $3; failed += $4 }
    END {
      printf row, "all", clock(0), clock(total), passed, failed
      while ((getline line <failures) > 0) print line
      print passed + 0 " passed, " failed + 0 " failed"
      exit failed != 0 || NR == 0
    }'
}
