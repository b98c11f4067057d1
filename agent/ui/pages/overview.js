// SPDX-License-Identifier: MPL-2.0
// The cluster at a glance: what needs somebody first, then how much there is of everything.
import m from 'mithril';

import {address, request} from '../api.js';
import {Live, pause} from '../live.js';
import {NodeMap, stateOf} from '../map.js';
import {badge, inShell, jobLink, link, once, section, share, title} from '../parts.js';
import {Table} from '../table.js';
import {count, sum} from '../words.js';

import {allocations, statusOf} from './jobs.js';
import {liveHealth} from './servers.js';
import {troubles} from './troubles.js';

// The limit for each kind, in case thousands fail at once.
const kMost = 200;
const kJobsShown = 12;
// Only a node knows how full its disk is.
const kDisks = {
  asked: 25,
  every: 60000
};

// Allocations that failed for good: nothing replaced them.
const kFailed = 'ClientStatus == "failed" and DesiredStatus == "run" and NextAllocation is empty';
const kPaths = {
  jobs: '/v1/jobs?namespace=*',
  nodes: '/v1/nodes/use',
  blocked: `/v1/evaluations?namespace=*&status=blocked&per_page=${kMost}`,
  deployments: address`/v1/deployments?namespace=*&filter=${'Status == "running" or Status == "paused"'}`,
  failed: address`/v1/allocations?namespace=*&reverse=true&per_page=${kMost}&filter=${kFailed}`,
};
const kTopics = ['Job', 'Evaluation', 'Allocation', 'Deployment', 'Node'];

// Asks the nodes that have most of their disk reserved, one at a time.
async function watchDisks({live, disks, stopping: {signal}}) {
  const taken = (node) => node.Allocated.DiskMB / (node.Capacity.DiskMB || 1);
  while (!signal.aborted) {
    const ready = document.hidden ? [] : (live.data.nodes || []).filter((node) => node.Status === 'ready');
    for (const {ID: id} of ready.sort((a, b) => taken(b) - taken(a)).slice(0, kDisks.asked))
      await request('GET', address`/v1/client/stats?node_id=${id}`, {signal})
          .then((answer) => answer.json())
          .then((stats) => disks.set(id, stats.AllocDirStats), () => disks.delete(id));
    m.redraw();
    await pause(kDisks.every, signal);
  }
}

// "3 running, 1 pending" below a link to the list.
function tally(path, name, states) {
  const counts = new Map();
  for (const state of states) counts.set(state, (counts.get(state) || 0) + 1);
  return m('.card', [
    m('h2', link(path, count(states.length, name))),
    m('ul.tally',
      [...counts]
          .sort((a, b) => b[1] - a[1])
          .map(([state, n]) => m('li', [n.toLocaleString('en'), ' ', badge(state)]))),
  ]);
}

function reserved(nodes) {
  const ready = nodes.filter((node) => node.Status === 'ready');
  const of = (name) =>
      sum(ready.map((node) => node.Allocated[name])) / (sum(ready.map((node) => node.Capacity[name])) || 1);
  return m('.card', [
    m('.none', 'Reserved'), share('CPU', of('CPU')), share('Memory', of('MemoryMB')),
    share('Disk', of('DiskMB'))
  ]);
}

function attention({live: {data, errors}, servers, disks}) {
  const unseen = Object.entries({...errors, ...servers.errors});
  const found = troubles(data, servers.data, disks);
  return section(
      'Needs attention',
      found.length ? m(Table, {
        name: 'what needs attention',
        rows: found,
        most: 8,
        key: (row) => row.key,
        columns:
            [['What', (row) => row.what], ['State', (row) => badge(row.state)], ['Why', (row) => row.why]],
      }) :
                     m('p.well', unseen.length ? 'Nothing in what is shown.' : 'Nothing: all is well.'),
      [data.blocked, data.failed].some((list) => list?.length === kMost) &&
          m('p.none', `Of blocked jobs and failed allocations, ${kMost} are shown.`),
      unseen.map(([name, error]) => m('p.none', `Not shown (${name}): ${error.message}.`)));
}

function newest(jobs, deployments = []) {
  const deploying = new Set(deployments.map((one) => `${one.JobID}@${one.Namespace}`));
  const tile = (job) => m('li.card', [
    m('.name',
      [
        jobLink(job.ID, job.Namespace),
        badge(
            job.Status === 'running' && deploying.has(`${job.ID}@${job.Namespace}`) ? 'deploying' :
                                                                                      statusOf(job))
      ]),
    m('.none', allocations(job) || 'no allocations'),
  ]);
  const shown = [...jobs].sort((a, b) => b.SubmitTime - a.SubmitTime).slice(0, kJobsShown);
  return section(
      jobs.length > kJobsShown ? 'Jobs submitted last' : 'Jobs',
      jobs.length ? m('ul.tiles', shown.map(tile)) :
                    m('p', ['No job yet. ', link('/jobs/run', 'Run a job')]));
}

function draw(state, {jobs: all, nodes, deployments}) {
  const jobs = all.filter((job) => !job.ParentID);
  const servers = state.servers.data.health?.Servers;
  state.watching ||= watchDisks(state);
  return [
    title('Overview'),
    attention(state),
    m('.cards',
      [
        tally('/jobs', 'job', jobs.map(statusOf)),
        nodes && tally('/clients', 'node', nodes.map(stateOf)),
        servers && tally('/servers', 'server', servers.map((one) => (one.Healthy ? 'healthy' : 'unhealthy'))),
        nodes && reserved(nodes),
      ]),
    nodes?.length > 0 && section('Nodes by use', m(NodeMap, {nodes})),
    newest(jobs, deployments),
    inShell('nomad', 'status'),
  ];
}

export const Overview = {
  oninit: ({state}) => Object.assign(state, {
    live: new Live(kPaths, {topics: kTopics}),
    servers: liveHealth({backup: '/v1/cluster/backup'}),
    disks: new Map(),
    stopping: new AbortController(),
  }),
  onremove({state}) {
    state.live.stop();
    state.servers.stop();
    state.stopping.abort();
  },
  view: ({state}) => once(state.live, (data) => draw(state, data)),
};
