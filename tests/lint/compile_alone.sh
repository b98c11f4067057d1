#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# tests/lint/compile_alone.sh FOLDER SOURCE: checks that SOURCE compiles by itself. The largest of a few common
# headers that it includes anyway is precompiled, once, into FOLDER: that halves the time and hides no missing include.
set -eu
folder=$1
source=$2
included=$(g++ -xc++ -std=c++23 -w -I. -nostdinc -M -MG "$source" | tr -s ' \\\n' '\n')
includes() { echo "$included" | grep -qxF "$1"; }

compile="clang++-22 @compile_flags.txt -w --gcc-install-dir=$(dirname "$(g++ -print-libgcc-file-name)")"
headers=
for header in agent/http/api.h core/server/commands/command.h core/model/view.h core/model/job/job.h \
  core/base/fields.h core/base/result.h; do
  if includes $header; then headers=$header && break; fi
done
# Other users of Catch2 configure it with macros first.
case $source in *_test.cpp) ! includes catch2/catch.hpp || headers="$headers catch2/catch.hpp" ;; esac
# See WITH_RAPIDJSON in .make/flags.mk.
! includes rapidjson/document.h || exec $compile -fdelayed-template-parsing -fsyntax-only "$source"
[ -n "$headers" ] || exec $compile -fsyntax-only "$source"

common=$folder/$(echo "$headers" | tr '/ ' '-')
(
  flock 9
  [ ! -e "$common.pch" ] || exit 0
  # shellcheck disable=SC2086  # a list
  printf '#include "%s"\n' $headers >"$common"
  $compile -fpch-instantiate-templates -x c++-header "$common" -o "$common.pch"
) 9>"$common.lock"
exec $compile -include-pch "$common.pch" -fsyntax-only "$source"
