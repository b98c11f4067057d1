#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# sysroot.sh ARCH FOLDER [PACKAGE...]: unpacks into FOLDER what `make dist` needs of Debian: wslay's source in
# wslay/, glibc and the authorities for the image in image/, and these packages ("libraries": the headers and archives
# for cross-compiling; "kernel": the current one). It uses this machine's Debian mirrors with lists of its own, and installs nothing.
set -eu
arch=$1
rm -rf "$2"
mkdir -p "$2/apt/lists/partial" "$2/apt/cache/archives/partial" "$2/wslay" "$2/image"
folder=$(realpath "$2")
shift 2
libraries="libuv1-dev libssl-dev libnghttp2-dev zlib1g-dev libsqlitecpp-dev libsqlite3-dev libsodium-dev libre2-dev
  libyaml-dev libcrypt-dev libarchive-dev liblzma-dev libzstd-dev liblz4-dev libbz2-dev nettle-dev libacl1-dev libmnl-dev"

cd "$folder/apt"
# shellcheck disable=SC2016 # apt's own variables
apt-get indextargets --format '$(REPO_URI) $(RELEASE) main' 'Origin: Debian' | sort -u | sed 's/.*/deb &\ndeb-src &/' >sources.list
own() {
  program=$1
  shift
  "$program" -qq -o Dir::Etc::SourceList="$PWD/sources.list" -o Dir::Etc::SourceParts=/dev/null -o Dir::State::Lists="$PWD/lists" \
    -o Dir::State::status=/dev/null -o Dir::Cache="$PWD/cache" -o APT::Architecture="$arch" -o APT::Architectures="$arch" \
    -o APT::Sandbox::User="$(id -un)" "$@"
}
unpack() {
  into=$1
  shift
  own apt-get download "$@"
  for package in *.deb; do dpkg-deb -x "$package" "$into" && rm "$package"; done
}
own apt-get update
unpack "$folder/image" libc6 ca-certificates
for package; do
  # shellcheck disable=SC2086 # a list
  case $package in
    libraries) unpack "$folder" $libraries ;;
    kernel) unpack "$folder" "$(own apt-cache depends "linux-image-cloud-$arch" | awk '$1 == "Depends:" { print $2; exit }')" ;;
    *) unpack "$folder" "$package" ;;
  esac
done
own apt-get source --tar-only wslay
tar -xf wslay_*.orig.tar.* -C "$folder/wslay" --strip-components 1
rm -rf "$folder/apt"
