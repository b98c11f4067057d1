#!/bin/bash
# SPDX-License-Identifier: MPL-2.0
# network.sh NOMAD [SCENARIO...]: runs the scenarios of the cluster network in a machine whose kernel has WireGuard, and tries
# wireguard-go under the packaged service. Ends with "N passed, N failed". run.sh installs the tools, and calls this.
binary=$(realpath "$1")
shift
cd "$(dirname "$0")/../.." || exit 1
folder=build/guest/network
fail() { echo "FAILED $*"; echo "0 passed, 1 failed"; exit 1; }

needed=(python3 nftables iptables wireguard-tools wireguard-go busybox-static tcpdump openssl postgresql redis-server pebble lego)
mkdir -p "$folder"
made_of=$(cat tests/guest/machine.sh - <<<"${needed[*]}" | sha256sum)
if [ "$(cat "$folder/machine/made-of" 2>/dev/null)" != "$made_of" ]; then
  tests/guest/machine.sh make "$folder/machine" "${needed[@]}" >"$folder/make.log" 2>&1 ||
    { tail -n 5 "$folder/make.log"; fail "no machine could be made of Debian's packages"; }
  echo "$made_of" >"$folder/machine/made-of"
fi

files=$folder/files
rm -rf "$files"
mkdir -p "$files/tests"
cp -a tests/scenarios "$files/tests/"
cp -a docs "$files/"
cp "$(agent/package/deb.sh "$binary" "$folder")" "$files/new.deb" || fail "cannot pack $binary"
traefik=$(cd tests/scenarios && python3 -B -c 'from harness import programs; programs.install(["traefik"]); print(programs.path("traefik"))') ||
  fail "Traefik cannot be had"
cp "$traefik" "$files/traefik"
echo "${*:-tunnels tunnels-blocked shop-on-five-hosts}" >"$files/scenarios"

out=$(mktemp)
trap 'rm -f "$out"' EXIT
MEMORY=4096 LIMIT=${LIMIT:-3000} tests/guest/machine.sh run "$folder/machine" tests/guest/network_checks.sh "$files"/* | stdbuf -oL tr -d '\r' | tee "$out"
failed=$(grep -c '^FAILED ' "$out")
grep -qx 'all checks were made' "$out" || { echo "the machine ended too early; its console: $folder/machine/console"; failed=$((failed + 1)); }
echo "$(grep -c '^ok ' "$out") passed, $failed failed"
[ "$failed" = 0 ]
