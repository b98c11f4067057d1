// SPDX-License-Identifier: MPL-2.0
import m from 'mithril';

import {Live} from '../live.js';
import {badge, inShell, nodeLink, once, section, title} from '../parts.js';
import {Table} from '../table.js';
import {size} from '../words.js';

const kEvery = 5000;
// The first is open to all, since a token may see either kind of volume alone.
const kPaths = {
  leader: '/v1/status/leader',
  host: '/v1/volumes?type=host&namespace=*',
  csi: '/v1/volumes?type=csi&namespace=*',
  nodes: '/v1/nodes/use',
};

const listed = (name, rows, error, columns) =>
    section(name, error ? m('p.none', `Not shown: ${error.message}.`) : m(Table, {
              name,
              rows,
              key: (one) => `${one.ID}@${one.Namespace}`,
              text: (one) => `${one.ID} ${one.Name} ${one.Namespace} ${one.PluginID}`,
              columns: [
                ['Volume', (one) => one.Name || one.ID], ...columns, ['Plugin', (one) => one.PluginID],
                ['Namespace', (one) => one.Namespace]
              ],
            }));

function draw({errors}, {host, csi, nodes = []}) {
  const names = new Map(nodes.map((node) => [node.ID, node.Name]));
  return [
    title('Volumes'),
    listed(
        'Host volumes', host, errors.host,
        [
          ['State', (one) => badge(one.State)],
          ['Node', (one) => nodeLink(one.NodeID, names.get(one.NodeID))],
          ['Size', (one) => (one.CapacityBytes > 0 ? size(one.CapacityBytes / 2 ** 20) : '')],
        ]),
    m('p.none', 'Those that an agent\'s configuration names are on the page of its node.'),
    listed(
        'CSI volumes', csi, errors.csi,
        [
          ['State', (one) => badge(one.Schedulable ? 'ready' : 'unavailable')],
          ['Users', (one) => `${one.CurrentWriters} writing, ${one.CurrentReaders} reading`],
          ['Node plugins', (one) => `${one.NodesHealthy} of ${one.NodesExpected} healthy`],
        ]),
    inShell('nomad', 'volume', 'status'),
  ];
}

export const Volumes = {
  oninit: ({state}) => (state.live = new Live(kPaths, {every: kEvery})),
  onremove: ({state}) => state.live.stop(),
  view: ({state}) => once(state.live, (data) => draw(state.live, data)),
};
