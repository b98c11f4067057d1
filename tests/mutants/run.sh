#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# Puts each bug of tests/mutants into a copy of the files it touches, links a simulator with them and runs
# seeds until one fails. Prints a table row for each bug, then "N passed, N failed"; a bug that no seed finds
# and a patch that does not apply are failures. Called by `make mutants`, which sets COMPILE, LINK,
# LIBS, OBJECTS (all that the simulator is linked of) and OUT (where to build).
seeds=${SEEDS:-2000}
jobs=${JOBS:-$(nproc)}
passed=0
failed=0

# No patched file is in a group (.make/objects.mk). The new objects stand before the archives, which then need not
# give theirs.
build() {
  files=$(sed -n 's,^+++ b/,,p' "$patch")
  # shellcheck disable=SC2086  # no file here has a space in its name
  cp --parents $files "$dir" && patch -s -F0 -p1 -d "$dir" <"$patch" || return 1
  objects=$OBJECTS
  for file in $files; do
    objects="$dir/${file%.cpp}.o $(echo " $objects " | sed "s, $OUT/${file%.cpp}.o , ,")"
    $COMPILE -Wno-error -c "$dir/$file" -o "$dir/${file%.cpp}.o" || return 1
  done
  $LINK $objects $LIBS -o "$dir/sim"
}

# MUTANT has parts of the paths of patches, separated by spaces; if it is empty, all are chosen.
chosen() {
  for part in ${MUTANT:-/}; do
    case $patch in *"$part"*) return 0 ;; esac
  done
  return 1
}

# What the first failing seed said, as table cells "seed | words".
verdict() {
  line=$(grep -m 1 '^seed [0-9]*: ' "$dir/out")
  seed=${line%%:*}
  words=${line#*: }
  echo "${seed#seed } | $(echo "$words" | sed 's,.*/mutants/[^/]*/,,')"
}

echo "| bug | servers | seed | what spoke |"
echo "|---|---|---|---|"
for patch in tests/mutants/*/*.patch; do
  name=$(basename "$patch" .patch)
  chosen || continue
  dir=$OUT/mutants/$name
  rm -rf "$dir"
  mkdir -p "$dir"
  servers=$(sed -n 's/^Servers: //p' "$patch")
  members=$(sed -n 's/^Members: //p' "$patch")
  subject=${members:+gossip}
  ! grep -q '^Clients: ' "$patch" || subject=client
  ! grep -q '^Cluster: ' "$patch" || subject=cluster
  if ! build >"$dir/build" 2>&1; then
    echo "| $name | ${servers:-$subject} | - | does not apply or build, see $dir/build |"
    failed=$((failed + 1))
  elif "$dir/sim" ${subject:+--$subject} --servers "${servers:-${members:-0}}" --seeds "$seeds" --jobs "$jobs" --failures 1 --shrink 0 >"$dir/out" 2>"$dir/err"; then
    echo "| $name | ${servers:-$subject} | - | **not found** by $seeds seeds |"
    failed=$((failed + 1))
  else
    echo "| $name | ${servers:-$subject} | $(verdict) |"
    passed=$((passed + 1))
    rm -f "$dir/sim"
  fi
done
echo "$passed passed, $failed failed"
[ "$failed" = 0 ]
