#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# pack_busybox.sh FILE [PATH...]: writes the image "shell:1" of this machine's static busybox and those paths, as `docker save` would.
set -eu
out=$(realpath -m "$1")
shift
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
mkdir -p root/bin
cp /bin/busybox root/bin/
[ $# = 0 ] || cp -rL --parents "$@" root
for name in sh httpd ps hostname sleep wget; do ln -s busybox "root/bin/$name"; done
tar -C root --owner=0 --group=0 -cf layer.tar .
printf '{"os":"linux","architecture":"%s","rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \
  "$(dpkg --print-architecture)" "$(sha256sum layer.tar | cut -d ' ' -f 1)" >config.json
echo '[{"Config":"config.json","RepoTags":["shell:1"],"Layers":["layer.tar"]}]' >manifest.json
tar -cf "$out" manifest.json config.json layer.tar
chmod 644 "$out"
