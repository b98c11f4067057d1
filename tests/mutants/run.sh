#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# Puts each bug of tests/mutants into a copy of the files it touches, links a simulator with them and runs
# seeds until one fails. Prints a table row for each bug, then "N passed, N failed"; a bug is found only if that
# seed passes without it. A bug that is not found and a patch that does not apply are failures.
# Called by `make mutants`, which sets COMPILE, LINK,
# LIBS, OBJECTS (all that the simulator is linked of) and OUT (where to build; it has the unchanged simulator).
. tests/mutants/patch.sh
seeds=${SEEDS:-2000}
passed=0
failed=0

# Of two definitions the linker takes the first, so the new objects replace those functions in their groups. These are
# compiled to allow that (.make/flags.mk).
build() {
  files=$(sed -n 's,^+++ b/,,p; s,^Source: ,,p' "$patch")
  # shellcheck disable=SC2086  # no file here has a space in its name
  cp --parents $files "$dir" && patch -s -F0 -p1 -d "$dir" <"$patch" || return 1
  objects=$OBJECTS
  for file in $files; do
    case $file in *.h) continue ;; esac
    objects="$dir/${file%.cpp}.o $objects"
    $COMPILE -Wno-error -iquote "$dir" -c "$dir/$file" -o "$dir/${file%.cpp}.o" || return 1
  done
  $LINK -Wl,--allow-multiple-definition $objects $LIBS -o "$dir/sim"
}

# MUTANT has parts of the paths of patches, separated by spaces; if it is empty, all are chosen.
chosen() {
  for part in ${MUTANT:-/}; do
    case $patch in *"$part"*) return 0 ;; esac
  done
  return 1
}

# passes_unchanged SEED. Many bugs are found by the same seed, so the answer is kept until the simulator changes.
passes_unchanged() {
  stamp=$OUT/mutants/passed-$subject-$servers$members-$1
  [ -n "$(find "$stamp" -newer "$OUT/sim" 2>/dev/null)" ] || { simulate "$OUT/sim" "$1" 1 >"$dir/unchanged" 2>&1 && touch "$stamp"; }
}

# Prints the table cells "seed | words", and fails unless the bug is found.
verdict() {
  build >"$dir/build" 2>&1 || { echo "- | does not apply or build, see $dir/build"; return 1; }
  ! simulate "$dir/sim" "${first_seed:-1}" "$seeds" >"$dir/out" 2>"$dir/err" || { echo "- | **not found** by $seeds seeds"; return 1; }
  line=$(grep -m 1 '^seed [0-9]*: ' "$dir/out") || { echo "- | **the simulator fails without naming a seed**, see $dir/err"; return 1; }
  seed=${line%%:*}
  seed=${seed#seed }
  passes_unchanged "$seed" || { echo "$seed | **fails without the bug too**, see $dir/unchanged"; return 1; }
  echo "$seed | $(echo "${line#*: }" | sed 's,.*/mutants/[^/]*/,,')"
}

echo "| bug | servers | seed | what spoke |"
echo "|---|---|---|---|"
for patch in tests/mutants/*/*.patch; do
  name=$(basename "$patch" .patch)
  chosen || continue
  dir=$OUT/mutants/$name
  rm -rf "$dir"
  mkdir -p "$dir"
  read_header "$patch"
  if cells=$(verdict); then
    passed=$((passed + 1))
    rm -f "$dir/sim"
  else
    failed=$((failed + 1))
  fi
  echo "| $name | ${servers:-$subject} | $cells |"
done
echo "$passed passed, $failed failed"
[ "$failed" = 0 ]
