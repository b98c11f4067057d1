#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# tests/deps.sh [--tests] [PACKAGE...]: installs the Debian packages that building needs, and those named. Without
# root it names the command. --tests adds the programs that `make test-all` runs; a test whose program cannot be
# installed skips. The services of the packages stay disabled.
set -eu
release=$(sed -n 's/^VERSION_ID="\([0-9]*\).*/\1/p' /etc/os-release)
libraries=$(awk -v release="${release:-99}" '!/^#/ && $3 <= release + 0 { print $2 }' "$(dirname "$0")/../.make/libraries.txt")
required="binutils make ccache git patch $libraries rapidjson-dev catch2 esbuild node-mithril node-xterm
  libjs-codemirror sqlite3 curl openssl iproute2 busybox-static mount procps python3 containernetworking-plugins iptables nftables restic"
programs="runc golang-github-containers-common docker.io docker-registry apache2-utils podman
  default-jre-headless qemu-system-x86 seabios postgresql python3-grpcio python3-protobuf faketime chromium-headless-shell"
if [ "$release" = 12 ]; then
  required="$required node-llhttp"
  optional="libmimalloc2.0" # makes servers faster
else
  programs="$programs docker-cli"
  optional=""
fi
# Where the kernel has AppArmor, a container does not start without its profile.
[ ! -e /sys/kernel/security/apparmor/profiles ] || optional="$optional apparmor"
if [ "${1:-}" = --tests ]; then
  optional="$optional $programs"
  shift
fi

# Prints those of the packages that are not installed, each after a space.
missing() {
  dpkg-query -W -f '${db:Status-Status} ${Package}\n' 2>/dev/null | awk -v wanted="$*" '
    $1 == "installed" { known[$2] }
    END { count = split(wanted, names); for (i = 1; i <= count; ++i) if (!(names[i] in known)) { known[names[i]]; printf " %s", names[i] } }'
}
# shellcheck disable=SC2086  # lists
required=$(missing $required "$@")
# shellcheck disable=SC2086
optional=$(missing $optional)
[ -n "$required$optional" ] || exit 0

install="apt-get install -y --no-install-recommends"
if [ "$(id -u)" != 0 ]; then
  [ -n "$required" ] || exit 0
  echo "missing packages; run: sudo apt-get update && sudo $install$required" >&2
  exit 1
fi
echo "installing:$required$optional"
export DEBIAN_FRONTEND=noninteractive
# Tests run side by side, and another may be using apt. An update cannot wait for its lock; the installation can, and
# says so if the lists are too old. --no-remove protects a Docker or a runtime from another source.
apt-get update -qq || true
# shellcheck disable=SC2086
add() { "$(dirname "$0")/without_services.sh" $install --no-remove -o DPkg::Lock::Timeout=300 "$@"; }
# shellcheck disable=SC2086
[ -z "$required" ] || add $required >/dev/null
# shellcheck disable=SC2086
[ -z "$optional" ] || add $optional >/dev/null 2>&1 || for package in $optional; do
  add "$package" >/dev/null || echo "$package cannot be installed; continuing without it"
done
