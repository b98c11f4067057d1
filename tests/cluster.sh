#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# The scenarios of tests/real that are quick and need only packages of Debian.
exec python3 -B tests/real/run.py five-hosts refusals renewal calm job-logs batches gapless no-engine crun images power-cuts
