// SPDX-License-Identifier: MPL-2.0
// The field for a job file. It is a plain text area until editor.js has arrived, and if that never does.
import m from 'mithril';

import {kRoot} from './parts.js';

let loading;
const add = (tag, attributes) => new Promise(
    (onload, onerror) =>
        document.head.append(Object.assign(document.createElement(tag), attributes, {onload, onerror})));
const load = () => (loading = loading || Promise.all([
  add('link', {rel: 'stylesheet', href: `${kRoot}/editor.css`}), add('script', {src: `${kRoot}/editor.js`})
]));

function begin(state, place) {
  const {label, text, placeholder} = state.attrs;
  state.editor = window.CodeMirror(place, {
    value: text,
    placeholder,
    mode: 'hcl',
    theme: 'pages',
    lineNumbers: true,
    matchBrackets: true,
    screenReaderLabel: label,
    extraKeys: {Tab: false, 'Shift-Tab': false},  // they move the focus, as everywhere
  });
  state.editor.on('change', (editor, {origin}) => {
    if (origin === 'setValue') return;
    state.attrs.onchange(editor.getValue());
    m.redraw();
  });
  if (document.activeElement === place.previousSibling) state.editor.focus();
  m.redraw();
}

function follow(state) {
  const {editor, attrs: {text, faulty}} = state;
  if (editor.getValue() !== text.replace(/\r\n?/g, '\n')) editor.setValue(text);
  if (state.faulty === faulty) return;
  if (state.marked) editor.removeLineClass(state.marked, 'background', 'faulty');
  state.faulty = faulty;
  state.marked =
      faulty && faulty <= editor.lineCount() && editor.addLineClass(faulty - 1, 'background', 'faulty');
  if (state.marked) editor.scrollIntoView({line: faulty - 1, ch: 0}, 60);
}

// label, text, placeholder; onchange: gets the new text; faulty: the number of a line to mark.
export const JobEditor = {
  oncreate(
      {state,
       dom}) { load().then(() => dom.isConnected && begin(state, dom.lastChild), () => (loading = null));},
  onupdate: ({state}) => void (state.editor && follow(state)),
  view({state, attrs}) {
    state.attrs = attrs;
    // Behind the editor the text area stays, so that the browser still refuses an empty form.
    const area = m('textarea', {
      'aria-label': attrs.label,
      rows: 18,
      required: true,
      spellcheck: false,
      placeholder: attrs.placeholder,
      value: attrs.text,
      oninput: ({target}) => attrs.onchange(target.value),
      ...(state.editor && {class: 'behind', tabindex: -1, 'aria-hidden': 'true'}),
    });
    return m('.editor', [m('div', attrs.label), area, m('div')]);
  },
};
