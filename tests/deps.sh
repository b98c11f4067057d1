#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# Installs the Debian packages that building and testing need; without root, names the command. What only makes
# servers faster is installed too where that is possible. Arguments: more packages.
set -eu
packages="g++ make libuv1-dev libsqlitecpp-dev libsqlite3-dev sqlite3 rapidjson-dev libsodium-dev libre2-dev libyaml-dev libcrypt-dev libabsl-dev catch2 libwslay-dev libnghttp2-dev libssl-dev zlib1g-dev
  libspdlog-dev libfmt-dev ccache curl iproute2 busybox-static mount procps python3
  libarchive-dev git containernetworking-plugins iptables
  esbuild node-mithril node-xterm"
if grep -q '^VERSION_ID="12"' /etc/os-release; then
  packages="$packages node-llhttp"
  faster="libmimalloc2.0"
else
  packages="$packages libllhttp-dev libcatch2-dev tzdata-legacy"
  faster=""
fi

missing() {
  for package in "$@"; do
    dpkg-query -W -f '${Status}' "$package" 2>/dev/null | grep -q 'ok installed' || printf ' %s' "$package"
  done
}

needed=$(missing $packages "$@")
wanted=$(missing $faster)
[ -n "$needed$wanted" ] || exit 0
install="apt-get install -y --no-install-recommends"
if [ "$(id -u)" != 0 ]; then
  [ -n "$needed" ] || exit 0
  echo "missing packages; run: sudo $install$needed" >&2
  exit 1
fi
echo "installing:$needed$wanted"
export DEBIAN_FRONTEND=noninteractive
# Tests run side by side, and another may be using apt. An update cannot wait for its lock; the installation can, and
# says so if the lists are too old.
apt-get update -qq || true
install="$install -o DPkg::Lock::Timeout=300"
[ -z "$needed" ] || $install $needed >/dev/null
[ -z "$wanted" ] || $install $wanted >/dev/null || echo "servers are slower without:$wanted"
