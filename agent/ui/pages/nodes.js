// SPDX-License-Identifier: MPL-2.0
import m from 'mithril';

import {nodeProblems} from '../cluster.js';
import {Live} from '../live.js';
import {badge, inShell, link, nodeLink, once, rated, section, title} from '../parts.js';
import {Table} from '../table.js';

import {UnderWay} from './procedures.js';
import {AddMachine} from './tickets.js';

const kOrder = ['down', 'disconnected', 'initializing', 'ready'];

// The reason why a node gets no new work: its status, a drain, or ineligibility.
export function states(node) {
  const out = [rated(node.Status, nodeProblems(node.Name))];
  if (node.Drain)
    out.push(' ', badge('draining'));
  else if (node.SchedulingEligibility === 'ineligible')
    out.push(' ', badge('ineligible'));
  return out;
}

// The pages cannot read the new program's file, and a reboot would end the connection that follows it.
const maintenance = () =>
    section('Upgrades and reboots', m('.card', [
              m('p.shell',
                ['To upgrade all machines, one after the other: ', m('code', 'nomad cluster upgrade FILE')]),
              m('p.shell',
                ['To see what a reboot of all machines would do: ', m('code', 'nomad cluster reboot -plan')]),
              link('/procedures', 'The last upgrade or reboot is among the procedures'),
            ]));

export const Nodes = {
  oninit: ({state}) => (state.live = new Live({nodes: '/v1/nodes?os=true'}, {topics: ['Node']})),
  onremove: ({state}) => state.live.stop(),
  view: ({state}) => once(
      state.live,
      ({nodes}) =>
          [title('Nodes'),
           m(AddMachine),
           m(UnderWay, {about: (one) => !one.Namespace && one.Kind !== 'certificate'}),
           m(Table, {
             name: 'nodes',
             none: 'No node has registered.',
             key: (node) => node.ID,
             rows: [...nodes].sort(
                 (a, b) =>
                     kOrder.indexOf(a.Status) - kOrder.indexOf(b.Status) || a.Name.localeCompare(b.Name)),
             text: (node) => `${node.ID} ${node.Name} ${node.Address} ${node.Status} ${node.Datacenter} ${
                 node.NodePool} ${node.NodeClass}`,
             columns: [
               ['Node', (node) => nodeLink(node.ID, node.Name)],
               ['State', states],
               ['Address', (node) => node.Address],
               ['Datacenter', (node) => node.Datacenter],
               ['Pool', (node) => node.NodePool],
               ['Version', (node) => node.Version],
               ['Release', (node) => node.Release],
             ],
           }),
           maintenance(),
           inShell('nomad', 'node', 'status'),
]),
};
