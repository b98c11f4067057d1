#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# install.sh BINARY: puts the program and what belongs to it below $DESTDIR. A configuration that is there stays.
# PREFIX (default /usr/local); SYSCONFDIR (default /etc below /usr and /usr/local, else $PREFIX/etc).
set -eu
binary=$1
PREFIX=${PREFIX:-/usr/local}
case $PREFIX in
  /usr | /usr/local) SYSCONFDIR=${SYSCONFDIR:-/etc} ;;
  *) SYSCONFDIR=${SYSCONFDIR:-$PREFIX/etc} ;;
esac
zsh=site-functions
[ "$PREFIX" != /usr ] || zsh=vendor-completions  # those of packages
to=${DESTDIR:-}$PREFIX
settings=${DESTDIR:-}$SYSCONFDIR/nomad.d
docs=share/doc/nomad
here=$(dirname "$0")
root=$here/../..

put() { install -D -m "$1" "$2" "$3"; }
# The same, with the folders of this installation written in.
fill() {
  put 644 "$1" "$2"
  sed -i -e "s#@BIN@#$PREFIX/bin#g" -e "s#@SYSCONF@#$SYSCONFDIR#g" -e "s#@DOC@#$PREFIX/$docs#g" "$2"
}

put 755 "$binary" "$to/bin/nomad"
fill "$here/nomad.service" "$to/lib/systemd/system/nomad.service"
put 644 "$here/nomad-handover.service" "$to/lib/systemd/system/nomad-handover.service"
put 644 "$here/nomad-tasks.service" "$to/lib/systemd/system/nomad-tasks.service"
put 644 "$here/podman-scopes.conf" "$to/lib/systemd/system/libpod-.scope.d/nomad.conf"
put 644 "$here/completions/nomad.bash" "$to/share/bash-completion/completions/nomad"
put 644 "$here/completions/_nomad" "$to/share/zsh/$zsh/_nomad"
put 644 "$here/completions/nomad.fish" "$to/share/fish/vendor_completions.d/nomad.fish"
fill "$here/nomad.1" "$to/share/man/man1/nomad.1"
fill "$here/nomad-agent.8" "$to/share/man/man8/nomad-agent.8"
put 644 "$here/server-only.conf" "$to/$docs/examples/server-only.conf"
(cd "$root" && find docs -type f) | while read -r page; do put 644 "$root/$page" "$to/$docs/${page#docs/}"; done
# config/nomad.hcl names this path, and must not change: dpkg would stop each upgrade to ask whether to put it back.
ln -sf reference/agent-configuration.md "$to/$docs/configuration.md"
# The agent reads all of these files together, so ours would override the settings of a machine that has others.
configured=
for file in "$settings"/*.hcl "$settings"/*.json; do [ ! -e "$file" ] || configured=yes; done
for file in "$here"/config/*; do
  [ -z "$configured" ] || [ "${file##*/}" != nomad.hcl ] || continue
  [ -e "$settings/${file##*/}" ] || put 640 "$file" "$settings/${file##*/}"
done
