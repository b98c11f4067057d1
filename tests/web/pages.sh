#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# The web pages in a browser; see README.md. Ends with "N passed, N failed".
command -v node >/dev/null || { printf 'skipped: nodejs is not installed\n0 passed, 0 failed\n'; exit 0; }
exec node "$(dirname "$0")/pages.mjs" "$@"
