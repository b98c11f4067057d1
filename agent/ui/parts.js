// SPDX-License-Identifier: MPL-2.0
// Parts that several pages have.
import m from 'mithril';

import {token} from './api.js';
import {leaveForProvider, oidcMethods, signIn} from './sign_in.js';
import {ago, causeName, command, dated, hostPort, percent, short} from './words.js';
import {staleness} from './cluster.js';
import {prose} from './text.js';

export const kRoot = '/ui';

// A link within the pages.
export function link(path, text, attrs = {}) {
  const follow = (event) => {
    event.redraw = false;
    if (event.ctrlKey || event.metaKey || event.shiftKey || event.button) return;
    event.preventDefault();
    m.route.set(path);
  };
  return m('a', {href: kRoot + path, onclick: follow, ...attrs}, text);
}
const at = encodeURIComponent;
export const jobPath = (id, namespace) => `/jobs/${at(id)}@${at(namespace || 'default')}`;
// "web@default" as name and namespace: names may contain an @ themselves, namespaces cannot.
export function inSpace(text, namespace = 'default') {
  const last = text.lastIndexOf('@');
  return last < 0 ? [text, namespace] : [text.slice(0, last), text.slice(last + 1)];
}
export const jobLink = (id, namespace) => link(jobPath(id, namespace), id);
export const nodePath = (id) => `/clients/${at(id)}`;
export const allocLink = (id) => link(`/allocations/${at(id)}`, short(id), {title: id, class: 'id'});
export const nodeLink = (id, name) => link(nodePath(id), name || short(id), {title: id});

// The address of a task: most speak HTTP, and a browser says if one does not.
export function outside(host, port) {
  const place = hostPort(host, port);
  return m('a', {href: `http://${place}/`, rel: 'noreferrer noopener', target: '_blank'}, place);
}

// A moment is shown by its age, and in a time line by its date. Each has the other as its tooltip.
export const when = (time) => m('time', {title: dated(time)}, ago(time));
export const onDate = (time) => m('time', {title: ago(time)}, dated(time));

// What has merely started is not yet good, and what has finished has no colour.
const kColours = {
  good: [
    'ready', 'alive', 'successful', 'passing', 'eligible', 'healthy', 'leader', 'routed', 'valid', 'done',
    'passed', 'kept'
  ],
  started: ['running', 'pending', 'starting', 'initializing', 'deploying', 'ordering', 'judging'],
  bad: [
    'failed', 'lost', 'down', 'blocked', 'unhealthy', 'no leader', 'behind', 'crash loop', 'last run failed',
    'failing', 'failing checks', 'restarting', 'unavailable', 'critical', 'expired'
  ],
  odd: [
    'degraded', 'draining', 'ineligible', 'disconnected', 'unknown', 'paused', 'left', 'needs promotion',
    'no answer', 'over-budget', 'warning'
  ],
};
const colourOf = (word) => Object.keys(kColours).find((name) => kColours[name].includes(word)) || 'plain';
// What has ended stays true when the state is old.
const kOutcomes = ['successful', 'done', 'passed'];

// A state as a word with a colour: the word alone says all. old: the state may have changed since, so it is
// not shown as good.
export function badge(word, colour = colourOf(word), old = staleness()) {
  if (old && ['good', 'started'].includes(colour) && !kOutcomes.includes(word))
    return m('span.badge.old', `was ${word}`);
  return m('span.badge', {class: colour}, word);
}

// The colour of the worst of these problems; undefined if there is none.
export const toneOf = (problems) =>
    (problems.some((one) => one.Severity === 'critical') ? 'bad' :
         problems.length                                 ? 'odd' :
                                                           undefined);

// The state of an object that may have problems, the worst first. They decide its colour, and their cause
// replaces a word that tells of no fault.
export function rated(word, problems) {
  if (!problems.length) return badge(word);
  return badge(['bad', 'odd'].includes(colourOf(word)) ? word : causeName(problems[0]), toneOf(problems));
}

// A part of a whole, from 0 to 1.
export const bar = (name, part, attrs) =>
    m('progress', {max: 1, value: Math.min(part, 1) || 0, 'aria-label': name, ...attrs});
const fullness = (name, part) => bar(name, part, {class: part >= 0.9 ? 'full' : ''});
// What is in use of something, or undefined if that is not known, and what is reserved of it.
export const share = (name, used, reserved) => m('.share', [
  m('span', name), used >= 0 ? fullness(name, used) : m('span.none', 'not known'),
  m('span', used >= 0 && percent(used)), reserved >= 0 && m('small', `${percent(reserved)} reserved`)
]);
// How much of something is taken, as a pair for facts().
export const meter =
    (name, used, total, say) => [name, [fullness(name, used / total), ` ${say(used)} of ${say(total)}`]];
// Pairs of a name and its value; those without a value are left out.
export const facts = (pairs) =>
    m('dl.facts', pairs.filter(([, value]) => value || value === 0).map(([name, value]) => m('div', [
                                                                          m('dt', name), m('dd', value)
                                                                        ])));

export const title = (text, ...more) => m('h1', [text, ' ', ...more]);
export const section = (name, ...content) => m('section', {'aria-label': name}, [m('h2', name), ...content]);

// Events, newest first: [when, kind, text].
export const events = (list) =>
    m('ul.events', {tabindex: 0, 'aria-label': 'Events'},
      list.reverse().map(
          ([time, kind, text]) => m('li', [when(time), m('span', [m('strong', kind), ' ', prose(text)])])));

// A labelled field that edits given[name].
export const field = (given, name, label, more, tag = 'input') => m('label', [
  `${label} `,
  m(tag, {value: given[name] || '', oninput: ({target}) => (given[name] = target.value), ...more}),
]);
// options: [value, its words].
export const choice = (given, name, label, options) => m('label', [
  `${label} `,
  m('select', {onchange: ({target}) => (given[name] = target.value)},
    options.map(([value, words]) => m('option', {value, selected: value === given[name]}, words))),
]);
export const check = (given, name, label, more) => m('label.check', [
  m('input', {
    type: 'checkbox',
    checked: Boolean(given[name]),
    onchange: ({target}) => (given[name] = target.checked),
    ...more
  }),
  ` ${label}`,
]);

// The equivalent in a shell: a command, or its words.
export const inShell = (...words) =>
    m('p.shell',
      [m('span', 'The same in a shell: '), m('code', words.length > 1 ? command(...words) : words[0])]);

export const problem = (error) => m('p.problem', {role: 'alert'}, prose(error.message || String(error)));
// Of an answer: a text, or a list of them.
export const warnings = (said) =>
    said?.length > 0 && m('p.warning', {role: 'status'}, prose([said].flat().join('\n')));

// Somebody who has not signed in yet has done nothing wrong, and is told of no refusal.
function tokenTrouble(error) {
  if (!error || !token.get()) return null;
  return warnings(
      /not found|expired/i.test(error.message) ? 'The cluster does not know this token, or it has expired.' :
                                                 `This page needs another token. ${error.message}.`);
}

// attrs: the refusal that a token may change, if there was one.
export const TokenForm = {
  oninit: ({state}) => void oidcMethods().then((methods) => ((state.methods = methods), m.redraw())),
  view({state, attrs}) {
    const use = (event) => {
      event.preventDefault();
      signIn.error = null;
      token.set((state.secret || '').trim());
    };
    const leave = (name) => () =>
        leaveForProvider(name).catch((error) => ((signIn.error = error), m.redraw()));
    return m('form.token.card', {onsubmit: use}, [
      title('Sign in'),
      tokenTrouble(attrs.error),
      m('p.shell',
        [
          'Where your commands reach this cluster, this opens the pages and signs you in: ',
          m('code', 'nomad ui')
        ]),
      m('p', 'Or enter the secret id of a token. This tab keeps it until it is closed.'),
      m('label',
        [
          'Secret id ', m('input', {
            type: 'password',
            autocomplete: 'off',
            required: true,
            oninput: (event) => (state.secret = event.target.value),
          })
        ]),
      m('.buttons',
        [
          m('button', 'Use this token'),
          (state.methods ||
           []).map(({
                     Name: name
                   }) => m('button.main', {type: 'button', onclick: leave(name)}, `Sign in with ${name}`)),
        ]),
      signIn.error && problem(signIn.error),
    ]);
  },
};

// The page once its data is there; until then, or if it cannot be had, what is known.
export function once(live, draw) {
  if (!live.ready) return m('p.none', {role: 'status'}, 'Loading …');
  const error = live.errors[live.main];
  if (error?.needsToken) return m(TokenForm, {error});
  if (error) return [title('Not available'), problem(error)];
  return [
    !live.connected && !staleness() &&
        warnings('This page has lost its connection, and may be old; trying again.'),
    draw(live.data),
  ];
}
