#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# pack.sh PROGRAM ARCH SYSROOT FOLDER: writes the files of a release for one processor into FOLDER. All times in them
# are the commit's, so that the same commit gives the same bytes.
set -eu
program=$1 arch=$2 sysroot=$3 folder=$4
here=$(dirname "$0")
case $arch in arm64) triplet=aarch64-linux-gnu ;; *) triplet=x86_64-linux-gnu ;; esac
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2>/dev/null || echo 0)}
export SOURCE_DATE_EPOCH LC_ALL=C
umask 022
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$folder"
file=$folder/nomad-linux-$arch

licenses() {
  echo "nomad is under the Mozilla Public License 2.0. These are the terms of the libraries and data in it, as Debian"
  echo "states them. Its source and \`make dist\` let you link it with other versions of the libraries."
  for package in libuv1-dev libssl-dev libnghttp2-dev zlib1g-dev libsqlitecpp-dev libsqlite3-dev libsodium-dev libre2-dev \
    libyaml-dev libcrypt-dev libarchive-dev liblzma-dev libzstd-dev liblz4-dev libbz2-dev nettle-dev libacl1-dev \
    libwslay-dev rapidjson-dev node-llhttp node-mithril node-xterm \
    libjs-codemirror libstdc++6; do
    printf '\n======== %s\n\n' "$package"
    cat "/usr/share/doc/$package/copyright"
  done
  printf '\n======== tzdata\n\nThe time zones in libstdc++ are in the public domain.\n'
  for name in MPL-2.0 Apache-2.0 LGPL-2.1 LGPL-3 GPL-2 GPL-3; do
    printf '\n======== %s\n\n' "$name"
    cat "/usr/share/common-licenses/$name"
  done
}

archive() { tar -C "$1" --sort=name --mtime="@$SOURCE_DATE_EPOCH" --owner=0 --group=0 --numeric-owner -cf - .; }
# blob FILE TYPE: moves the file into the layout, and prints the members of its descriptor.
blob() {
  digest=$(sha256sum <"$1" | cut -d ' ' -f 1)
  printf '"mediaType":"application/vnd.oci.image.%s","digest":"sha256:%s","size":%s' "$2" "$digest" "$(wc -c <"$1")"
  mv "$1" "$work/layout/blobs/sha256/$digest"
}
path_of() { echo "$1" | sed 's/.*sha256:\([0-9a-f]*\).*/blobs\/sha256\/\1/'; }

# An OCI layout, with the manifest.json that older versions of `docker load` need.
image() {
  root=$work/root
  mkdir -p "$work/layout/blobs/sha256" "$root/etc/ssl/certs" "$root/usr/bin" "$root/usr/share/doc" "$root/var/lib/nomad"
  mkdir -m 1777 "$root/tmp"
  cp -a "$sysroot"/image/lib* "$root"
  cp -a "$sysroot/image/usr/share/doc/libc6" "$sysroot/image/usr/share/doc/ca-certificates" "$folder/LICENSES.txt" "$root/usr/share/doc"
  cat "$sysroot"/image/usr/share/ca-certificates/mozilla/*.crt >"$root/etc/ssl/certs/ca-certificates.crt"
  printf 'root:x:0:0::/root:\nnobody:x:65534:65534::/:\n' >"$root/etc/passwd"
  cp "$file" "$root/usr/bin/nomad"
  archive "$root" >"$work/layer"
  printf '{"architecture":"%s","os":"linux","config":{"Entrypoint":["/usr/bin/nomad"],"Env":["PATH=/usr/bin"]},"rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \
    "$arch" "$(sha256sum <"$work/layer" | cut -d ' ' -f 1)" >"$work/config"
  gzip -n "$work/layer"
  layer=$(blob "$work/layer.gz" layer.v1.tar+gzip)
  config=$(blob "$work/config" config.v1+json)
  printf '{"schemaVersion":2,"mediaType":"application/vnd.oci.image.manifest.v1+json","config":{%s},"layers":[{%s}]}' \
    "$config" "$layer" >"$work/manifest"
  name=nomad-cpp:$(sed -n 's/.*kOwnVersion = "\(.*\)";/\1/p' "$here/../../../core/base/version.cpp")
  printf '{"schemaVersion":2,"manifests":[{%s,"annotations":{"org.opencontainers.image.ref.name":"%s"}}]}' \
    "$(blob "$work/manifest" manifest.v1+json)" "$name" >"$work/layout/index.json"
  printf '[{"Config":"%s","RepoTags":["%s"],"Layers":["%s"]}]' "$(path_of "$config")" "$name" "$(path_of "$layer")" >"$work/layout/manifest.json"
  echo '{"imageLayoutVersion":"1.0.0"}' >"$work/layout/oci-layout"
  archive "$work/layout"
}

licenses >"$folder/LICENSES.txt"
"$triplet-objcopy" --only-keep-debug --compress-debug-sections "$program" "$file.debug"
"$triplet-objcopy" --strip-all --remove-section=.comment --add-gnu-debuglink="$file.debug" "$program" "$file"
chmod 644 "$file.debug"
image >"$file.oci.tar"
ARCH=$arch LICENSES=$folder/LICENSES.txt "$here/../deb.sh" "$file" "$folder"
