// SPDX-License-Identifier: MPL-2.0
// The time line of the cluster, or of one object: what happened to it, and why it is as it is.
import m from 'mithril';

import {address} from '../api.js';
import {keyOf, Live} from '../live.js';
import {allocLink, inShell, jobLink, link, nodeLink, once, onDate, section, title} from '../parts.js';
import {Table} from '../table.js';
import {inNamespace, short} from '../words.js';

import {variablePath} from './variables.js';
import {prose} from '../text.js';

const kAtOnce = 500;
// No event tells of alerts.
const kClusterEvery = 5000;
// The events that add to the time line of each kind of object.
const kTopics = {
  job: ['Job', 'JobHealth', 'Evaluation', 'Deployment', 'Allocation'],
  allocation: ['Allocation'],
  node: ['Node', 'Allocation'],
  evaluation: ['Evaluation', 'Allocation'],
  variable: ['Variable'],
};

function object({Kind: kind, ID: id, Name: name, Namespace: namespace}) {
  const links = {
    node: () => nodeLink(id, name),
    allocation: () => allocLink(id),
    evaluation: () => link(`/evaluations/${id}`, short(id), {title: id, class: 'id'}),
    variable: () => link(variablePath(id, namespace), id),
    deployment: () => m('span.id', {title: id}, short(id)),
    alert: () => link('/alerts', name),
    token: () => name || short(id),
  };
  if (kind === 'setting') return id;
  return kind in links ? [`${kind} `, links[kind]()] : ['job ', jobLink(id, namespace)];
}
function asker({By: {AccessorID: token, Address: from, User: user, Name: name} = {}}) {
  const who = token ? `token ${short(token)}${user || name ? ` (${user || name})` : ''}` : user;
  return [who, from].filter(Boolean).join(' at ');
}

const changes = (list) => m(Table, {
  name: 'changes',
  rows: list.map((one, i) => ({...one, key: i})).reverse(),
  none: 'The history has nothing of it.',
  key: (one) => one.key,
  text: (one) => `${one.Kind || 'job'} ${one.ID} ${one.Name || ''} ${one.What} ${asker(one)}`,
  columns: [
    ['When', (one) => onDate(one.Time)], ['Object', object], ['What', (one) => prose(one.What)],
    ['Asked by', asker], ['Entry', (one) => one.Index]
  ],
});

const chain = (links) =>
    m('ol', links.map((one, i) => m('li', [
                        i > 0 && 'because ',
                        object(one),
                        ' ',
                        prose(one.What),
                        ', ',
                        onDate(one.Time),
                        i === links.length - 1 && asker(one) && `, as asked by ${asker(one)}`,
                      ])));

// id: "name@namespace". `of`: its kind. `at`: the newest entry that is shown.
const TimeLine = {
  oninit({state, attrs: {id, at, of: given}}) {
    const last = id.lastIndexOf('@'), kind = Object.hasOwn(kTopics, given) ? given : 'job';
    [state.id, state.namespace] = last < 0 ? [id, 'default'] : [id.slice(0, last), id.slice(last + 1)];
    const about = address`/${state.id}?namespace=${state.namespace}` + (at ? address`&at=${at}` : '');
    state.withEvaluations = kind === 'evaluation';
    const key = `:${state.id}`,
          topics = kTopics[kind].map((topic) => topic + (kind === 'job' ? key : keyOf(state.id)));
    state.live = new Live(
        {all: `/v1/history/changes${about}&per_page=${kAtOnce}`, why: `/v1/history/why${about}`},
        {topics, namespace: kind === 'job' ? state.namespace : '*', otherwiseEvery: 2000});
  },
  onremove: ({state}) => state.live.stop(),
  view: ({state, attrs}) => once(
      state.live,
      ({all, why}) =>
          [title(`History of ${state.id}`),
           why?.Changes.length > 0 &&
               section(attrs.at ? 'Why it was so' : 'Why it is so', chain(why.Changes)),
           section(
               'Time line',
               m('label',
                 [
                   m('input', {
                     type: 'checkbox',
                     checked: state.withEvaluations,
                     onchange: ({target}) => (state.withEvaluations = target.checked)
                   }),
                   ' With the scheduler\'s evaluations'
                 ]),
               changes(all.Changes.filter((one) => state.withEvaluations || one.Kind !== 'evaluation'))),
           all.Older > 0 && m('p', link(address`/history/${attrs.id}?at=${all.Older}`, 'Earlier changes')),
           inShell('nomad', 'history', inNamespace(state.namespace), attrs.at && `-at=${attrs.at}`, state.id),
]),
};

const ClusterTimeLine = {
  oninit: ({state, attrs: {at}}) => void (
      state.live = new Live(
          {all: `/v1/history/changes?per_page=${kAtOnce}` + (at ? address`&at=${at}` : '')},
          {every: kClusterEvery})),
  onremove: ({state}) => state.live.stop(),
  view: ({state, attrs: {at}}) => once(
      state.live,
      ({all}) =>
          [title('History of the cluster'),
           changes(all.Changes),
           all.Older > 0 && m('p', link(`/history?at=${all.Older}`, 'Earlier changes')),
           inShell('nomad', 'history', at && `-at=${at}`),
]),
};

// Adds the page to the routes, and a link to it below the pages of the objects that have a history.
export function addHistory(routes) {
  routes['/history'] =
      [{view: ({attrs}) => [m(ClusterTimeLine, {...attrs, key: attrs.at || 'now'})]}, 'History'];
  routes['/history/:id'] =
      [{view: ({attrs}) => [m(TimeLine, {...attrs, key: attrs.at || 'now'})]}, 'History'];
  const kinds = {
    '/jobs/:id': 'job',
    '/allocations/:id': 'allocation',
    '/clients/:id': 'node',
    '/evaluations/:id': 'evaluation',
    '/variables/var/:id...': 'variable',
  };
  for (const [route, kind] of Object.entries(kinds)) {
    const [page] = routes[route];
    routes[route][0] = {
      view: ({attrs}) =>
          [m(page, attrs),
           m('p', link(address`/history/${attrs.id}?of=${kind}`, 'History: what happened, and why'))],
    };
  }
}
