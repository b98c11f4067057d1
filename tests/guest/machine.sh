#!/bin/bash
# SPDX-License-Identifier: MPL-2.0
# machine.sh make FOLDER PACKAGE...   makes a Debian machine with these packages: FOLDER/{disk,kernel,initrd}
# machine.sh run FOLDER FILE...       starts a copy of it, which runs the first FILE after each of its starts, as root and
#                                     with the others beside it, and prints what that prints. The machine ends by itself.
# RELEASE: the code name of the Debian release to make.
set -eu
release=${RELEASE:-bookworm}
words="root=/dev/vda rw console=ttyS0 no_timer_check quiet panic=1"  # on a busy host, the check of the timer would panic
words+=" mitigations=off norandmaps init_on_alloc=0"  # these are slow on an emulated processor
system=systemd,systemd-sysv,dbus,udev,kmod,iproute2,procps,curl,jq,netbase
# A hook of mmdebstrap, whose apt knows the packages of the machine's release.
download_kernel='cd "$1" && export APT_CONFIG=$MMDEBSTRAP_APT_CONFIG &&
  apt-get -qq download $(apt-cache depends linux-image-cloud-amd64 | grep -om 1 "linux-image-[0-9].*")'

fill_tree() {  # of files and packages
  local tree=$1
  shift
  unshare --mount --propagation private mmdebstrap --quiet --mode=root --variant=minbase --format=directory --dpkgopt=force-unsafe-io \
    --customize-hook="$download_kernel" --include="$system,$(printf '%s\n' "$@" | paste -sd,)" "$release" "$tree"
  rm -rf "$tree"/usr/share/{doc,locale}/* "$tree"/var/lib/apt/lists/* "$tree"/var/cache/apt/*
  echo guest >"$tree/etc/hostname"
  printf '127.0.0.1 localhost\n127.0.1.1 guest\n' >"$tree/etc/hosts"
  : >"$tree/etc/resolv.conf"
  echo '/dev/vda / ext4 defaults 0 1' >"$tree/etc/fstab"
  printf '[Match]\nName=e*\n[Network]\nAddress=10.0.2.15/24\nGateway=10.0.2.2\n' >"$tree/etc/systemd/network/lan.network"
  cat >"$tree/etc/systemd/system/errand.service" <<'END'
[Unit]
After=multi-user.target
[Service]
Type=exec
StandardOutput=file:/dev/ttyS1
StandardError=inherit
ExecStart=/bin/bash -c 'mkdir -p /run/errand && tar -xf /dev/vdb -C /run/errand && cd /run/errand && exec bash ./main'
KillMode=mixed
TimeoutStopSec=3
[Install]
WantedBy=graphical.target
END
  systemctl --quiet --root="$tree" enable errand.service systemd-networkd.service
  systemctl --quiet --root="$tree" mask getty@tty1.service serial-getty@ttyS0.service apt-daily.timer apt-daily-upgrade.timer e2scrub_all.timer \
    e2scrub_reap.service fstrim.timer systemd-networkd-wait-online.service
}

# The kernel's package is only unpacked, and its initrd made here: one that knows this machine's disk and no other.
add_kernel() {
  local folder=$1 tree=$1/tree work=$1/work modules version
  mkdir -p "$work/initrd"/{bin,dev,proc,sys,modules,new}
  dpkg-deb -x "$tree"/linux-image-*.deb "$work"
  rm "$tree"/linux-image-*.deb
  modules=$(find "$work" -path '*/lib/modules')  # below /usr from Debian 13 on
  version=$(ls "$modules")
  mv "$work/boot/vmlinuz-$version" "$folder/kernel"
  mkdir -p "$tree/usr/lib/modules"
  mv "$modules/$version" "$tree/usr/lib/modules/"
  chroot "$tree" depmod "$version"
  cp /bin/busybox "$work/initrd/bin/"
  for module in virtio_pci virtio_blk crc32c_generic ext4; do chroot "$tree" modprobe -S "$version" --show-depends "$module" || true; done |
    awk '$1 == "insmod" && !seen[$2]++ { print $2 }' | while read -r file; do
      xz -dcf "$tree$file" >"$work/initrd/modules/$(basename "$file" .xz)"
      echo "/modules/$(basename "$file" .xz)" >>"$work/initrd/order"
    done
  cat >"$work/initrd/init" <<'END'
#!/bin/busybox sh
export PATH=/bin
busybox mount -t devtmpfs dev /dev
for module in $(busybox cat /order); do busybox insmod "$module"; done
busybox mount -t ext4 /dev/vda /new && busybox mount --move /dev /new/dev
exec busybox switch_root /new /sbin/init
END
  chmod 755 "$work/initrd/init"
  (cd "$work/initrd" && find . | busybox cpio -o -H newc 2>/dev/null | gzip -1) >"$folder/initrd"
}

make() {
  local folder=$1
  shift
  rm -rf "$folder"
  mkdir -p "$folder"
  fill_tree "$folder/tree" "$@"
  add_kernel "$folder"
  mke2fs -q -t ext4 -d "$folder/tree" "$folder/disk.new" 4G
  rm -rf "$folder/tree" "$folder/work"
  mv "$folder/disk.new" "$folder/disk"  # last: whoever finds it has all
}

run() {
  local folder=$1 work
  shift
  work=$(mktemp -d "$folder/run.XXXXXX")
  trap "rm -rf '$work'" EXIT
  mkdir "$work/in"
  cp -a "$@" "$work/in/"
  mv "$work/in/$(basename "$1")" "$work/in/main"
  tar -cf "$work/errand" -C "$work/in" .
  truncate -s %512 "$work/errand"
  cp --sparse=always "$folder/disk" "$work/disk"
  timeout -k 5 "${LIMIT:-1200}" qemu-system-x86_64 -accel "${ACCEL:-tcg,thread=multi}" -cpu qemu64 -smp 2 -m "${MEMORY:-1536}" \
    -nodefaults -display none -kernel "$folder/kernel" -initrd "$folder/initrd" -append "$words" \
    -drive "file=$work/disk,format=raw,if=virtio,cache=unsafe" -drive "file=$work/errand,format=raw,if=virtio,readonly=on" \
    -netdev user,id=lan,restrict=on -device virtio-net-pci,netdev=lan,romfile= -device virtio-rng-pci \
    -serial "file:$folder/console" -serial stdio </dev/null
}

case ${1:-} in
  make | run) "$@" ;;
  *) sed -n '3,6p' "$0" >&2; exit 2 ;;
esac
