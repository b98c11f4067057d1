// SPDX-License-Identifier: MPL-2.0
// Follows the output of all instances of a job. Only the last lines are kept.
import m from 'mithril';

import {address, request} from './api.js';
import {readStream} from './live.js';
import {outputBox} from './logs.js';
import {inShell, problem} from './parts.js';
import {clock, inNamespace, short} from './words.js';
import {coloured} from './text.js';

const kTail = 20, kLinesKept = 500;

function take(state, line, isRun) {
  if (line.Event === 'no answer') state.silent.set(line.Node, line.Text);
  if (line.Event === 'gone') state.lines.push({source: '', text: `(${line.Text})`});
  if (line.Event || !line.AllocID) return;
  state.silent.delete(line.Node);
  const instance = isRun ? '' : `${short(line.AllocID)} ${line.Task} | `;
  state.lines.push({source: `${clock(line.Time)} ${instance}`, text: line.Text});
  if (state.lines.length > 2 * kLinesKept) state.lines.splice(0, kLinesKept);
}

// Each line has its own colours, since the next may be from another task.
const drawLine = ({source, text}, i) => [m('span.none', (i ? '\n' : '') + source), ...coloured(text || '')];

async function follow(state, {id, namespace, from}) {
  state.stopping?.abort();
  const {signal} = (state.stopping = new AbortController());
  Object.assign(state, {lines: [], silent: new Map(), error: null, ended: false});
  // A search looks at all that the nodes have.
  const path = address`/v1/job/${id}/logs?namespace=${namespace}&follow=true&type=${state.type}` +
      (state.grep ? address`&grep=${state.grep}` : `&tail=${from ? kLinesKept : kTail}`) +
      (from ? `&from_index=${from}` : '');
  try {
    await readStream(await request('GET', path, {signal}), (text) => {
      if (text.length <= 2) return;
      take(state, JSON.parse(text), Boolean(from));
      m.redraw();
    });
  } catch (error) {
    if (signal.aborted) return;
    Object.assign(state, {error});
  }
  Object.assign(state, {ended: true});
  m.redraw();
}

// from: only the run that was registered at this index. shell: the command that prints that.
export const JobLogs = {
  oninit({state, attrs}) {
    Object.assign(state, {grep: '', type: ''});
    follow(state, attrs);
  },
  onremove: ({state}) => state.stopping.abort(),
  view({state, attrs}) {
    const choose = (name) => (event) => {
      state[name] = event.target.value;
      follow(state, attrs);
    };
    const kinds = {'': 'both', 'stdout': 'standard output', 'stderr': 'standard error'};
    return [
      m('.buttons',
        [
          m('label',
            [
              'Output ',
              m('select', {onchange: choose('type')},
                Object.entries(kinds).map(([value, text]) => m('option', {value}, text)))
            ]),
          m('label',
            [
              'Lines that match ',
              m('input', {type: 'search', placeholder: 'a regular expression', onchange: choose('grep')})
            ]),
          state.ended && m('button', {type: 'button', onclick: () => follow(state, attrs)}, 'Read again'),
        ]),
      state.error && problem(state.error),
      [...state.silent].map(([node, why]) => m('p.none', `No logs from node ${node}: ${why}.`)),
      outputBox(
          `Output of ${attrs.id}`,
          state.lines.length ? state.lines.slice(-kLinesKept).flatMap(drawLine) :
                               (state.error ? '' : 'Nothing yet.')),
      attrs.shell ? inShell(attrs.shell) :
                    inShell(
                        'nomad', 'job', 'logs', inNamespace(attrs.namespace), '-f',
                        state.type && `-${state.type}`, state.grep && `-grep=${state.grep}`, attrs.id),
    ];
  },
};
