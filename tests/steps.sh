# SPDX-License-Identifier: MPL-2.0
# shellcheck shell=sh
# Sourced by .ci/run: runs steps, and adds up their results.
passed=0
failed=0
output=$(mktemp)
failures=$(mktemp)
trap 'rm -f "$output" "$failures"' EXIT

# Runs a command that ends with "N passed, N failed" and adds its counts.
counted() {
  echo "=== $(date +%T) $*"
  "$@" >"$output" 2>&1
  code=$?
  cat "$output"
  line=$(grep -aE '^[0-9]+ passed, [0-9]+ failed$' "$output" | tail -n 1)
  good=${line%% passed*}
  bad=${line##*passed, }
  bad=${bad%% failed*}
  [ -n "$line" ] || { good=0; bad=1; }
  [ "$code" = 0 ] || [ "$bad" != 0 ] || bad=1
  passed=$((passed + good))
  failed=$((failed + bad))
  [ "$bad" = 0 ] || { echo "failed: $*"; grep -a '^failed: ' "$output"; } | sort -u >>"$failures"
}

# Runs a command that only succeeds or fails.
plain() {
  echo "=== $(date +%T) $*"
  if "$@"; then
    passed=$((passed + 1))
  else
    failed=$((failed + 1))
    echo "failed: $*" | tee -a "$failures"
  fi
}

# Runs a command whose agents have the default configuration, away from the host's Consul and container engines.
secluded() {
  CONSUL_HTTP_ADDR=unix://$output.sock DOCKER_HOST=unix://$output.sock CONTAINER_HOST=unix://$output.sock "$@"
}

# Prints the failures again and the totals; fails if a step did.
summary() {
  cat "$failures"
  echo "$passed passed, $failed failed"
  [ "$failed" = 0 ]
}
