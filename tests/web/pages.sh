#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# The web pages in a browser; see README.md. Ends with "N passed, N failed".
major=$(node --print 'parseInt(process.versions.node)' 2>/dev/null)
[ "${major:-0}" -ge 26 ] || { printf 'skipped: Node.js 26 is not installed\n0 passed, 0 failed\n'; exit 0; }
exec node "$(dirname "$0")/pages.mjs" "$@"
