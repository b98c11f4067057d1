// SPDX-License-Identifier: MPL-2.0
// The volumes of the cluster or of a job, and the trash.
import m from 'mithril';

import {address, change} from '../api.js';
import {volumeProblems} from '../cluster.js';
import {Live} from '../live.js';
import {badge, inShell, jobLink, link, nodeLink, once, rated, section, title, TokenForm, when} from '../parts.js';
import {Table} from '../table.js';
import {bytes} from '../words.js';

import {proceduresLink, UnderWay} from './procedures.js';
import {kTrash, trashTable} from './trash.js';

const kEvery = 3000;
export const kHostVolumes = '/v1/volumes?type=host&namespace=*';
// The first is open to all, since a token may see either kind of volume alone.
const kPaths = {
  leader: '/v1/status/leader',
  host: kHostVolumes,
  nodes: '/v1/nodes/use',
  csi: '/v1/volumes?type=csi&namespace=*',
  trash: kTrash,
};

export const volumeLink = (one) =>
    link(address`/storage/volumes/dynamic/${one.ID}@${one.Namespace}`, one.Name);

// The volume "PROJECT_SERVICE.node" is empty: it only keeps a service on its node.
export const dataOf = (job, volumes) => volumes.filter(
    (one) => one.Namespace === job.Namespace && !one.Name.endsWith('.node') &&
        (one.CreatedByJob === job.ID || one.UsedByJobs?.includes(job.ID)));

// The stored state of a volume stays "ready" when its node goes down.
export const volumeState = (one) => rated(one.Lost ? 'unavailable' : one.State, volumeProblems(one));

const isTroubled = (one) => Boolean(one.Lost) || volumeProblems(one).length > 0;

const otherCopies = ({
  Snapshots: snapshots,
  StandbyStatus: standby
}) => [snapshots && 'snapshots', standby && `standby (${standby.State})`].filter(Boolean).join(', ');

export const users = (one) =>
    one.UsedByJobs?.map((job) => [jobLink(job, one.Namespace), ' ']) || m('span.none', 'no job');
export const newestBackup = (one) =>
    (one.NewestBackup ? when(one.NewestBackup) : m('span.badge.odd', one.HasBackups ? 'none yet' : 'none'));

// A node adds up the files for each answer. So each volume that is shown is asked for once, and one at a
// time.
let measuring = Promise.resolve();
function measure(state, {volume}) {
  const place = `${volume.NodeID} ${volume.State}`;
  if (state.place === place) return;
  state.place = place;
  measuring = measuring.then(async () => {
    if (state.gone || volume.State !== 'ready') return;
    const path = address`/v1/client/volume/size?node_id=${volume.NodeID}&namespace=${volume.Namespace}&name=${
        volume.Name}`;
    await change('GET', path).then((size) => (state.size = size), (error) => (state.error = error));
    m.redraw();
  });
}
export const Size = {
  oninit: ({state, attrs}) => measure(state, attrs),
  onupdate: ({state, attrs}) => measure(state, attrs),
  onremove: ({state}) => void (state.gone = true),
  view: ({state: {size, error}, attrs: {volume}}) => m(
      'span',
      [
        size ? `${size.Complete ? '' : 'at least '}${bytes(size.Bytes)}` :
               m('span.none', {title: error?.message}, error || volume.State !== 'ready' ? 'not known' : '…'),
        volume.CapacityBytes > 0 && ` of ${bytes(volume.CapacityBytes)}`,
      ]),
};

function listed(name, rows, error, columns) {
  const spaces = new Set(rows?.map((one) => one.Namespace));
  return section(
      name, error ? m('p.none', `Not shown: ${error.message}.`) : m(Table, {
        name,
        rows,
        key: (one) => `${one.ID}@${one.Namespace}`,
        text: (one) => `${one.ID} ${one.Name} ${one.Namespace} ${one.PluginID} ${one.UsedByJobs || ''}`,
        columns: [...columns, ...(spaces.size > 1 ? [['Namespace', (one) => one.Namespace]] : [])],
      }));
}

function hostVolumes(name, rows, error, nodes = []) {
  const names = new Map(nodes.map((node) => [node.ID, node.Name]));
  return listed(
      name, rows && [...rows].sort((a, b) => isTroubled(b) - isTroubled(a) || a.Name.localeCompare(b.Name)),
      error, [
        ['Volume', volumeLink],
        ['State', volumeState],
        ['Node', (one) => nodeLink(one.NodeID, names.get(one.NodeID))],
        ['Size', (volume) => m(Size, {volume})],
        ['Used by', users],
        ['Backup', newestBackup],
        ...(rows?.some(otherCopies) ? [['Also has', otherCopies]] : []),
      ]);
}

const draw = (live, {host, csi, trash, nodes}) =>
    [title('Volumes'),
     m(UnderWay),
     hostVolumes('Host volumes', host, live.errors.host, nodes),
     m('p.none', 'Those that an agent\'s configuration names are on the page of its node.'),
     trash && section('Trash', trashTable(live, trash, host)),
     listed(
         'CSI volumes', csi, live.errors.csi,
         [
           ['Volume', (one) => one.Name || one.ID],
           ['State', (one) => badge(one.Schedulable ? 'ready' : 'unavailable')],
           ['Users', (one) => `${one.CurrentWriters} writing, ${one.CurrentReaders} reading`],
           ['Node plugins', (one) => `${one.NodesHealthy} of ${one.NodesExpected} healthy`],
           ['Plugin', (one) => one.PluginID],
         ]),
     m('p', proceduresLink()),
     inShell('nomad', 'volume', 'status'),
];

export const Volumes = {
  oninit: ({state}) => (state.live = new Live(kPaths, {every: kEvery})),
  onremove: ({state}) => state.live.stop(),
  view({state: {live}}) {
    const {host, csi} = live.errors;
    return host?.needsToken && csi?.needsToken ? m(TokenForm, {error: host}) :
                                                 once(live, (data) => draw(live, data));
  },
};

// view: that of the job's page.
export const JobVolumes = {
  oninit: ({state}) => (state.live = new Live({nodes: kPaths.nodes}, {topics: ['Node']})),
  onremove: ({state}) => state.live.stop(),
  view: ({state, attrs: {view}}) =>
      hostVolumes('Volumes', view.volumes(), view.related.errors.volumes, state.live.data.nodes),
};
