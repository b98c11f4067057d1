#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# tests/without_services.sh apt-get|dpkg ARGUMENT...: installs packages, and leaves their services disabled and stopped.
# Debian's packages enable and start them, but the tests run their own Docker, PostgreSQL and so on. For the packages'
# scripts, this file takes the place of the programs that control services. No setting of the machine is changed for that.
set -eu
system=/usr/sbin:/usr/bin:/sbin:/bin
name=${0##*/}
case $name in
deb-systemd-invoke | invoke-rc.d | systemctl | pg_createcluster) exit 0 ;;
deb-systemd-helper | update-rc.d)
  # The service is recorded as disabled. Without a record, the package's next upgrade would enable it.
  for word; do
    shift
    case $name:$word in
    deb-systemd-helper:enable) word=update-state ;;
    update-rc.d:defaults) word=defaults-disabled ;;
    esac
    set -- "$@" "$word"
  done
  exec env PATH=$system "$name" "$@"
  ;;
esac

links=$(mktemp -d)
trap 'rm -rf "$links"' EXIT
for name in deb-systemd-invoke invoke-rc.d systemctl pg_createcluster deb-systemd-helper update-rc.d; do
  ln -s "$(realpath "$0")" "$links/$name"
done
# apt gives dpkg a PATH of its own.
[ "$1" != apt-get ] || set -- "$@" -o "DPkg::Path=$links:$system"
PATH=$links:$system NEEDRESTART_SUSPEND=1 "$@"
