// SPDX-License-Identifier: MPL-2.0
// The list of allocations of a job or a node.
import m from 'mithril';

import {allocBadge} from '../health.js';
import {allocLink, badge, jobLink, nodeLink, when} from '../parts.js';
import {Table} from '../table.js';

// Allocations that should run and do not come first, then the newest.
const kOrder = ['failed', 'lost', 'unknown', 'pending', 'running', 'complete'];
const rank = (alloc) => (alloc.DesiredStatus === 'run' ? 0 : 10) + kOrder.indexOf(alloc.ClientStatus);

export const inOrder = (allocs) => [...allocs].sort(
    (a, b) => rank(a) - rank(b) || b.CreateIndex - a.CreateIndex || a.Name.localeCompare(b.Name));

const ending = (alloc) =>
    alloc.DesiredStatus !== 'run' && ['pending', 'running'].includes(alloc.ClientStatus) && ' stopping';
const version = (alloc) => alloc.JobVersion ?? alloc.Job?.Version;

export const allocTable = (allocs, {of, health}) => m(Table, {
  name: 'allocations',
  rows: allocs,
  key: (alloc) => alloc.ID,
  text: (alloc) => `${alloc.ID} ${alloc.Name} ${alloc.NodeName} ${alloc.ClientStatus}`,
  columns: [
    ['Allocation', (alloc) => allocLink(alloc.ID)],
    [
      'Status',
      (alloc) =>
          [allocBadge(alloc, health), ending(alloc), alloc.DeploymentStatus?.Canary && [' ', badge('canary')]]
    ],
    ...(of === 'node' ? [['Job', (alloc) => jobLink(alloc.JobID, alloc.Namespace)]] : []),
    ['Group', (alloc) => alloc.TaskGroup],
    ['Version', version],
    ...(of === 'job' ? [['Node', (alloc) => nodeLink(alloc.NodeID, alloc.NodeName)]] : []),
    ['Changed', (alloc) => when(alloc.ModifyTime)],
  ],
});
