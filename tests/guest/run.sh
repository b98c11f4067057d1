#!/bin/bash
# SPDX-License-Identifier: MPL-2.0
# run.sh NOMAD [PARTS]: packs the program and tries the package on a machine of its own, see README.md. Ends with
# "N passed, N failed"; without root or on another processor than x86-64, "skipped: reason" comes before it.
binary=$(realpath "$1")
previous=${PREVIOUS:+$(realpath -m "$PREVIOUS")}
cd "$(dirname "$0")/../.." || exit 1
folder=build/guest
skip() { echo "skipped: $*"; echo "0 passed, 0 failed"; [ -z "${REQUIRE_PROGRAMS:-}" ]; exit; }
fail() { echo "FAILED $*"; echo "0 passed, 1 failed"; exit 1; }

[ "$(uname -m)" = x86_64 ] || skip "the machine for package tests is an x86_64 one"
[ "$(id -u)" = 0 ] || skip "making a machine needs root"
tests/deps.sh qemu-system-x86 mmdebstrap e2fsprogs || fail "cannot install the tools"

# The same program in the package of release 0.2, which had another name, and in today's.
packages=$folder/packages
rm -rf "$packages"
mkdir -p "$packages"
released=$packages/released
mkdir "$released"
git archive 560dd308 agent/package core/base/version.h docs | tar -x -C "$released" || fail "the git history lacks release 0.2"
old=$("$released/agent/package/deb.sh" "$binary" "$packages") || fail "cannot pack $binary"
new=$(agent/package/deb.sh "$binary" "$packages") || fail "cannot pack $binary"
cp "$old" "$packages/old.deb"
cp "$new" "$packages/new.deb"

needed_by() { dpkg-deb -f "$1" Depends | tr ',' '\n' | sed 's/^ *//; s/ .*//'; }
needed_by_old=$(needed_by "$old")
# The script of 0.2 also names the libraries of a program that was not linked for a release.
libraries_of() { needed_by "$("$released/agent/package/deb.sh" "$1" "$(mktemp -d -p "$packages")")"; }
out=$(mktemp)
trap 'rm -f "$out"' EXIT
passed=0
failed=0

try_on() {  # RELEASE CHECKS [PACKAGES [FILE...]]
  local machine=$folder/$1 needed="${3:-} crun golang-github-containers-common nftables apparmor busybox-static" made_of
  made_of=$(cat tests/guest/machine.sh - <<<"$needed" | sha256sum)
  if [ "$(cat "$machine/made-of" 2>/dev/null)" != "$made_of" ]; then
    RELEASE=$1 tests/guest/machine.sh make "$machine" $needed >"$folder/make.log" 2>&1 ||
      { tail -n 5 "$folder/make.log"; fail "no machine could be made of Debian's packages"; }
    echo "$made_of" >"$machine/made-of"
  fi
  tests/guest/machine.sh run "$machine" tests/guest/{"$2",lib.sh,jobs} "$packages"/{old,new}.deb "${@:4}" tests/demo/pack_busybox.sh | stdbuf -oL tr -d '\r' | tee "$out"
  passed=$((passed + $(grep -c '^ok ' "$out")))
  failed=$((failed + $(grep -c '^FAILED ' "$out")))
  grep -qx 'all checks were made' "$out" || { echo "the machine ended too early; its console: $machine/console"; failed=$((failed + 1)); }
}
this_debian=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
for part in ${2:-package signals standby maintenance upgrade network}; do
  case $part in
    package) try_on bookworm checks.sh "$needed_by_old btrfs-progs" ;;
    signals) try_on trixie signal_checks.sh ;;
    standby) try_on bookworm standby_checks.sh "$needed_by_old btrfs-progs" ;;
    maintenance)  # The next release needs the libraries of the Debian on which it was linked.
      next=${NOMAD_NEXT_BIN:-build/release/nomad-next}
      mv "$(VERSION=99.0.0 agent/package/deb.sh "$next" "$packages")" "$packages/next.deb" || fail "cannot pack $next"
      try_on "$this_debian" maintenance_checks.sh "$(libraries_of "$next") btrfs-progs" "$packages/next.deb"
      ;;
    upgrade)
      last=${NOMAD_RELEASED_BIN:-build/nomad-5098d0cc7}
      mkdir "$packages/last"
      git archive 5098d0cc7 agent/package core/base/version.cpp docs | tar -x -C "$packages/last" || fail "the git history lacks release 0.6"
      cp "${previous:-$("$packages/last/agent/package/deb.sh" "$last" "$packages/last")}" "$packages/last.deb" || fail "cannot pack $last"
      try_on "$this_debian" upgrade_checks.sh "$(libraries_of "$last") postgresql wireguard-go" "$packages/last.deb"
      ;;
    network)
      tests/guest/network.sh "$binary" | tee "$out" | grep --line-buffered -v ' passed, '
      passed=$((passed + $(grep -c '^ok ' "$out")))
      failed=$((failed + $(tail -n 1 "$out" | awk '{ print $3 }')))
      ;;
    *) fail "no part is called $part; there are package, signals, standby, maintenance, upgrade and network" ;;
  esac
done
echo "$passed passed, $failed failed"
[ "$failed" = 0 ]
