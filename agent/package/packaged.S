/* SPDX-License-Identifier: MPL-2.0 */
/* Files of the package as C strings. */
  .section .rodata
  .globl package_unit, package_tasks_unit, package_handover_unit, package_configuration
package_unit:
  .incbin "agent/package/nomad.service"
  .byte 0
package_tasks_unit:
  .incbin "agent/package/nomad-tasks.service"
  .byte 0
package_handover_unit:
  .incbin "agent/package/nomad-handover.service"
  .byte 0
package_configuration:
  .incbin "agent/package/config/nomad.hcl"
  .byte 0

  .section .note.GNU-stack, "", %progbits
