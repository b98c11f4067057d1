#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# Runs each test program given, shows what it prints, and adds up their last lines into one:
# "N passed, N failed". Lines "skipped: reason" and "failed: test" are shown again before it.
# NAME: only the test cases that match. REQUIRE_PROGRAMS: a skip for a program that "is not installed" is a failure.
passed=0
failed=0
out=$(mktemp)
notes=$(mktemp)
trap 'rm -f "$out" "$notes"' EXIT
for program in "$@"; do
  echo "== $(basename "$program")"
  case $program in
  */test-agent*) [ -z "${EMULATOR:-}" ] || { echo "skipped: the agent's tests need system calls that an emulator lacks, such as openat2" | tee -a "$notes"; continue; } ;;
  esac
  case $program in
  */integration | */integration-*) tests/integration/shards.sh "$program" ${NAME:+"$NAME"} >"$out" 2>&1 ;;
  */test-*) ${EMULATOR:-} "$program" ${NAME:+"$NAME"} >"$out" 2>&1 ;;
  *) "$program" >"$out" 2>&1 ;;
  esac
  code=$?
  cat "$out"
  grep -aE '^(skipped|failed): ' "$out" >>"$notes"
  line=$(grep -aE '^[0-9]+ passed, [0-9]+ failed$' "$out" | tail -n 1)
  if [ -z "$line" ] || { [ "$line" = "0 passed, 0 failed" ] && ! grep -aq '^skipped: ' "$out"; }; then
    echo "$(basename "$program") ended with status $code before it had counted any test"
    failed=$((failed + 1))
    continue
  fi
  passed=$((passed + ${line%% passed*}))
  bad=${line##*passed, }
  bad=${bad%% failed*}
  [ "$code" = 0 ] || [ "$bad" != 0 ] || bad=1
  failed=$((failed + bad))
done
sort -u "$notes"
if [ -n "${REQUIRE_PROGRAMS:-}" ] && grep -a '^skipped: .* is not installed' "$notes" | sort -u | sed 's/^/failed: /' | grep .; then
  failed=$((failed + 1))
fi
echo "$passed passed, $failed failed"
[ "$failed" = 0 ]
