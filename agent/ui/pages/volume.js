// SPDX-License-Identifier: MPL-2.0
// One host volume: its backups, and the buttons that back it up, restore, move and delete it.
import m from 'mithril';

import {Action} from '../action.js';
import {address, change} from '../api.js';
import {Live} from '../live.js';
import {choice, facts, inShell, inSpace, jobLink, nodeLink, once, onDate, problem, section, title, warnings, when} from '../parts.js';
import {Table} from '../table.js';
import {ago, bytes, command, dated, duration, inNamespace, short} from '../words.js';

import {kProcedures, kProceduresEvery, procedureTable} from './procedures.js';
import {kTrash, trashTable} from './trash.js';
import {newestBackup, Size, users, volumeState} from './volumes.js';
import {volumeProblems} from '../cluster.js';
import {prose} from '../text.js';
import {ownProblems} from './troubles.js';
import {copies} from './copies.js';

const pathOf = ({ID: id, Namespace: namespace}, part = '') =>
    address`/v1/volume/host/${id}` + part + address`?namespace=${namespace}`;
const shell = (volume, verb, ...words) =>
    command('nomad', 'volume', ...verb.split(' '), inNamespace(volume.Namespace), short(volume.ID), ...words);

const otherNodes = (volume, nodes) =>
    nodes.filter((node) => node.Status === 'ready' && node.ID !== volume.NodeID)
        .map((node) => [node.Name, node.ID])
        .sort()
        .map(([name, id]) => [id, name]);

const backUp = (live, volume, {Policy: policy}) => m(Action, {
  label: 'Back up now',
  class: 'main',
  question:
      `A backup goes to ${policy.To}. The newest ${policy.Keep} are kept, so an older one may be removed.`,
  shell: shell(volume, 'backup'),
  run: () => live.change('PUT', pathOf(volume, '/backups'), {}),
});

const move = (live, volume, nodes) => m(Action, {
  label: 'Move',
  question: `${
      volume
          .Name} is copied while its jobs run. They then stop for the rest of the copy, and start on the other node. Volumes that are used with it move too.`,
  given: {node: ''},
  more: (given) =>
      choice(given, 'node', 'To', [['', 'any node that can run its jobs'], ...otherNodes(volume, nodes)]),
  shell: ({node}) => shell(volume, 'move', short(node)),
  run: ({node}) => live.change('PUT', pathOf(volume, '/move'), {NodeID: node}),
});

function loss(volume) {
  if (!volume.PluginID) return `Jobs can no longer use ${volume.Name}. Its directory stays on the node.`;
  const backup =
      volume.NewestBackup ? `Its newest backup was made ${ago(volume.NewestBackup)}.` : 'It has no backup.';
  return volume.PluginID === 'mkdir' ?
      `All data of ${volume.Name} goes to the trash, and is lost for good after 7 days. ${backup}` :
      `All data of ${volume.Name} is lost for good: the plugin ${volume.PluginID} has no trash. ${backup}`;
}

const remove = (volume) => m(Action, {
  label: 'Delete',
  class: 'danger',
  question: loss(volume),
  shell: shell(volume, 'delete -type=host'),
  async run() {
    await change('DELETE', pathOf(volume));
    m.route.set('/storage');
  },
});

function restore(live, volume, nodes, backup) {
  const others = otherNodes(volume, nodes);
  const present = backup.Kind === 'dump' ?
      'Its restore_command loads the dump over the present data, of which a copy goes to the trash.' :
      `Its jobs restart. The present files ${
          volume.PluginID === 'mkdir' ? 'go to the trash' : 'are set aside on the node'}.`;
  return m(Action, {
    label: 'Restore',
    class: 'danger',
    question:
        `${volume.Name} loses what was written after ${dated(backup.Time)} (${ago(backup.Time)}). ${present}`,
    given: {node: (volume.Lost && others[0]?.[0]) || ''},
    more: (given) => others.length > 0 &&
        choice(given, 'node', 'On', [...(volume.Lost ? [] : [['', 'its own node']]), ...others]),
    shell: ({node}) => shell(volume, 'restore', short(backup.ID), short(node)),
    run: ({node}) => live.change('PUT', pathOf(volume, '/restore'), {BackupID: backup.ID, Node: node}),
  });
}

const mayFailOver = (volume) =>
    volume.Lost && volume.StandbyStatus && volume.StandbyStatus.State !== 'missing';

function wayOut(volume) {
  if (mayFailOver(volume)) return 'It can fail over to its standby.';
  return volume.StandbyStatus?.HasCopy ? 'Its standby is down too. It can fail over once that node is back.' :
                                         'A backup can be restored on another node.';
}

const bestCopy = ({NewestCopy: copy}) => copy && [
  `\nIts newest copy is ${copy.Name}`, Date.parse(copy.Time) > 0 && ` of ${dated(copy.Time)}`,
  copy.Doubt ? [', but ', prose(copy.Doubt), '.'] :
               copy.Command && ['. This makes it the volume: ', m('code.command', copy.Command)]
];

const failOver = (live, volume) => m(Action, {
  label: 'Fail over',
  class: 'danger',
  question: `The standby is ${volume.StandbyStatus.Description}. ${
      volume.StandbyStatus.Volumes.map((one) => one.Name).join(', ')} will lack later writes.`,
  shell: shell(volume, 'failover'),
  run: () => live.change('PUT', pathOf(volume, '/failover')),
});

const kAdvice = {
  Locked: ['Another cluster has made these backups. Its recovery key opens them: ', 'backups -unlock'],
  Foreign: [
    'Another cluster writes to this repository, so this one makes no backups. If that one is lost: ',
    'backup -take-over'
  ],
};

function backups(live, {volume, backups: all, nodes = []}) {
  if (live.errors.backups?.status === 400)
    return m('p.card', [
      'This volume has no backups. In a Compose file, give it ',
      m('code', 'x-backup: { every: 24h, keep: 7, to: s3://bucket/prefix }'), '; in a job or volume file, a ',
      m('code', 'backup'), ' block.'
    ]);
  if (!all) return m('p.none', `Not shown: ${live.errors.backups.message}.`);
  return [
    all.Error && !volumeProblems(volume).some((one) => one.Cause === 'backup_failed') &&
        warnings(`The last attempt has failed: ${all.Error}`),
    Object.entries(kAdvice)
        .filter(([name]) => all[name])
        .map(([, [text, verb]]) => m('p.problem', [text, m('code', shell(volume, verb))])),
    facts([
      ['To', all.Policy.To],
      ['Every', duration(all.Policy.Every)],
      ['Kept', all.Policy.Keep],
      ['Next', all.Run ? 'after the present run' : when(all.Next)],
      ['All data read back', when(all.ReadBack)],
    ]),
    m(Table, {
      name: 'backups',
      rows: all.Backups || [],
      most: 10,
      none: 'No backup yet.',
      key: (one) => one.ID,
      columns: [
        ['Backup', (one) => m('span.id', short(one.ID))],
        ['Made', (one) => onDate(one.Time)],
        ['Kind', (one) => [one.Kind, one.VolumeID !== volume.ID && ', of an earlier volume of this name']],
        ['Size', (one) => bytes(one.Bytes)],
        ['Change', (one) => restore(live, volume, nodes, one)],
      ],
    }),
  ];
}

function draw(live, data) {
  const {volume, nodes = [], procedures = [], trash = []} = data;
  const own = procedures.filter(
      (one) => one.SubjectID === volume.ID || one.Locks?.some((lock) => lock.VolumeID === volume.ID));
  const earlier =
      trash.filter((one) => one.Volume.Name === volume.Name && one.Volume.Namespace === volume.Namespace);
  return [
    title(volume.Name, volumeState(volume)),
    ownProblems(volumeProblems(volume)),
    volume.Lost && m('p.problem', ['Its node is down or gone. ', wayOut(volume), bestCopy(volume)]),
    volume.Failure && problem(volume.Failure),
    facts([
      ['Node', nodeLink(volume.NodeID, nodes.find((node) => node.ID === volume.NodeID)?.Name)],
      ['Size', m(Size, {volume})],
      ['Used by', users(volume)],
      ['Newest backup', newestBackup(volume)],
      ['Standby', volume.StandbyStatus?.Description],
      ['Created by', volume.CreatedByJob && jobLink(volume.CreatedByJob, volume.Namespace)],
      ['Namespace', volume.Namespace],
      ['Plugin', volume.PluginID],
      ['Held', volume.Hold && prose(`it ${volume.Hold}`)],
      ['Path', volume.HostPath],
    ]),
    m('.buttons',
      [
        mayFailOver(volume) && failOver(live, volume), data.backups && backUp(live, volume, data.backups),
        move(live, volume, nodes), remove(volume)
      ]),
    warnings(live.warnings),
    own.length > 0 && section('Procedures', procedureTable(live, own, 5)),
    section('Backups', backups(live, data)),
    data.copies && copies(volume, data.copies, (verb, flag) => shell(volume, verb, flag)),
    earlier.length > 0 && section('In the trash', trashTable(live, earlier, [volume])),
    inShell(shell(volume, 'status -type=host')),
  ];
}

export const Volume = {
  oninit({state, attrs}) {
    const [ID, Namespace] = inSpace(attrs.id);
    state.live = new Live(
        {
          volume: pathOf({ID, Namespace}),
          backups: pathOf({ID, Namespace}, '/backups'),
          copies: pathOf({ID, Namespace}, '/copies'),
          procedures: kProcedures,
          trash: kTrash,
          nodes: '/v1/nodes/use',
        },
        {every: kProceduresEvery});
  },
  onremove: ({state}) => state.live.stop(),
  view: ({state}) => once(state.live, (data) => draw(state.live, data)),
};
