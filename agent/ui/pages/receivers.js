// SPDX-License-Identifier: MPL-2.0
// The receivers of alerts: the `alert` blocks of a server, and those that the cluster stores.
import m from 'mithril';

import {Action} from '../action.js';
import {address, change} from '../api.js';
import {badge, check, choice, field, section} from '../parts.js';
import {Table} from '../table.js';
import {command} from '../words.js';

const kFormats = [
  ['slack', 'Slack, Mattermost or Discord'], ['email', 'E-mail'], ['ntfy', 'ntfy'],
  ['alertmanager', 'Alertmanager'], ['json', 'A webhook of your own (JSON)'],
  ['heartbeat', 'Only a heartbeat']
];
// A browser would otherwise fill in, or offer to keep, the login of these pages.
const kSecret = {
  type: 'password',
  autocomplete: 'new-password'
};

// Each setting has its flag, its member in the request, its label and its attributes, in the order of `alert
// add`.
const kWebhook = [
  ['webhook', 'Webhook', 'URL', {...kSecret, required: true}],
  ['authorization', 'Authorization', 'Authorization header (optional)', kSecret],
];
const kMail = [
  ['smtp', 'SMTP', 'Mail server', {required: true, placeholder: 'smtp://mail.example.com:587'}],
  ['username', 'Username', 'User name', {autocomplete: 'off'}],
  ['password', 'Password', 'Password', kSecret],
  ['from', 'From', 'From', {placeholder: 'the user name'}],
  ['to', 'To', 'To', {required: true, placeholder: 'ops@example.com, ada@example.com'}],
];
function settings({format}) {
  const alone = format === 'heartbeat';
  const heartbeat = [
    'heartbeat', 'Heartbeat', `URL to call each minute${alone ? '' : ' (optional)'}`,
    {...kSecret, required: alone}
  ];
  return [...(alone ? [] : format === 'email' ? kMail : kWebhook), heartbeat];
}
const filled = (given) => settings(given).filter(([flag]) => given[flag]);
const hasWebhook = ({format}) => format !== 'email' && format !== 'heartbeat';

const add = (live) => m(Action, {
  label: 'Add a receiver',
  question:
      'The cluster stores URLs and passwords encrypted, and never shows them again. This needs a management token.',
  given: {format: 'slack'},
  more: (given) =>
      [field(given, 'name', 'Name', {name: 'name', required: true}),
       choice(given, 'format', 'Kind', kFormats),
       settings(given).map(([flag, , label, more]) => field(given, flag, label, {name: flag, ...more})),
       check(given, 'replace', 'Replace a receiver of this name'),
],
  // The command asks for each secret, so the page never shows one.
  shell: (given) => command(
      'nomad', 'alert', 'add', hasWebhook(given) && `-format=${given.format}`,
      ...filled(given).map(([flag, , , {type}]) => `-${flag}=${type === 'password' ? '-' : given[flag]}`),
      given.replace && '-replace', given.name || 'NAME'),
  async run(given) {
    const body = Object.fromEntries(filled(given).map(
        ([flag, member]) => [member, flag === 'password' ? given[flag] : given[flag].trim()]));
    if (body.To) body.To = body.To.split(/[\s,]+/).filter(Boolean);
    if (hasWebhook(given)) body.Format = given.format;
    await change(
        'PUT', address`/v1/alerts/receiver/${given.name}`, {...body, Replace: Boolean(given.replace)});
    await live.reload();
  },
});

const test = (state, {Name: name}) => m(Action, {
  label: 'Test',
  question: 'A test is sent to the receiver. This dialog closes when the receiver has accepted it.',
  shell: command('nomad', 'alert', 'test', name),
  async run() {
    state.tested = null;
    await change('PUT', address`/v1/alerts/test/${name}`, {});
    state.tested = name;
  },
});

const remove = (state, live, {Name: name}) => m(Action, {
  label: 'Remove',
  class: 'danger',
  question: `${name} gets no more alerts. Its secrets and its unsent messages are deleted.`,
  shell: command('nomad', 'alert', 'remove', name),
  async run() {
    await change('DELETE', address`/v1/alerts/receiver/${name}`);
    state.tested = null;
    await live.reload();
  },
});

const failing = (error) => error && [badge('failing'), ` ${error}`];

// rules: of /v1/alerts; live: what has loaded them.
export const Receivers = {
  view: ({state, attrs: {live, rules}}) => section(
      'Receivers', m(Table, {
        name: 'receivers',
        rows: rules,
        none: 'There is no receiver, so nobody is told of problems.',
        key: (one) => `${one.Name} ${one.Stored}`,
        columns: [
          ['Name', (one) => one.Name],
          ['Kind', (one) => one.Format],
          ['Target', (one) => one.Target],
          ['State', (one) => failing(one.Error) || 'no error'],
          ['Heartbeat', (one) => failing(one.HeartbeatError) || (one.Heartbeat ? 'each minute' : 'none')],
          ['Not posted', (one) => String(one.Queued)],
          ['Dropped', (one) => String(one.Dropped)],
          [
            'Change',
            (one) =>
                m('.buttons', test(state, one),
                  one.Stored ? remove(state, live, one) : m('span.none', 'alert block'))
          ],
        ],
      }),
      state.tested && m('p.well', {role: 'status'}, `${state.tested} has accepted the test message.`),
      m('.buttons', add(live))),
};
