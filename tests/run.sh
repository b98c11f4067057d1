#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# Runs each test program given, shows what it prints, and adds up their last lines into one:
# "N passed, N failed". Lines "skipped: reason" and "failed: test" are shown again before it.
# A program may be followed by its arguments, in the same word: "build/quick/sim --seeds 4".
# Those before the word --beside only compute. They run at low priority beside the later ones, which mostly wait.
# NAME: only the test cases that match. REQUIRE_PROGRAMS: each skip fails unless allowed_skips.txt lists it.
# TEST_QUEUE: the later ones share their budget with other runs (end_to_end/board.py).
passed=0
failed=0
out=$(mktemp)
notes=$(mktemp)
beside=$(mktemp)
trap 'rm -f "$out" "$notes" "$beside"' EXIT
admit=${TEST_QUEUE:+tests/end_to_end/admit.py 0.6}
# shellcheck disable=SC2086  # the emulator has arguments
run() {
  case $1 in
  --beside) wait "$computing"; code=$?; cat "$beside"; return $code ;;
  *" "*) $1 ;;
  */integration | */integration-*) tests/end_to_end/main.py --cases "$1" ;;
  */quick/test-core | */quick/test-store) tests/shards.sh "$(nproc)" "$1" ${NAME:+"$NAME"} ;;
  */test-*) $admit ${EMULATOR:-} "$1" ${NAME:+"$NAME"} ;;
  *) $admit "$1" ;;
  esac
}
case " $* " in *" --beside "*)
  # A command in the background would ignore Ctrl-C.
  printf '%s\n' "$@" | sed '/^--beside$/,$d' |
    env --default-signal=INT -u REQUIRE_PROGRAMS -u TEST_QUEUE nice -n 19 xargs -d '\n' "$0" >"$beside" 2>&1 &
  computing=$!
  while [ "$1" != --beside ]; do shift; done
  shift
  set -- "$@" --beside
  ;;
esac
for program in "$@"; do
  echo "== $(date +%T) $program"
  case $program in
  */test-agent*) [ -z "${EMULATOR:-}" ] || { echo "skipped: test-agent: an emulator lacks system calls such as openat2" | tee -a "$notes"; continue; } ;;
  esac
  run "$program" >"$out" 2>&1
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
if [ -n "${REQUIRE_PROGRAMS:-}" ]; then
  sed -n 's/^skipped: //p' "$notes" | sort -u | grep -avxFf "$(dirname "$0")/allowed_skips.txt" >"$out"
  sed 's/^/failed: skipped, and not in tests\/allowed_skips.txt: /' "$out"
  failed=$((failed + $(wc -l <"$out")))
fi
echo "$passed passed, $failed failed"
[ "$failed" = 0 ]
