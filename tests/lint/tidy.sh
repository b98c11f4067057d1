#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# clang-tidy over all code, tests too, with the checks of .clang-tidy. Files are read in groups, as in the
# build; a group that has passed is read again only after a change that reaches it. FILES=core/raft picks a folder.
cd "$(dirname "$0")/../.." || exit 1
command -v clang-tidy-22 >/dev/null || { echo "skipped: clang-tidy-22 is not installed"; exit 0; }
units=$(mktemp -d)
trap 'rm -rf "$units"' EXIT
# shellcheck disable=SC2086  # FILES is a list
find ${FILES:-core store net agent cli tests} -name '*.cpp' | LC_ALL=C sort |
  awk -v depth=2 -v most=96 -v test_depth=4 -v most_tests=64 -v apart=core/base/json.cpp -f .make/groups.awk |
  while IFS=: read -r object sources; do
    # shellcheck disable=SC2046  # no file here has a space in its name
    .make/group_source.sh $(echo "$sources" | tr : ' ') >"$units/$(echo "$object" | tr / _).cpp"
  done
# Huge pages, as for the compilers (.make/flags.mk).
export GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.top_pad=67108864
key=$({ clang-tidy-22 --version; cat .clang-tidy; } | grep -v 'Host CPU' | sha256sum)
library=--gcc-install-dir=$(dirname "$(g++ -print-libgcc-file-name)")
code=0
# tidy PATTERN FLAG: reads the units whose names match.
tidy() {
  # shellcheck disable=SC2046  # one flag a line
  find "$units" -name "$1" -print0 | xargs -0 -P "$(nproc)" -I FILE tests/lint/cached.sh "$key" FILE \
    clang-tidy-22 --quiet --config-file=.clang-tidy FILE -- $(cat compile_flags.txt) "$library" -w "$2" 2>>"$units/errors" || code=1
}
# See WITH_RAPIDJSON in .make/flags.mk.
tidy core_base_json.o.cpp -fdelayed-template-parsing
rm -f "$units/core_base_json.o.cpp"
tidy '*.cpp' -DCATCH_CONFIG_ENABLE_BENCHMARKING
[ "$code" = 0 ] || grep -v 'warnings\{0,1\} generated\|^Suppressed\|^Use -header-filter' "$units/errors"
exit "$code"
