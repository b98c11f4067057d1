#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# tests/fresh_machine.sh 12|13 COMMAND...: runs the command as a new user would, in a copy of this checkout on a Debian of
# that release with only git, make, and this machine's GCC and Node.js. A developer's machine has many more packages, and
# so hides those that the build forgets to install. Only the compiler cache is shared with this machine. Needs root.
# It also fails if the command has enabled a service there, or has tried to start one.
set -eu
usage() { echo "usage: $0 12|13 COMMAND..." >&2; exit 2; }
driver=$(realpath "$(command -v "$(g++ -v 2>&1 | sed -n 's/^COLLECT_GCC=//p')")")
case $driver in /usr/bin/*) echo "$0 needs a GCC in a folder of its own, not $driver" >&2; exit 2 ;; esac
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

# Node.js needs libatomic.
unshare --mount mmdebstrap --quiet --variant=minbase --dpkgopt=force-unsafe-io --include=git,make,libatomic1 "$suite" "$machine"
cat /etc/hosts >"$machine/etc/hosts"
# The same paths as here, because they are part of the keys of the compiler cache.
node=$(node --print process.execPath)
cp -a --parents "${driver%/bin/*}" "$machine"
for name in gcc g++; do cp -a "$(command -v $name)" "$machine/usr/local/bin"; done
case $(ldd "$node") in
*libnode*) cp -a --parents "${node%/bin/*}" "$machine" && ln -s "$node" "$machine/usr/local/bin" ;;
*) cp "$node" "$machine/usr/local/bin" ;;
esac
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
# shellcheck disable=SC2016  # for the inner shell
MACHINE=$machine CACHE=$cache unshare --mount --pid --fork --kill-child --mount-proc="$machine/proc" sh -ec '
  mount --rbind "$MACHINE" "$MACHINE"
  cd "$MACHINE"
  mount --bind "$CACHE" root/.cache/ccache
  mount --rbind /dev dev
  mount --rbind /sys sys
  pivot_root . mnt
  umount --lazy /mnt
  exec env -i -C /root/nomad HOME=/root PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "$@"' sh "$@"
services | diff "$work/services" - || { echo "failed: these services were enabled or started"; exit 1; }
