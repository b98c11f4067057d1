#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# .make/progress.sh VARIANT WEIGHT TEXT STEPS TOTAL BEGAN JOBS [EARLIER...]: announces a step of the build, with an
# estimate of the time that is left. The build has STEPS steps, whose weights add up to TOTAL, and runs JOBS at a time.
# It began at the Unix time BEGAN. EARLIER has the weights of the steps that were started before this one.
set -eu
variant=$1 text=$3 steps=$4 total=$5 elapsed=$(($(date +%s) - $6)) jobs=$7
shift 7
number=$(($# + 1))
finished=0
# The last ones still run, and count as half done.
while [ $# -gt 0 ]; do
  finished=$((finished + ($# < jobs ? $1 / 2 : $1)))
  shift
done
left=""
if [ "$elapsed" -ge 10 ] && [ "$finished" -gt $((total / 50)) ] && [ "$finished" -lt "$total" ]; then
  seconds=$((elapsed * (total - finished) / finished))
  left=", about $(((seconds + 30) / 60)) min left"
  [ "$seconds" -ge 90 ] || left=", about $((seconds / 10 * 10 + 10)) s left"
fi
echo "  [$number/$steps$left] $variant $text"
