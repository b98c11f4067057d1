// SPDX-License-Identifier: MPL-2.0
// Follows a task's output. Only the end is kept, so that a talkative task does not fill the
// browser.
import m from 'mithril';

import {address, request} from './api.js';
import {readStream} from './live.js';
import {inShell, problem} from './parts.js';

import {short} from './words.js';
import {coloured} from './text.js';

const kFirst = 20000, kKept = 200000;

// A reader who scrolled up is not moved to the end.
const atEnd = (dom) => dom.scrollHeight - dom.scrollTop - dom.clientHeight < 40;
export const outputBox = (name, content) =>
    m('pre.log', {
      tabindex: 0,
      role: 'log',
      'aria-live': 'off',
      'aria-label': name,
      oncreate: ({dom}) => (dom.scrollTop = dom.scrollHeight),
      onbeforeupdate: (vnode, old) => ((vnode.state.stay = !atEnd(old.dom)), true),
      onupdate: ({dom, state: {stay}}) => stay || (dom.scrollTop = dom.scrollHeight),
    },
      content);

export const Logs = {
  oninit({state, attrs}) {
    Object.assign(state, {task: attrs.tasks[0], type: 'stdout'});
    Logs.follow(state, attrs.alloc);
  },
  onremove: ({state}) => state.stopping.abort(),

  async follow(state, alloc) {
    state.stopping?.abort();
    const {signal} = (state.stopping = new AbortController());
    Object.assign(state, {text: '', error: null, ended: false});
    const path =
        `${address`/v1/client/fs/logs/${alloc}`}?task=${encodeURIComponent(state.task)}&type=${state.type}`;
    try {
      const answer =
          await request('GET', `${path}&follow=true&plain=true&origin=end&offset=${kFirst}`, {signal});
      await readStream(answer, (piece) => {
        state.text = (state.text + piece).slice(-kKept);
        m.redraw();
      }, false);
      state.ended = true;
    } catch (error) {
      if (signal.aborted) return;
      state.error = error;
    }
    m.redraw();
  },

  view({state, attrs: {alloc, tasks}}) {
    const choose = (name) => (event) => {
      state[name] = event.target.value;
      Logs.follow(state, alloc);
    };
    const option = (value, text = value) => m('option', {value}, text);
    return [
      m('.buttons',
        [
          m('label',
            [
              'Task ',
              m('select', {value: state.task, onchange: choose('task')}, tasks.map((task) => option(task)))
            ]),
          m('label',
            [
              'Output ',
              m('select', {value: state.type, onchange: choose('type')},
                [option('stdout', 'standard output'), option('stderr', 'standard error')])
            ]),
          state.ended &&
              m('button', {type: 'button', onclick: () => Logs.follow(state, alloc)}, 'Read again'),
        ]),
      state.error && problem(state.error),
      outputBox(
          `Output of ${state.task}`, state.text ? coloured(state.text) : (state.error ? '' : 'Nothing yet.')),
      inShell('nomad', 'alloc', 'logs', '-f', state.type === 'stderr' && '-stderr', short(alloc), state.task),
    ];
  },
};
