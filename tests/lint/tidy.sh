#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# clang-tidy over all code, tests too, with the checks of .clang-tidy. The files of a folder are read as one, which
# takes half the time, and finds names in unnamed namespaces that clash. FILES=core/raft picks a folder.
cd "$(dirname "$0")/../.." || exit 1
command -v clang-tidy >/dev/null || { echo "skipped: clang-tidy is not installed"; exit 0; }
units=$(mktemp -d)
trap 'rm -rf "$units"' EXIT
number=0
find ${FILES:-core store net agent cli tests} -name '*.cpp' | LC_ALL=C sort | awk -v most=96 -v most_tests=99 -v out="$units" -f tests/together.awk |
  while IFS= read -r unit; do
    number=$((number + 1))
    # shellcheck disable=SC2046  # no file here has a space in its name
    set -- $(echo "${unit#*:}" | tr : ' ')
    case $1 in
    tests/*_test.cpp) tests/together.sh "$@" ;;
    *) printf '#include "%s"\n' "$@" ;;
    esac >"$units/$number.cpp"
  done
find "$units" -maxdepth 1 -name '*.cpp' | xargs -P "$(nproc)" -I FILE clang-tidy --quiet --config-file=.clang-tidy FILE -- \
  -std=c++20 -w -I. -isystem /usr/share/include/llhttp -DSPDLOG_COMPILED_LIB -DSPDLOG_FMT_EXTERNAL -DCATCH_CONFIG_ENABLE_BENCHMARKING 2>"$units/errors"
code=$?
[ "$code" = 0 ] || grep -v 'warnings\{0,1\} generated\|^Suppressed\|^Use -header-filter' "$units/errors"
exit "$code"
