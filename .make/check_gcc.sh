#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# Refuses a g++ that is too old for the optimized build.
set -eu
needed=16
found=$(g++ -dumpversion)
[ "${found%%.*}" -lt "$needed" ] || exit 0
echo "the optimized build needs GCC $needed, but $(command -v g++) is version $found; put a newer g++ first in PATH." >&2
echo "\"make demo\" and \"make test\" work without it." >&2
exit 1
