#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# deb.sh BINARY FOLDER: makes FOLDER/nomad-cpp_VERSION_ARCH.deb of the program of `make dist`, and prints its path.
# VERSION: default that of the source, and of the commit where git knows it, so that a later one counts as newer.
# LICENSES: a file with the terms of what is linked in.
set -eu
binary=$1 folder=$2
here=$(dirname "$0")
root=$here/../..
architecture=${ARCH:-$(dpkg --print-architecture)}
maintainer='nomad-cpp authors <authors@nomad-cpp.example>'
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(date +%s)}
export SOURCE_DATE_EPOCH LC_ALL=C
if [ -z "${VERSION:-}" ]; then
  VERSION=$(sed -n 's/.*kOwnVersion = "\(.*\)";/\1/p' "$root/core/base/version.cpp")
  commit=$(TZ=UTC git -C "$root" log -1 --format=%cd.%h --abbrev=8 --date=format-local:%Y%m%d%H%M%S 2>/dev/null || true)
  [ -z "$commit" ] || VERSION=$VERSION+$commit
fi
umask 022
tree=$(mktemp -d)
trap 'rm -rf "$tree"' EXIT
chmod 755 "$tree"

DESTDIR=$tree PREFIX=/usr SYSCONFDIR=/etc "$here/install.sh" "$binary"
find "$tree/usr/share/man" -type f -exec gzip -9n {} +
docs=$tree/usr/share/doc/nomad-cpp
install -D -m 644 "$here/copyright" "$docs/copyright"
[ -z "${LICENSES:-}" ] || gzip -9nc "$LICENSES" >"$docs/LICENSES.txt.gz"
printf 'nomad-cpp (%s) unstable; urgency=medium\n\n  * See /usr/share/doc/nomad/operating/upgrading.md.\n\n -- %s  %s\n' \
  "$VERSION" "$maintainer" "$(date -uR -d "@$SOURCE_DATE_EPOCH")" | gzip -9n >"$docs/changelog.gz"
install -D -m 644 "$here/lintian-overrides" "$tree/usr/share/lintian/overrides/nomad-cpp"
size=$(find "$tree" -type f -printf '%s\n' | awk '{ sum += int(($1 + 1023) / 1024) } END { print sum }')
mkdir "$tree/DEBIAN"
install -m 755 "$here"/deb/* "$tree/DEBIAN/"
(cd "$tree" && find etc -type f | sort | sed 's#^#/#' >DEBIAN/conffiles && find usr -type f | sort | xargs md5sum >DEBIAN/md5sums)
cat >"$tree/DEBIAN/control" <<END
Package: nomad-cpp
Version: $VERSION
Architecture: $architecture
Maintainer: $maintainer
Installed-Size: $size
Depends: libc6 (>= 2.34)
Recommends: ca-certificates, nftables (>= 1.0.2), wireguard-go, restic (>= 0.14), btrfs-progs, git, libmimalloc2.0, crun | runc, golang-github-containers-common, apparmor, tini
Suggests: buildah, openssh-client
Replaces: nomad (<< 1.10.1)
Section: admin
Priority: optional
Description: cluster scheduler
 Runs programs on the machines of a cluster: as a server it decides where, as
 a client it starts and watches them. It takes the job files, the commands and
 the HTTP API of HashiCorp Nomad.
END
find "$tree" -exec touch -h -d "@$SOURCE_DATE_EPOCH" {} +
mkdir -p "$folder"
package=$folder/nomad-cpp_${VERSION}_$architecture.deb
dpkg-deb --root-owner-group -Zxz -z3 --build "$tree" "$package" >/dev/null
echo "$package"
