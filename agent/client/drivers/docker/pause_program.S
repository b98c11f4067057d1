/* SPDX-License-Identifier: MPL-2.0 */
/* The program of a pause container, as a complete ELF file in this program's data:
 *
 *   int net = open("/net", O_RDONLY);
 *   if (setns(net, CLONE_NEWNET) != 0) exit(1);
 *   setns(ioctl(net, NS_GET_USERNS), CLONE_NEWUSER);  // fails if the owner is the host's user namespace
 *   for (;;) pause();
 *
 * It is empty for other processors than x86-64 and ARM64. */

#define LOAD_ADDRESS 0x400000
#define CLONE_NEWNET 0x40000000
#define CLONE_NEWUSER 0x10000000
#define NS_GET_USERNS 0xb701
#define AT_FDCWD -100

#if defined(__x86_64__)
#define ELF_MACHINE 62
#elif defined(__aarch64__)
#define ELF_MACHINE 183
#endif

  .section .rodata
  .balign 8
  .globl pause_program, pause_program_end
pause_program:
#ifdef ELF_MACHINE
.Lfile:
  .byte 0x7f, 'E', 'L', 'F', 2, 1, 1  /* 64 bits, little-endian, version 1 */
  .zero 9
  .short 2, ELF_MACHINE  /* an executable */
  .long 1
  .quad LOAD_ADDRESS + (.Lstart - .Lfile)
  .quad .Lsegment - .Lfile, 0  /* program headers; no section headers */
  .long 0
  .short .Lsegment - .Lfile, .Lstart - .Lsegment, 1, 0, 0, 0
.Lsegment:
  .long 1, 5  /* loaded; readable and executable */
  .quad 0, LOAD_ADDRESS, LOAD_ADDRESS, .Lend - .Lfile, .Lend - .Lfile, 0x10000
.Lstart:
#if defined(__x86_64__)
  lea .Lpath(%rip), %rdi
  xor %esi, %esi
  mov $2, %eax  /* open */
  syscall
  mov %eax, %edi
  mov $(CLONE_NEWNET), %esi
  mov $308, %eax  /* setns */
  syscall
  test %eax, %eax
  jne 2f
  mov $(NS_GET_USERNS), %esi
  mov $16, %eax  /* ioctl */
  syscall
  mov %eax, %edi
  mov $(CLONE_NEWUSER), %esi
  mov $308, %eax
  syscall
1:
  mov $34, %eax  /* pause */
  syscall
  jmp 1b
2:
  mov $1, %edi
  mov $60, %eax  /* exit */
  syscall
#else
  mov x0, AT_FDCWD
  adr x1, .Lpath
  mov x2, 0
  mov x8, 56  /* openat */
  svc 0
  mov x9, x0
  mov x1, CLONE_NEWNET
  mov x8, 268  /* setns */
  svc 0
  cbnz x0, 2f
  mov x0, x9
  mov x1, NS_GET_USERNS
  mov x8, 29  /* ioctl */
  svc 0
  mov x1, CLONE_NEWUSER
  mov x8, 268
  svc 0
1:
  mov x0, 0
  mov x1, 0
  mov x2, 0
  mov x3, 0
  mov x8, 73  /* ppoll, without descriptors and timeout */
  svc 0
  b 1b
2:
  mov x0, 1
  mov x8, 93  /* exit */
  svc 0
#endif
.Lpath:
  .asciz "/net"
.Lend:
#endif
pause_program_end:

  .section .note.GNU-stack, "", %progbits
