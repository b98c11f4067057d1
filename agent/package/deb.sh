#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# deb.sh BINARY FOLDER: makes FOLDER/nomad_VERSION_ARCHITECTURE.deb and prints its path. Needs dpkg-deb and no network.
# VERSION: default that of the source, and of the commit where git knows it, so that a later one counts as newer.
set -eu
binary=$1 folder=$2
here=$(dirname "$0")
root=$here/../..
architecture=$(dpkg --print-architecture)
if [ -z "${VERSION:-}" ]; then
  VERSION=$(sed -n 's/.*kVersion = "\(.*\)";/\1/p' "$root/core/base/version.h")
  commit=$(git -C "$root" log -1 --format=%cd.%h --date=format:%Y%m%d%H%M%S 2>/dev/null || true)
  [ -z "$commit" ] || VERSION=$VERSION+$commit
fi
tree=$(mktemp -d)
trap 'rm -rf "$tree"' EXIT
chmod 755 "$tree"

# The packages of the libraries that the program is linked with, and from which of their versions on it runs: what each
# package says of itself for this.
dependencies() {
  for library in $(ldd "$binary" | sed -n 's/^\t\(.*\) => \(\/.*\) (.*/\1=\2/p'); do
    package=$(dpkg -S "$(readlink -f "${library#*=}")" "${library#*=}" 2>/dev/null | sed -n '1s/:.*//p')
    [ -n "$package" ] || continue
    name=${library%%.so*} version=${library%%=*}
    version=${version#*.so.}
    said=$(cat /var/lib/dpkg/info/"$package".shlibs /var/lib/dpkg/info/"$package":"$architecture".shlibs 2>/dev/null |
      awk -v name="$name" -v version="$version" '$1 == name && $2 == version { sub(/^[^ ]+ [^ ]+ /, ""); print; exit }')
    echo "${said:-$package}"
  done | sort -u | paste -sd, | sed 's/,/, /g'
}

DESTDIR=$tree PREFIX=/usr SYSCONFDIR=/etc "$here/install.sh" "$binary"
find "$tree/usr/share/man" -type f -exec gzip -9n {} +
install -m 644 "$here/copyright" "$tree/usr/share/doc/nomad/copyright"
mkdir "$tree/DEBIAN"
install -m 755 "$here"/deb/* "$tree/DEBIAN/"
(cd "$tree" && find etc -type f | sed 's#^#/#' >DEBIAN/conffiles && find usr -type f -exec md5sum {} + >DEBIAN/md5sums)
cat >"$tree/DEBIAN/control" <<END
Package: nomad
Version: $VERSION
Architecture: $architecture
Maintainer: the authors of nomad <nomad@localhost>
Installed-Size: $(du -sk --exclude=DEBIAN "$tree" | cut -f1)
Depends: $(dependencies)
Recommends: libmimalloc2.0, libcurl4, libarchive13
Suggests: git, containernetworking-plugins, iptables
Section: admin
Priority: optional
Description: cluster agent
 Runs programs on the machines of a cluster: as a server it decides where, as
 a client it starts and watches them. It takes the job files, the commands and
 the HTTP API of HashiCorp Nomad.
END
mkdir -p "$folder"
package=$folder/nomad_${VERSION}_$architecture.deb
dpkg-deb --root-owner-group --build "$tree" "$package" >/dev/null
echo "$package"
