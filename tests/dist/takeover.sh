#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# Installs /new.deb over a package with the name and the maintainer of releases before 0.4. Runs in a bare Debian.
set -ex
mkdir -p /old/DEBIAN
printf 'Package: nomad\nVersion: 1.10.0\nArchitecture: all\nMaintainer: nomad <nomad@localhost>\nDescription: old\n' >/old/DEBIAN/control
touch /old/old-file
for script in prerm postrm; do
  printf '#!/bin/sh\ntouch /%s-ran\n' $script >/old/DEBIAN/$script
  chmod 755 /old/DEBIAN/$script
done
dpkg-deb --build /old /old.deb

dpkg -i /old.deb
head -c -100000 /new.deb >/truncated.deb
if dpkg -i /truncated.deb; then exit 1; fi
dpkg --purge nomad
rm /prerm-ran /postrm-ran

dpkg -i /old.deb
dpkg -i /new.deb
dpkg --purge nomad
[ ! -e /prerm-ran ] && [ ! -e /postrm-ran ]
