#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# .make/group_source.sh FILE...: prints a source that compiles all of them at once. Each test file gets a namespace,
# named by its path, so that two may use the same name; what they include must then be there before.
set -eu
case $1 in
*_test.cpp) grep -h '^#include' "$@" | LC_ALL=C sort -u ;;
esac
for file; do
  case $file in
  *_test.cpp) printf 'namespace %s {\n#include "%s"\n}\n' "$(echo "${file%.cpp}" | tr -c 'a-z0-9\n' _)" "$file" ;;
  *) printf '#include "%s"\n' "$file" ;;
  esac
done
