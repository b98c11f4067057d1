#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# tests/mutants/seeds.sh SIMULATOR: runs each seed that a patch names, without the patch. Such a seed reaches a state
# that few others do, so it is likely to find a real bug there too. Ends with "N passed, N failed".
. tests/mutants/patch.sh
passed=0
failed=0
seen=" "
for patch in tests/mutants/*/*.patch; do
  read_header "$patch"
  [ -n "$first_seed" ] || continue
  run=$subject-$servers$members-$first_seed
  case $seen in *" $run "*) continue ;; esac
  seen="$seen$run "
  if said=$(simulate "$1" "$first_seed" 1 2>&1); then
    passed=$((passed + 1))
  else
    failed=$((failed + 1))
    printf '%s\n' "$said" "failed: seed $first_seed of $patch, without the patch"
  fi
done
echo "$passed passed, $failed failed"
[ "$failed" = 0 ]
