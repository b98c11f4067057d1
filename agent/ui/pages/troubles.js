// SPDX-License-Identifier: MPL-2.0
// The servers' problems, each in its own words. The pages have no rules of their own, and know no cause.
import m from 'mithril';

import {cluster, staleness} from '../cluster.js';
import {badge, jobLink, jobPath, link, nodeLink, nodePath, section, toneOf} from '../parts.js';
import {Stderr} from '../stderr.js';
import {prose} from '../text.js';
import {Unplaced} from '../unplaced.js';
import {causeName, lasted} from '../words.js';

// The first problems come with their remedies. Each of those may take a plan of its job, or a log.
const kUnfolded = 3;
// Of one cause and severity, so that a hundred nodes that are down do not hide another problem.
const kAlike = {
  ofJobs: 25,
  others: 3,
  more: 50
};

const isOfJob = (one) => one.Kind === 'job' || one.Kind === 'route';

// Of a problem or an alert.
export function subject({Kind: kind, Name: name, Namespace: namespace, ObjectID: id}) {
  if (kind === 'job' || kind === 'route')
    return ['Job ', jobLink(name, namespace), namespace !== 'default' && ` in ${namespace}`];
  if (kind === 'node') return ['Node ', id ? nodeLink(id, name) : link('/clients', name)];
  if (kind === 'server') return ['Server ', link('/servers', name)];
  if (kind === 'webhook') return ['Webhook ', link('/alerts', name)];
  if (kind === 'backup' && !namespace) return 'Backups';
  if (kind === 'backup' || kind === 'volume') return ['Volume ', link('/storage', name)];
  if (kind === 'procedure') return ['Procedure of ', link('/procedures', name)];
  return kind === 'certificate' ? ['Certificate of ', link('/domains', name)] : `${kind} ${name}`;
}

const kLists = {
  node: '/clients',
  server: '/servers',
  webhook: '/alerts',
  volume: '/storage',
  procedure: '/procedures',
  certificate: '/domains'
};
function pageOf(one) {
  if (isOfJob(one) && one.Name) return jobPath(one.Name, one.Namespace);
  if (one.Kind === 'node' && one.ObjectID) return nodePath(one.ObjectID);
  return one.Kind === 'backup' && one.Namespace ? kLists.volume : kLists[one.Kind];
}

function entry(state, one, unfolded, {blocked = [], linked, more}) {
  const open = state.chosen.get(one.ID) ?? unfolded, page = linked && pageOf(one);
  const evaluation = open && one.Cause === 'unplaced' &&
      blocked.find(({JobID: job, Namespace: namespace}) => job === one.Name && namespace === one.Namespace);
  const fold = {
    type: 'button',
    'aria-expanded': String(open),
    onclick: () => state.chosen.set(one.ID, !open)
  };
  return m('li.trouble', {key: one.ID, class: `${toneOf([one])} ${open ? 'open' : ''}`}, [
    m('.head',
      [
        badge(one.Severity), m('h3', page ? link(page, prose(one.Summary)) : prose(one.Summary)),
        one.Since && lasted(one.Since) && m('time', `for ${lasted(one.Since)}`),
        m('button.fold', fold, 'Remedy')
      ]),
    m('.detail', (open && more?.(one)) || (evaluation ? m(Unplaced, {evaluation}) : prose(one.Detail))),
    open && one.Remedy && m('p.remedy', prose(one.Remedy)),
    open && isOfJob(one) && m(Stderr, {problem: one}),
  ]);
}

// problems: the worst first. blocked: evaluations, with which a plan can say what would help. linked: whether
// a summary leads to its object. more: may draw a fuller text in the place of a problem's detail.
const Troubles = {
  oninit: ({state}) => Object.assign(state, {chosen: new Map(), added: new Map()}),
  view({state, attrs}) {
    const kindOf = (one) => `${one.Severity} ${one.Cause}`, totals = new Map(), seen = new Map(), rows = [];
    const tally = (counts, kind) => counts.set(kind, (counts.get(kind) || 0) + 1).get(kind);
    for (const one of attrs.problems) tally(totals, kindOf(one));
    for (const one of attrs.problems) {
      const kind = kindOf(one), n = tally(seen, kind), added = state.added.get(kind) || 0;
      const most = (isOfJob(one) ? kAlike.ofJobs : kAlike.others) + added;
      if (n <= most) rows.push(entry(state, one, rows.length < kUnfolded, attrs));
      if (n !== most + 1) continue;
      const add = {type: 'button', onclick: () => state.added.set(kind, added + kAlike.more)};
      rows.push(
          m('li.trouble', {key: kind, class: toneOf([one])},
            m('button.fold', add,
              `${(totals.get(kind) - most).toLocaleString('en')} more: ${causeName(one)}`)));
    }
    return m('ul.troubles', rows);
  },
};

// All that the token may see.
export function troubles(blocked) {
  const {ready, data: {problems}, errors} = cluster();
  if (!ready) return m('p.none', 'Loading …');
  if (!problems) return m('p.warning', `The list of problems is not available: ${errors.problems.message}.`);
  if (problems.length) return m(Troubles, {problems, blocked, linked: true});
  return staleness() ? m('p.card.none', 'Not known.') : m('p.well', 'Nothing: all is well.');
}

// The problems of one object, for its page.
export const ownProblems = (problems, options) =>
    problems.length > 0 && section('What is wrong', m(Troubles, {problems, ...options}));
