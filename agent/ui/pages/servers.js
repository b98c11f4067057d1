// SPDX-License-Identifier: MPL-2.0
import m from 'mithril';

import {kHealth} from '../api.js';
import {allProblems, serverProblems, staleness} from '../cluster.js';
import {Live} from '../live.js';
import {badge, inShell, once, rated, title, toneOf} from '../parts.js';
import {Table} from '../table.js';
import {count, hostPort, releaseOf, secondsIn, span} from '../words.js';

import {ownProblems} from './troubles.js';

// Nothing tells of changes among servers, and they are rare.
const kEvery = 5000;

const kPaths = {
  members: '/v1/agent/members',
  leader: '/v1/status/leader',
  voters: '/v1/status/peers'
};

// By itself, because it takes more rights than the list, and a leader.
const liveHealth = () => new Live({health: kHealth}, {every: kEvery});

// How far a server is from the leader.
function lag(server, {Servers: all}) {
  const behind = Math.max(0, ...all.map((one) => one.LastIndex - server.LastIndex));
  return `${count(behind, 'entry', 'entries')} behind; last heard ${
      span(secondsIn(server.LastContact))} ago.`;
}

// The gossip goes on without a leader.
const stateOf = (one) => badge(
    one.Status, one.Status !== 'alive' ? toneOf(serverProblems(one)) : undefined,
    staleness() === 'unreachable');

function healthOf(member, health) {
  const server = health?.Servers.find((one) => one.Address === placeOf(member));
  return server &&
      (server.Healthy ? rated('healthy', serverProblems(member)) :
                        [rated('behind', serverProblems(member)), ' ', lag(server, health)]);
}

const tolerance = ({FailureTolerance: n}) =>
    m('p',
      n ? `The cluster goes on if ${count(n, 'server')} ${n === 1 ? 'fails' : 'fail'}.` :
          'If one more server fails, nothing can be changed until it is back.');

const placeOf = ({Addr: host, Tags: tags}) => hostPort(tags.rpc_addr || host, tags.port);

function roleOf(place, {leader, voters}) {
  if (place === leader) return badge('leader');
  return voters?.includes(place) ? 'follower' : 'does not vote';
}

export const Servers = {
  oninit: ({state}) => Object.assign(state, {live: new Live(kPaths, {every: kEvery}), servers: liveHealth()}),
  onremove: ({state}) => [state.live, state.servers].forEach((live) => live.stop()),
  view: ({state: {live, servers: {data: {health}}}}) => once(
      live,
      (data) =>
          [title('Servers'),
           ownProblems(allProblems().filter((one) => one.Kind === 'server')),
           health && !staleness() && tolerance(health),
           m(Table, {
             name: 'servers',
             rows: data.members.Members || [],
             key: (one) => one.Name,
             columns: [
               ['Server', (one) => one.Name],
               ['State', stateOf],
               ['Role', (one) => one.Tags.region === data.members.ServerRegion && roleOf(placeOf(one), data)],
               ['Health', (one) => healthOf(one, health)],
               ['Address', placeOf],
               ['Region', (one) => one.Tags.region],
               ['Datacenter', (one) => one.Tags.dc],
               ['Version', (one) => one.Tags.build],
               ['Release', (one) => releaseOf(one.Tags.release, one.Tags.build)],
             ],
           }),
           inShell('nomad', 'server', 'members'),
]),
};
