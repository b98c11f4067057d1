#!/bin/bash
# SPDX-License-Identifier: MPL-2.0
# run.sh FOLDER: tries the files of `make dist`; see README.md. Ends with "N passed, N failed".
dist=$(realpath "$1")
cd "$(dirname "$0")/../.." || exit 1
if [ "$(id -u) $(uname -m)" != "0 x86_64" ]; then
  printf 'skipped: trying the release needs root on x86-64\n0 passed, 0 failed\n'
  [ -z "${REQUIRE_PROGRAMS:-}" ]
  exit
fi
tests/deps.sh mmdebstrap lintian qemu-system-arm qemu-user podman runc || exit 1
work=$PWD/build/dist-test
mkdir -p "$work"
passed=0
failed=0
check() {
  what=$1
  shift
  if "$@" >"$work/out" 2>&1; then
    passed=$((passed + 1))
  else
    failed=$((failed + 1))
    tail -n 30 "$work/out"
    echo "failed: dist: $what"
  fi
}

needs_only_glibc() {
  ! readelf -d "$1" | grep NEEDED | grep -vE '\[(libc|libm|libresolv|ld-linux[-a-z0-9]*)\.so' &&
    ! readelf -V "$1" | grep -E 'GLIBC_2\.(3[5-9]|[4-9][0-9])'
}
hardened() {
  readelf -d "$1" | grep -q 'NOW.*PIE' && readelf -lW "$1" | grep -q 'GNU_STACK.* RW ' && readelf -W --dyn-syms "$1" | grep -q __stack_chk_fail
}
knows_lines() { readelf -p .gnu_debuglink "$1" | grep -q "${1##*/}.debug" && readelf -S "$1.debug" | grep -q debug_line; }
for arch in amd64 arm64; do
  file=$dist/nomad-linux-$arch
  check "$arch needs only glibc 2.34" needs_only_glibc "$file"
  check "$arch is hardened" hardened "$file"
  check "$arch has a debug file" knows_lines "$file"
  check "$arch: lintian finds no error" lintian --fail-on error "$dist"/*_"$arch".deb
  echo "$arch: $(du -m "$file" | cut -f 1) MiB"
done
check "the checksums hold" env -C "$dist" sha256sum -c SHA256SUMS

inside() { unshare --mount --net --pid --fork --kill-child "$@"; }
bare() {
  root=$work/$1
  [ -d "$root.clean" ] || { unshare --mount mmdebstrap --quiet --variant=essential "$1" "$root.new" && mv "$root.new" "$root.clean"; } || return
  rm -rf "$root" && cp -a "$root.clean" "$root" && cp "$dist"/*_amd64.deb /bin/busybox tests/dist/job.sh "$root" &&
    rm -rf "$root/usr/share/zoneinfo" || return
  # shellcheck disable=SC2016 # for the inner shell
  inside sh -ec 'mount --bind "$0" "$0"; cd "$0"; mount -t proc proc proc; mount --rbind /sys sys; mount --rbind /dev dev
    mkdir old; pivot_root . old; /busybox umount -l /old; dpkg -i /*.deb; sh /job.sh /cluster' "$root"
}
check "a job runs on bare Debian 12" bare bookworm
check "a job runs on bare Debian 13" bare trixie

takeover() {
  root=$work/takeover
  rm -rf "$root" && cp -a "$work/bookworm.clean" "$root" && cp "$dist"/*_amd64.deb "$root/new.deb" &&
    cp tests/dist/takeover.sh "$root" && inside chroot "$root" sh /takeover.sh
}
check "the scripts of the earlier package are disabled only by an installation that succeeds" takeover

image() {
  podman=(podman --root "$work/podman" --runroot "$work/podman-run" --storage-driver vfs --cgroup-manager cgroupfs)
  "${podman[@]}" pull "oci-archive:$dist/nomad-linux-amd64.oci.tar" >"$work/image" &&
    "${podman[@]}" run --rm --network none --runtime runc --ulimit nofile=1024 --ulimit nproc=1024 "$(tail -n 1 "$work/image")" version | grep Release
}
check "the image runs" image

# An initramfs with busybox, glibc and the cluster of Debian 12. It moves to a tmpfs, which tasks can pivot from.
arm64_machine() {
  tree=$work/arm64
  [ -e "$work/arm64.debs/.done" ] || { agent/package/dist/sysroot.sh arm64 "$work/arm64.debs" busybox-static kernel && touch "$work/arm64.debs/.done"; } || return
  rm -rf "$tree" && mkdir -p "$tree"/root/{bin,usr/bin,proc,sys,dev,tmp,etc} "$tree/new" || return
  cp -a "$work"/arm64.debs/image/lib "$work/bookworm/cluster" "$tree/root" && cp tests/dist/job.sh "$work/arm64.debs/bin/busybox" "$tree/root" &&
    cp "$dist/nomad-linux-arm64" "$tree/root/usr/bin/nomad" && cp "$work/bookworm/etc/"{passwd,group} "$tree/root/etc" || return
  cat >"$tree/init" <<'END'
#!/root/busybox sh
/root/busybox mount -t tmpfs -o size=2g,mode=755 tmpfs /new && /root/busybox cp -a /root/. /new
exec /root/busybox switch_root /new /busybox sh -c '/busybox cp /busybox /bin; /bin/busybox --install -s /bin
  mount -t proc proc /proc; mount -t sysfs sys /sys; mount -t devtmpfs dev /dev; mount -t cgroup2 cgroup /sys/fs/cgroup
  sh /job.sh /cluster; poweroff -f'
END
  chmod 755 "$tree/init"
  (cd "$tree" && find . | busybox cpio -o -H newc 2>/dev/null) >"$work/initrd"
  timeout 600 qemu-system-aarch64 -machine virt -cpu cortex-a72 -smp 2 -m 2048 -nodefaults -display none -no-reboot -serial stdio \
    -kernel "$work"/arm64.debs/boot/vmlinuz-* -initrd "$work/initrd" -append 'console=ttyAMA0 quiet panic=1' </dev/null | tee "$work/console"
  grep -q 'job.sh: done' "$work/console"
}
check "ARM64 takes over a data directory of x86-64, and runs its job" arm64_machine

echo "$passed passed, $failed failed"
[ "$failed" = 0 ]
