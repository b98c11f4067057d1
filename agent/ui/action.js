// SPDX-License-Identifier: MPL-2.0
// A button that changes something: it says first what will happen and which command does the same, and shows
// the agent's answer if that is a refusal.
import m from 'mithril';

import {inShell, problem} from './parts.js';

// An edit changes which fields are required only at the next frame. A password manager submits before that.
const isValidNextFrame = (form) =>
    new Promise((resolve) => requestAnimationFrame(() => resolve(form.reportValidity())));

// The dialog keeps what it asked, even if the page has changed since: "Stop" never becomes "Start again"
// under somebody's finger.
function dialog(state) {
  const {label, question, shell, more, run} = state.asked;
  const show = ({dom}) => dom.showModal();
  // Closed before it goes, so that the focus returns to its button.
  const hide = ({dom}) => dom.close();
  const {stopping} = state;
  const close = () => {
    stopping.abort();
    if (state.stopping === stopping) state.asked = null;
  };
  const confirm = async (event) => {
    event.preventDefault();
    if (!event.target.checkValidity() && !await isValidNextFrame(event.target)) return;
    Object.assign(state, {busy: true, error: null});
    try {
      await run(state.given, stopping.signal);
      close();
    } catch (error) {
      if (stopping.signal.aborted) return;
      state.error = error;
    }
    state.busy = false;
    m.redraw();
  };
  // A second Enter must destroy nothing.
  const danger = state.asked.class === 'danger';
  const buttons = [
    m('button.main', {disabled: state.busy, class: danger ? 'danger' : ''}, label),
    m('button', {type: 'button', onclick: close, autofocus: danger}, 'Cancel'),
  ];
  return m(
      'dialog', {oncreate: show, onbeforeremove: hide, onclose: close, 'aria-label': label},
      m('form', {novalidate: true, onsubmit: confirm}, [
        m('h2', label),
        m('p', question),
        more && more(state.given),
        inShell(more ? shell(state.given) : shell),
        state.error && problem(state.error),
        m('.buttons', buttons),
      ]));
}

// label, question; shell: the command; run: does it, and returns a promise; it also gets a signal that ends
// with the dialog. more: draws fields that change `given`, which run and shell then get. absent: no button,
// but an open dialog stays.
export const Action = {
  onremove: ({state}) => state.stopping?.abort(),
  view({state, attrs}) {
    const ask = () => Object.assign(
        state,
        {asked: attrs, given: {...attrs.given}, error: null, busy: false, stopping: new AbortController()});
    return [
      !attrs.absent && m('button', {type: 'button', class: attrs.class, onclick: ask}, attrs.label),
      state.asked && dialog(state),
    ];
  },
};
