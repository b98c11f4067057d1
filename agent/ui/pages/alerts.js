// SPDX-License-Identifier: MPL-2.0
// The alerts that were announced, silences, and receivers.
import m from 'mithril';

import {Action} from '../action.js';
import {address, change} from '../api.js';
import {Live} from '../live.js';
import {badge, field, inShell, link, once, section, title, when} from '../parts.js';
import {Table} from '../table.js';
import {command} from '../words.js';

import {Receivers} from './receivers.js';
import {subject} from './troubles.js';

// No event tells of alerts.
const kEvery = 3000;

// about: the alert whose object the dialog proposes.
const silence = (live, label, about = {}) => m(Action, {
  label,
  question: 'No new alert about what has this name is sent for this time. In a name, * matches any text.',
  given: {name: about.Name || '*', duration: '1h'},
  more: (given) =>
      [field(given, 'name', 'Name', {required: true}),
       field(given, 'duration', 'For', {required: true}),
       field(given, 'comment', 'Comment'),
],
  shell: ({name, duration, comment}) => command(
      'nomad', 'alert', 'silence', `-for=${duration}`, about.Kind && `-kind=${about.Kind}`,
      about.Namespace && `-namespace=${about.Namespace}`, comment && `-comment=${comment}`, name),
  async run({name, duration, comment}) {
    await change(
        'PUT', '/v1/alerts/silences',
        {Name: name, For: duration, Comment: comment, Kind: about.Kind, Namespace: about.Namespace});
    await live.reload();
  },
});

const end = (live, {ID: id}) => m(Action, {
  label: 'End',
  question: 'Problems that still exist are announced now.',
  shell: command('nomad', 'alert', 'silence', '-end', id),
  async run() {
    await change('DELETE', address`/v1/alerts/silence/${id}`);
    await live.reload();
  },
});

const open = (live, rules) => m(Table, {
  name: 'open alerts',
  rows: rules.flatMap((rule) => (rule.Open || []).map((alert) => ({...alert, rule: rule.Name}))),
  none: 'No alert is open.',
  key: (one) => one.ID,
  text: (one) => `${one.Summary} ${one.rule}`,
  columns: [
    ['What', subject],
    ['Severity', (one) => badge(one.Severity)],
    ['Summary', (one) => one.Summary],
    ['Since', (one) => when(one.Since)],
    ['Sent to', (one) => one.rule],
    ['Change', (one) => silence(live, 'Silence', one)],
  ],
});

const silences = (live, rows) => m(Table, {
  name: 'silences',
  rows,
  key: (one) => one.ID,
  columns: [
    ['Name', (one) => one.Name],
    ['Kind', (one) => one.Kind || 'any'],
    ['Namespace', (one) => one.Namespace || 'any'],
    ['Ends', (one) => when(one.Until)],
    ['Comment', (one) => one.Comment],
    ['Change', (one) => end(live, one)],
  ],
});

export const Alerts = {
  oninit: ({state}) => void (state.live = new Live({status: '/v1/alerts'}, {every: kEvery})),
  onremove: ({state}) => state.live.stop(),
  view: ({state: {live}}) => once(
      live,
      ({status}) =>
          [title('Alerts'),
           section(
               'Open alerts', open(live, status.Rules || []),
               m('p', link('/history', 'History: past alerts and changes'))),
           section(
               'Silences', silences(live, status.Silences || []),
               m('.buttons', silence(live, 'Add a silence'))),
           m(Receivers, {live, rules: status.Rules || []}),
           inShell('nomad', 'alert', 'list'),
]),
};
