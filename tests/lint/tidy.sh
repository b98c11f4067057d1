#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# clang-tidy over all code, tests too, with the checks of .clang-tidy. Files are read in groups, as in the
# build; a group that has passed is read again only after a change that reaches it. FILES=core/raft picks a folder.
cd "$(dirname "$0")/../.." || exit 1
for program in clang-tidy-22 clang++-22; do
  command -v "$program" >/dev/null || { echo "skipped: $program is not installed"; exit 0; }
done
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
flags="$(cat compile_flags.txt) $library -w -DCATCH_CONFIG_ENABLE_BENCHMARKING"
# tidy PATTERN FLAG...: reads the units whose names match, the largest first, and removes them.
tidy() {
  pattern=$1
  shift
  # shellcheck disable=SC2086  # a list
  find "$units" -name "$pattern" -printf '%s %p\n' | sort -rn | cut -d' ' -f2 | xargs -P "$(nproc)" -I FILE tests/lint/cached.sh "$key" FILE \
    clang-tidy-22 --quiet --config-file=.clang-tidy FILE -- $flags "$@" 2>>"$units/errors" || code=1
  find "$units" -name "$pattern" -delete
}
# precompile NAME HEADER...: the headers that most units include are parsed once, as in the build.
precompile() {
  name=$1
  shift
  printf '#include "%s"\n' core/base/precompiled.h core/model/precompiled.h "$@" >"$units/$name.h"
  # shellcheck disable=SC2086  # a list
  clang++-22 $flags -xc++-header -fpch-instantiate-templates "$units/$name.h" -o "$units/$name.pch" || exit 1
}
# See WITH_RAPIDJSON in .make/flags.mk.
tidy core_base_json.o.cpp -fdelayed-template-parsing
precompile test catch2/catch.hpp
tidy '*_tests-*.cpp' -include-pch "$units/test.pch"
precompile model
tidy '*.cpp' -include-pch "$units/model.pch"
[ "$code" = 0 ] || grep -v 'warnings\{0,1\} generated\|^Suppressed\|^Use -header-filter' "$units/errors"
exit "$code"
