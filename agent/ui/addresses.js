// SPDX-License-Identifier: MPL-2.0
// Where allocations and their services can be reached.
import m from 'mithril';

import {jobProblems} from './cluster.js';
import {allocLink, badge, nodeLink, outside, section, toneOf} from './parts.js';
import {Table} from './table.js';

// The addresses of the ports, by name.
export function ports(alloc) {
  const {Ports: named, Networks: networks} = alloc.AllocatedResources?.Shared || {};
  const ofTasks = Object.values(alloc.TaskResources || alloc.AllocatedResources?.Tasks || {})
                      .flatMap((task) => task.Networks || []);
  const older = [...(named ? [] : networks || []), ...ofTasks].flatMap(
      (network) => [...(network.ReservedPorts || []), ...(network.DynamicPorts || [])].map(
          (port) => ({...port, HostIP: network.IP})));
  return [...(named || []), ...older].map(
      (port) => m('div', [`${port.Label}: `, outside(port.HostIP, port.Value)]));
}

// An instance without checks counts as passing.
export const instanceHealth = (one) =>
    (one.Failing ? badge('failing', toneOf(jobProblems(one.JobID, one.Namespace))) : badge('passing'));

// Of a job's running allocations; nothing if they have no address. services: instances in the catalogue.
export function addresses(allocs, services) {
  const own = new Map();
  for (const one of services) own.set(one.AllocID, [...own.get(one.AllocID) || [], one]);
  const service = (one) =>
      m('div', [`${one.ServiceName}: `, outside(one.Address, one.Port), ' ', instanceHealth(one)]);
  const rows =
      allocs.filter((one) => one.ClientStatus === 'running' && (own.has(one.ID) || ports(one).length));
  return rows.length > 0 &&
      section('Addresses', m(Table, {
                name: 'addresses',
                rows,
                most: 10,
                key: (one) => one.ID,
                columns: [
                  ['Allocation', (one) => allocLink(one.ID)],
                  ['Node', (one) => nodeLink(one.NodeID, one.NodeName)],
                  ['Ports', ports],
                  ...(own.size ? [['Services', (one) => own.get(one.ID)?.map(service)]] : []),
                ],
              }));
}
