// SPDX-License-Identifier: MPL-2.0
// What surrounds each page: the navigation, the search, and the notice that the state is old.
import m from 'mithril';

import {change, token} from './api.js';
import {allProblems, cluster, staleness} from './cluster.js';
import {SearchField} from './pages/search.js';
import {kRoot, link, toneOf} from './parts.js';
import {clock, count} from './words.js';

// The entries of the navigation, each with its pages by address. An entry leads to its first page.
const kEntries = {
  Overview: {'/': 'Overview'},
  Applications: {'/jobs': 'Jobs', '/services': 'Services', '/images': 'Images', '/variables': 'Variables'},
  Domains: {'/domains': 'Domains'},
  Volumes: {'/storage': 'Volumes'},
  Cluster: {
    '/clients': 'Nodes',
    '/servers': 'Servers',
    '/procedures': 'Procedures',
    '/evaluations': 'Evaluations',
    '/access-control': 'Access'
  },
  Alerts: {'/alerts': 'Open alerts', '/history': 'History'},
};

const listOf = (route) => (/^\/(allocations|repositories)/.test(route) ? '/jobs' : '/' + route.split('/')[1]);

// From the agent's configuration: it takes a token that may read that.
const label = {};
export function clusterLabel() {
  if (label.changes === token.changes) return label;
  label.changes = token.changes;
  change('GET', '/v1/agent/self')
      .then((agent) => (Object.assign(label, agent.config.UI?.Label), m.redraw()), () => {});
  return label;
}

// The style sheet draws the number, so that it is not a part of the entry's name.
function problemCount(problems) {
  return problems.length ? {
    class: toneOf(problems),
    'data-count': problems.length,
    'aria-label': `Overview, ${count(problems.length, 'problem')}`
  } :
                           {};
}

function entry([name, pages], here) {
  const paths = Object.keys(pages), current = paths.includes(here);
  const page = (path) => link(path, pages[path], {'aria-current': path === here ? 'page' : 'false'});
  return m('.entry', [
    link(
        paths[0], name,
        {'aria-current': String(current), ...(name === 'Overview' && problemCount(allProblems()))}),
    current && paths.length > 1 && m('.below', paths.map(page)),
  ]);
}

function notice(stale) {
  if (stale === 'leaderless')
    return [
      m('strong', 'The servers have no leader. '),
      'This is the last known state, and nothing can be changed. ', link('/servers', 'See the servers')
    ];
  const {readAt} = cluster();
  return [
    m('strong', 'The agent does not answer. '), readAt && `This is the state of ${clock(readAt * 1e6)}. `,
    'Trying again …'
  ];
}

export function frame(route, page) {
  const stale = staleness(),
        {Text: text, BackgroundColor: backgroundColor, TextColor: color} = clusterLabel();
  const brand =
      [m('img', {src: `${kRoot}/icon.svg`, alt: 'Nomad'}), m('span', {'aria-hidden': 'true'}, 'Nomad')];
  return m('#frame', {class: stale ? 'stale' : ''}, [
    m('header',
      [
        m('a.skip', {href: '#page'}, 'To the page'),
        link('/', brand, {class: 'brand', tabindex: -1}),
        text && m('span.badge.label', {style: {backgroundColor, color}}, text),
        m(SearchField),
        m('nav', {'aria-label': 'Pages'}, Object.entries(kEntries).map((one) => entry(one, listOf(route)))),
        token.get() && m('button', {type: 'button', onclick: () => token.set('')}, 'Forget token'),
      ]),
    m('main#page', {tabindex: -1}, [stale && m('p.notice', {role: 'alert'}, notice(stale)), m('div', page)]),
  ]);
}
