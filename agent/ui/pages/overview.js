// SPDX-License-Identifier: MPL-2.0
// The cluster at a glance: what needs somebody, the applications, and the machines.
import m from 'mithril';

import {allProblems, serverProblems, staleness} from '../cluster.js';
import {liveRepositories} from '../git/branches.js';
import {repositories} from '../git/repositories.js';
import {Live} from '../live.js';
import {NodeMap, stateOf} from '../map.js';
import {inShell, link, once, section, title} from '../parts.js';
import {count} from '../words.js';

import {Applications} from './applications.js';
import {kJobs} from './jobs.js';
import {UnderWay} from './procedures.js';
import {troubles} from './troubles.js';

const kBlockedAsked = 200;
// No event tells of changes among servers.
const kServersEvery = 5000;

const kPaths = {
  ...kJobs,
  nodes: '/v1/nodes/use',
  blocked: `/v1/evaluations?namespace=*&status=blocked&per_page=${kBlockedAsked}`,
};
const kTopics = ['Job', 'JobHealth', 'Evaluation', 'Allocation', 'Node'];

const some = (list, name, state, has) =>
    `${list.filter(has).length.toLocaleString('en')} of ${count(list.length, name)} ${state}`;

// The servers are those of the gossip, which goes on without a leader. One that the leader has dropped has
// "left", and counts while it is a problem.
function machines(nodes, members) {
  const servers = (members?.Members || [])
                      .filter(
                          (one) => one.Tags.region === members.ServerRegion &&
                              (one.Status !== 'left' || serverProblems(one).length));
  const stale = staleness();
  return m('p.tally', [
    link(
        '/clients',
        some(nodes, 'node', stale ? 'last known as ready' : 'ready', (one) => stateOf(one) === 'ready')),
    servers.length > 0 && stale !== 'unreachable' &&
        link('/servers', some(servers, 'server', 'alive', (one) => one.Status === 'alive')),
  ]);
}

function problemTally() {
  const n = (severity) => allProblems().filter((one) => one.Severity === severity).length;
  const [critical, warnings] = [n('critical'), n('warning')];
  return [
    critical > 0 && m('span.badge.bad', `${critical.toLocaleString('en')} critical`),
    warnings > 0 && m('span.badge.odd', count(warnings, 'warning')),
  ];
}

const draw = ({live, servers, git}, {jobs, healths, nodes, blocked}) =>
    [title('Overview', problemTally()),
     section('Needs attention', troubles(blocked)),
     m(UnderWay),
     section('Applications', m(Applications, {jobs, healths, offersGit: Boolean(git.data.reports)})),
     repositories(git.data.reports),
     nodes &&
         section('Machines', machines(nodes, servers.data.members), nodes.length > 0 && m(NodeMap, {nodes})),
     Object.entries(live.errors).map(([name,
                                       error]) => m('p.none', `Not shown (${name}): ${error.message}.`)),
     inShell('nomad', 'why'),
];

export const Overview = {
  oninit: ({state}) => Object.assign(state, {
    live: new Live(kPaths, {topics: kTopics}),
    servers: new Live({members: '/v1/agent/members'}, {every: kServersEvery}),
    git: liveRepositories(),
  }),
  onremove: ({state}) => [state.live, state.servers, state.git].forEach((live) => live.stop()),
  view: ({state}) => once(state.live, (data) => draw(state, data)),
};
