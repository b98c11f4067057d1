#!/bin/bash
# SPDX-License-Identifier: MPL-2.0
# Shared by the checks that run in the machine.
ok() { if [ "$2" = "$3" ]; then echo "ok $1"; else echo "FAILED $1: expected '$2', got '$3'"; fi; }
# Waits until COMMAND prints VALUE, at most 40 s; then the check is made.
becomes() {  # NAME VALUE COMMAND...
  local name=$1 value=$2 got
  shift 2
  for _ in $(seq 80); do
    got=$("$@" 2>&1)
    [ "$got" != "$value" ] || break
    sleep 0.5
  done
  ok "$name" "$value" "$got"
}
# Prints which start of the machine this is, from 1.
count_start() {
  echo >>/var/starts
  sync /var/starts
  wc -l </var/starts
}
