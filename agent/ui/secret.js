// SPDX-License-Identifier: MPL-2.0
// Fields for values that others must not see on the screen, and that may have several lines, as a key has.
import m from 'mithril';

import {check} from './parts.js';

const hasLineBreak = (text) => /[\r\n]/.test(text);

// Edits given.value, which is hidden unless given.shown. A password field drops line breaks, so a value that
// has some, or gets some by a paste, is edited in a masked text area.
export function secretInput(given, more) {
  const value = given.value || '';
  if (hasLineBreak(value)) given.multiline = true;
  const common = {value, spellcheck: false, autocomplete: 'off', ...more};
  if (given.shown || given.multiline) {
    // A text area turns each CR LF into LF.
    const lineBreak = value.includes('\r\n') && !/(^|[^\r])\n/.test(value) ? '\r\n' : '\n';
    return m('textarea', {
      ...common,
      value: value.replace(/\r\n?/g, '\n'),
      rows: 4,
      class: given.shown ? '' : 'masked',
      oninput: ({target}) => (given.value = target.value.replaceAll('\n', lineBreak)),
    });
  }
  // The line break behind a password was only copied along with it.
  const insertLines = (event) => {
    const text = (event.clipboardData || event.dataTransfer).getData('text');
    if (!hasLineBreak(text.trim())) return;
    event.preventDefault();
    const {value: before, selectionStart: start, selectionEnd: end, form} = event.target;
    given.value = before.slice(0, start) + text + before.slice(end);
    form.dispatchEvent(new Event('input'));
  };
  return m('input', {
    ...common,
    type: 'password',
    oninput: ({target}) => (given.value = target.value),
    onpaste: insertLines,
    ondrop: insertLines,
  });
}

// The fields of a dialog that asks for given.value.
export const secretFields = (given, label) =>
    [m('label', [`${label} `, secretInput(given, {autocomplete: 'new-password'})]),
     check(given, 'shown', 'Show it, and allow several lines'),
     !given.value && check(given, 'empty', 'Make it empty', {required: true}),
];
