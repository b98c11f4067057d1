#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# .make/fetch_tools.sh FOLDER [TRIPLET]: installs GCC 16 and Node.js 26 from conda-forge, or the newest cross compiler
# for TRIPLET, and puts their commands into FOLDER/bin. The compilers use Debian's headers and libraries.
set -eu
folder=$1
cross=${2:-}
command -v micromamba >/dev/null || { echo "micromamba, which installs the compiler from conda-forge, is not in PATH" >&2; exit 1; }
fetch() { micromamba create -y -q -p "$1" --override-channels -c conda-forge "$2" >/dev/null; }

triplet=${cross:-$(uname -m)-linux-gnu}
processor=${triplet%%-*}
package=gxx_impl_linux-${processor#x86_}
if [ -n "$cross" ]; then
  headers=/usr/$triplet/include libraries=/usr/$triplet/lib linkers=/usr/$triplet/bin
else
  headers=/usr/include/$triplet libraries=/usr/lib/$triplet linkers=/usr/bin package=$package=16
fi
mkdir -p "$folder/bin"
fetch "$folder/$triplet" "$package"
for name in gcc g++; do
  command=$folder/bin/${cross:+$cross-}$name
  cat >"$command" <<COMMAND
#!/bin/sh
exec '$folder/$triplet/bin/$processor-conda-linux-gnu-$name' --sysroot=/ -isysroot /nonexistent \\
  -idirafter $headers -idirafter /usr/include -B$libraries -B$linkers "\$@"
COMMAND
  chmod 755 "$command"
done

[ -z "$cross" ] || exit 0
fetch "$folder/node" nodejs=26
for name in node npm; do ln -sf "$folder/node/bin/$name" "$folder/bin"; done
