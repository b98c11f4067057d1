#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# tests/fresh_machine.sh [--tools] 12|13 COMMAND...: runs the command as a new user would, in a copy of this checkout on a
# Debian of that release with only git and make. A developer's machine has many more packages, and so hides those that
# the build forgets to install. Only the compiler cache is shared with this machine. Needs root.
# It also fails if the command has enabled a service there, or has tried to start one.
# --tools copies this machine's GCC and Node.js there, for the optimized build and the tests of the web pages.
set -eu
usage() { echo "usage: $0 [--tools] 12|13 COMMAND..." >&2; exit 2; }
driver=
if [ "${1:-}" = --tools ]; then
  shift
  driver=$(realpath "$(command -v "$(g++ -v 2>&1 | sed -n 's/^COLLECT_GCC=//p')")")
  case $driver in /usr/bin/*) echo "--tools needs a GCC in a folder of its own, not $driver" >&2; exit 2 ;; esac
fi
[ $# -ge 2 ] || usage
case $1 in
12) suite=bookworm ;;
13) suite=trixie ;;
*) usage ;;
esac
[ "$(id -u)" = 0 ] || { echo "$0 needs root, to make a root file system and enter it" >&2; exit 2; }
shift
cd "$(dirname "$0")/.."
tests/deps.sh mmdebstrap
cache=$(ccache --get-config cache_dir)
work=$(mktemp -d)
trap 'rm -rf --one-file-system "$work"' EXIT
trap 'exit 1' INT TERM
machine=$work/machine

unshare --mount mmdebstrap --quiet --variant=minbase --dpkgopt=force-unsafe-io --include=git,make "$suite" "$machine"
cat /etc/hosts >"$machine/etc/hosts"
if [ -n "$driver" ]; then
  cp -a "${driver%/bin/*}" "$machine/opt/gcc"
  for name in gcc g++; do
    printf '#!/bin/sh\nexec /opt/gcc/bin/%s --sysroot=/ "$@"\n' "$(basename "$driver" g++)$name" >"$machine/usr/local/bin/$name"
    chmod 755 "$machine/usr/local/bin/$name"
  done
  printf '%s\n' /opt/gcc/lib /opt/gcc/lib64 >"$machine/etc/ld.so.conf.d/00-gcc.conf"
  chroot "$machine" ldconfig
  ! command -v node >/dev/null || cp "$(node --print process.execPath)" "$machine/usr/local/bin"
fi
# No init runs there, so packages must not start their services.
cat >"$machine/usr/sbin/policy-rc.d" <<'POLICY'
#!/bin/sh
echo "$*" >>/started
exit 101 # forbidden
POLICY
chmod 755 "$machine/usr/sbin/policy-rc.d"
touch "$machine/started"
services() { (cd "$machine" && find etc -type l \( -path 'etc/systemd/*.wants/*' -o -path 'etc/rc*/S*' \) | sort && cat started); }
services >"$work/services"
git -c advice.detachedHead=false clone --quiet "file://$PWD" "$machine/root/nomad"
git diff --binary HEAD | git -C "$machine/root/nomad" apply --allow-empty
mkdir -p "$cache" "$machine/root/.cache/ccache"

# pivot_root and not chroot: container runtimes need the root to be that of the mount namespace.
# LANG is passed on because it is part of the keys of the compiler cache when earlier releases are built.
# shellcheck disable=SC2016  # for the inner shell
MACHINE=$machine CACHE=$cache unshare --mount --pid --fork --kill-child --mount-proc="$machine/proc" sh -ec '
  mount --rbind "$MACHINE" "$MACHINE"
  cd "$MACHINE"
  mount --bind "$CACHE" root/.cache/ccache
  mount --rbind /dev dev
  mount --rbind /sys sys
  pivot_root . mnt
  umount --lazy /mnt
  exec env -i -C /root/nomad HOME=/root ${LANG:+"LANG=$LANG"} PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "$@"' sh "$@"
services | diff "$work/services" - || { echo "failed: these services were enabled or started"; exit 1; }
