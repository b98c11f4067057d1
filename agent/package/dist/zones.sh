#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# zones.sh ZONEINFO: prints assembler source of the table of time zones that runtime.cc reads.
set -eu
echo '.section .note.GNU-stack, "", %progbits; .section .data.rel.ro; .balign 8; .globl embedded_zones; embedded_zones:'
awk '$1 == "Z" { print $2, $2 } $1 == "L" { print $3, $2 }' "$1/tzdata.zi" | LC_ALL=C sort | awk -v folder="$1" '
  !($2 in number) {
    number[$2] = NR
    printf ".section .rodata; .Lbegin%d: .incbin \"%s/%s\"; .Lend%d:\n", NR, folder, $2, NR
  }
  {
    printf ".section .rodata; .Lname%d: .asciz \"%s\"\n", NR, $1
    printf ".section .data.rel.ro; .quad .Lname%d, .Lbegin%d, .Lend%d\n", NR, number[$2], number[$2]
  }'
echo '.quad 0, 0, 0'
