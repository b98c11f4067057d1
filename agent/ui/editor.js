// SPDX-License-Identifier: MPL-2.0
// The editor of job files: a bundle of its own, which job_editor.js loads when a page needs it.
/*!
 * Contains CodeMirror, Copyright (C) 2017 by Marijn Haverbeke and others, under the MIT licence, whose text
 * is at the end of app.js.
 */
import 'codemirror/addon/display/placeholder.js';
import 'codemirror/addon/edit/matchbrackets.js';
import 'codemirror/addon/mode/simple.js';
import 'codemirror/lib/codemirror.css';
import './editor_theme.css';

import CodeMirror from 'codemirror/lib/codemirror.js';

// Also good enough for JSON.
CodeMirror.defineSimpleMode('hcl', {
  start: [
    {regex: /"(?:[^\\"]|\\.)*"?/, token: 'string'},
    {regex: /(?:#|\/\/).*/, token: 'comment'},
    {regex: /\/\*/, token: 'comment', next: 'comment'},
    {regex: /(?:true|false|null)\b|\d+(?:\.\d+)?\b/, token: 'number'},
    {regex: /[A-Za-z_][\w-]*(?=(?:\s+"[^"]*")*\s*\{)/, token: 'keyword'},
    {regex: /[A-Za-z_][\w-]*/},
    {regex: /[{[(]/, indent: true},
    {regex: /[}\])]/, dedent: true},
  ],
  comment: [{regex: /.*?\*\//, token: 'comment', next: 'start'}, {regex: /.*/, token: 'comment'}],
  meta: {electricChars: '}]'},
});

window.CodeMirror = CodeMirror;
