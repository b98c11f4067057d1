/* SPDX-License-Identifier: MPL-2.0 */
/* The compressed web pages as data of the program; agent/http/web.cpp serves them. */
  .macro file name, path
  .globl \name, \name\()_end
\name:
  .incbin "\path"
\name\()_end:
  .endm

  .section .rodata
  file ui_index_html, "index.html.gz"
  file ui_app_js, "app.js.gz"
  file ui_app_css, "app.css.gz"
  file ui_editor_js, "editor.js.gz"
  file ui_editor_css, "editor.css.gz"
  file ui_icon_svg, "icon.svg.gz"

  .section .note.GNU-stack, "", %progbits
