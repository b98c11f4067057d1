#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# Runs shellcheck, ruff and ESLint over all scripts except those of unlinted.txt, which are older than these linters.
cd "$(dirname "$0")/../.." || exit 1
bad=0
PATH=$PATH:$PWD/build/others/ruff/bin

scripts() {
  find .ci .make core store net agent cli tests docs -type f \( "$@" \) | grep -vxFf tests/lint/unlinted.txt
}
# check LINTER FILES OPTION...
check() {
  linter=$1
  files=$2
  shift 2
  [ -n "$files" ] || return 0
  command -v "$linter" >/dev/null || { echo "skipped: $linter is not installed"; return 0; }
  echo "$files" | xargs "$linter" "$@" || bad=1
}

# Debian 12 has no ruff.
if ! command -v ruff >/dev/null && command -v micromamba >/dev/null; then
  micromamba create -y -q -p "$PWD/build/others/ruff" --override-channels -c conda-forge ruff >/dev/null 2>&1
fi
check shellcheck "$(scripts -name '*.sh' -o -path .ci/run)" --external-sources
check ruff "$(scripts -name '*.py')" check --quiet --no-cache --isolated --select E4,E7,E9,F,B
# For a Node.js that is not Debian's.
export NODE_PATH=/usr/share/nodejs:/usr/lib/nodejs
check eslint "$(scripts -name '*.js' -o -name '*.mjs')" --no-eslintrc --format unix --config tests/lint/eslint.json
exit $bad
