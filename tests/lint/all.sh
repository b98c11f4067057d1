#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# Every lint check; fails if one of them does. Ends with "N passed, N failed" like the tests.
cd "$(dirname "$0")/../.." || exit 1
[ "$(id -u)" != 0 ] || tests/deps.sh clang-format clang-22 clang-tidy-22 python3 shellcheck eslint
passed=0
failed=0
out=$(mktemp)
trap 'rm -f "$out"' EXIT
# With REQUIRE_PROGRAMS a check fails if its linter is missing.
passes() { "$@" >"$out" 2>&1 && { [ -z "${REQUIRE_PROGRAMS:-}" ] || ! grep -q '^skipped: ' "$out"; }; }
check() { if passes "$@"; then passed=$((passed + 1)); else failed=$((failed + 1)); echo "failed: $*"; fi; cat "$out"; }
check sh tests/lint/includes.sh
check python3 tests/lint/folders.py
check sh tests/lint/banned.sh
check sh tests/lint/paths.sh
check python3 tests/lint/flags.py
for rule in features limits sizes timers steps texts words links self_test; do check python3 -B "tests/lint/$rule.py"; done
spdx() { ! grep -rL 'SPDX-License-Identifier' core store net agent cli tests --include='*.h' --include='*.cpp' --include='*.sh' | grep .; }
check spdx
readmes() { bad=0; for d in $(find core store net agent cli tests docs -type d -not -path '*/data*' -not -path 'docs/*' -not -path 'tests/*/*'); do
  [ -n "$(find "$d" -maxdepth 1 -name '*.h' -o -maxdepth 1 -name '*.cpp' | head -n 1)" ] || continue
  [ -f "$d/README.md" ] || { echo "$d has no README.md"; bad=1; }; done; return $bad; }
check readmes
# A patch that does not apply would otherwise be found only by the next `make mutants`.
mutants() { bad=0; for patch in tests/mutants/*/*.patch; do git apply --check "$patch" || bad=1; done; return $bad; }
check mutants
check sh tests/lint/format.sh
check sh tests/lint/scripts.sh
echo "clang-tidy reads what has changed since it last passed; all code takes minutes"
check sh tests/lint/tidy.sh
echo "$passed passed, $failed failed"
[ "$failed" = 0 ]
