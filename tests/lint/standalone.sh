#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# Each source compiles by itself, without its group and the build's precompiled headers. A file that has passed is
# compiled again only after a change that reaches it. FILES=core/raft picks a folder.
cd "$(dirname "$0")/../.." || exit 1
tests/deps.sh clang-22 || exit 1
scratch=$(mktemp -d)
failures=$scratch/failures
trap 'rm -rf "$scratch"' EXIT
# shellcheck disable=SC2086  # FILES is a list
sources=$(find ${FILES:-core store net agent cli tests} -name '*.cpp' | LC_ALL=C sort)
# shellcheck disable=SC2016  # expanded by the inner shell
echo "$sources" | xargs -P "$(nproc)" -I FILE sh -c '
  tests/lint/cached.sh standalone "$1" tests/lint/compile_alone.sh "$2" "$1" || echo "failed: $1"
' sh FILE "$scratch" | tee "$failures"
failed=$(grep -c '^failed: ' "$failures")
echo "$(($(echo "$sources" | wc -l) - failed)) passed, $failed failed"
[ "$failed" = 0 ]
