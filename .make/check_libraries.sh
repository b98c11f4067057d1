#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# .make/check_libraries.sh COMPILER FLAG...: links an empty program with these linker flags, and names the Debian
# package of each library that is missing. The build runs this before it compiles anything.
set -eu
compiler=$1
shift
table=$(dirname "$0")/libraries.txt
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
echo 'int main(void) { return 0; }' | "$compiler" -xc -c - -o "$work/main.o"
links() { "$compiler" "$work/main.o" "$@" -Wl,-Bdynamic -o "$work/program" 2>"$work/errors"; }

complete=true
links "$@" || complete=false
mode=-Wl,-Bdynamic
packages=""
for flag; do
  case $flag in
  -lstdc++exp) continue ;; # the compiler's own
  -Wl,-B*) mode=$flag; continue ;;
  -l:lib*.a) library=${flag#-l:lib}; library=${library%.a} ;;
  -l*) library=${flag#-l} ;;
  *) continue ;;
  esac
  package=$(awk -v library="$library" '$1 == library { print $2 }' "$table")
  if [ -z "$package" ]; then
    echo "$table does not name the package of the library $library ($flag); add a line for it" >&2
    exit 1
  fi
  if ! $complete && ! links "$mode" "$flag"; then
    echo "the library $library ($flag) is missing; it is in the package $package" >&2
    packages="$packages $package"
  fi
done
if [ -n "$packages" ]; then
  echo "run: sudo apt-get install --reinstall$packages" >&2
  exit 1
fi
$complete || links "$@" || { echo "a program cannot be linked with the libraries of the build:" >&2; cat "$work/errors" >&2; exit 1; }
