// SPDX-License-Identifier: MPL-2.0
// A text that belongs into another program, with a button that copies it.
import m from 'mithril';

// The state of the component whose text is in the clipboard.
let lastCopied = null;

// navigator.clipboard does not exist over plain HTTP. If the browser refuses, the text stays selected.
function copy(state, button) {
  getSelection().selectAllChildren(button.parentNode.querySelector('code'));
  lastCopied = document.execCommand('copy') ? state : null;
}

export const Copyable = {
  view({state, attrs: {name, text}}) {
    const button = {
      type: 'button',
      onclick: ({target}) => copy(state, target),
      onblur: () => (lastCopied = null)
    };
    return m('.copyable', {role: 'group', 'aria-label': name}, [
      m('span.none', name),
      m('code.command', text),
      m('button', button, lastCopied === state ? 'Copied' : 'Copy'),
    ]);
  },
};
