// SPDX-License-Identifier: MPL-2.0
import m from 'mithril';

import {Action} from '../action.js';
import {address} from '../api.js';
import {keyOf, Live} from '../live.js';
import {badge, bar, check, choice, events, facts, inShell, meter, once, section, title, warnings, when} from '../parts.js';
import {Table} from '../table.js';
import {NodeUsage} from '../use.js';

import {bytes, command, count, dated, mhz, releaseOf, short, size, sum} from '../words.js';
import {allocTable, inOrder} from './allocations.js';
import {states} from './nodes.js';
import {UnderWay} from './procedures.js';
import {ownProblems} from './troubles.js';
import {nodeProblems, staleness} from '../cluster.js';
import {prose} from '../text.js';

const kEnded = ['complete', 'failed', 'lost'];
// By the flag of the command: in words, and in nanoseconds.
const kDeadlines = {
  '-deadline=1h': ['after an hour', 3600e9],
  '-deadline=10m': ['after ten minutes', 600e9],
  '-force': ['at once', -1],
  '-no-deadline': ['never', 0],
};
// No event tells of use.
const kUseEvery = 5000;

const reserved = (allocs, amount) =>
    sum(allocs
            .flatMap(
                ({AllocatedResources: all}) => (all ? [...Object.values(all.Tasks), {Disk: all.Shared}] : []))
            .map(amount));

function use({NodeResources: has, ReservedResources: kept}, allocs) {
  const running = allocs.filter((alloc) => !kEnded.includes(alloc.ClientStatus));

  return section('Reserved by allocations', facts([
                   meter(
                       'CPU', reserved(running, (part) => part.Cpu?.CpuShares || 0),
                       has.Cpu.CpuShares - (kept?.Cpu.CpuShares || 0), mhz),
                   meter(
                       'Memory', reserved(running, (part) => part.Memory?.MemoryMB || 0),
                       has.Memory.MemoryMB - (kept?.Memory.MemoryMB || 0), size),
                   meter(
                       'Disk', reserved(running, (part) => part.Disk?.DiskMB || 0),
                       has.Disk.DiskMB - (kept?.Disk.DiskMB || 0), size),
                 ]));
}

const InUse = {
  oninit: ({state, attrs: {id}}) =>
      (state.live = new Live({host: address`/v1/client/stats?node_id=${id}`}, {every: kUseEvery})),
  onremove: ({state}) => state.live.stop(),
  view({state: {live: {data: {host}, errors}}, attrs: {cpu}}) {
    return section(
        'In use now',
        host ? facts([
          meter('CPU', host.CPUTicksConsumed, cpu, mhz),
          meter('Memory', host.Memory.Used, host.Memory.Total, bytes),
          meter(
              'Disk', host.AllocDirStats.Used, host.AllocDirStats.Used + host.AllocDirStats.Available, bytes),
        ]) :
               m('p.none', errors.host ? `Not known: ${errors.host.message}.` : 'Asking the node …'));
  },
};

function drain(node, allocs) {
  if (!node.DrainStrategy) return null;
  const left = allocs.filter((alloc) => !kEnded.includes(alloc.ClientStatus)).length;
  const begun = Date.parse(node.DrainStrategy.StartedAt) * 1e6;
  const gone =
      allocs.filter((alloc) => kEnded.includes(alloc.ClientStatus) && alloc.ModifyTime >= begun).length;
  const deadline = dated(node.DrainStrategy.ForceDeadline);
  return section(
      'Drain', m('p', {role: 'status'}, [
        bar('Allocations that have left', left ? gone / (gone + left) : 1),
        ' ',
        left ? `${gone} gone, ${count(left, 'allocation')} still here.` : 'Everything has moved.',
        deadline && left > 0 && [' What is left is stopped ', when(node.DrainStrategy.ForceDeadline), '.'],
      ]));
}

// The ingress has a setting of its own for its proxies, which are system jobs.
function proxyInDrain(given, ingress) {
  if (!ingress?.Enabled) return null;
  const stays = given.system || (ingress.Measured && ingress.Settings.Proxy.OutlastsDrain);
  return m(
      'p',
      stays ? 'The proxy of the ingress stays, so domains may go on pointing here.' :
              'The proxy of the ingress stops: visitors whom DNS sends here get no answer.');
}

const drainFields = (given, ingress) =>
    [choice(
         given, 'flag', 'What has not moved is stopped',
         Object.entries(kDeadlines).map(([flag, [words]]) => [flag, words])),
     check(given, 'system', 'Leave system jobs running'),
     check(given, 'volumes', 'Move the host volumes too; else their jobs wait for this node'),
     proxyInDrain(given, ingress),
];

function actions(live, node) {
  const act = (what, body) => live.change('PUT', address`/v1/node/${node.ID}/` + what, body);
  const shell = (...words) => command('nomad', 'node', ...words, short(node.ID));
  const eligible = node.SchedulingEligibility === 'eligible';
  if (node.DrainStrategy)
    return m('.buttons', m(Action, {
               label: 'End the drain',
               question: 'What has not moved stays, and new work may come again.',
               shell: shell('drain', '-disable'),
               run: () => act('drain', {DrainSpec: null, MarkEligible: true}),
             }));
  return m('.buttons', [
    m(Action, {
      label: 'Drain',
      class: 'danger',
      question:
          'All work moves to other nodes, and no new work comes. Its files outside of volumes are lost.',
      given: {flag: '-deadline=1h'},
      more: (given) => drainFields(given, live.data.ingress),
      shell: ({flag, system, volumes}) =>
          shell('drain', '-enable', flag, system && '-ignore-system', volumes && '-move-volumes'),
      run: ({flag, system, volumes}) =>
          act(volumes ? 'drain/volumes' : 'drain',
              {DrainSpec: {Deadline: kDeadlines[flag][1], IgnoreSystemJobs: Boolean(system)}}),
    }),
    m(Action, {
      label: eligible ? 'Take no new work' : 'Take new work again',
      question: eligible ? 'What runs on the node stays; nothing new is placed there.' :
                           'New work may be placed on the node again.',
      shell: shell('eligibility', eligible ? '-disable' : '-enable'),
      run: () => act('eligibility', {Eligibility: eligible ? 'ineligible' : 'eligible'}),
    }),
  ]);
}

function draw(live, {node, allocs = []}) {
  const drivers = Object.entries(node.Drivers || {}).filter(([, driver]) => driver.Detected).sort();
  const volumes = Object.entries(node.HostVolumes || {});
  return [
    title(node.Name, states(node)),
    ownProblems(nodeProblems(node.Name)),
    facts([
      ['Id', m('span.id', node.ID)],
      ['Address', node.HTTPAddr],
      ['Datacenter', node.Datacenter],
      ['Pool', node.NodePool],
      ['Class', node.NodeClass],
      ['Version', node.Attributes?.['nomad.version']],
      ['Release', releaseOf(node.Attributes?.['nomad.release'], node.Attributes?.['nomad.version'])],
      ['System', node.Attributes?.['os.name']],
      ['State', node.StatusDescription],
    ]),
    actions(live, node),
    warnings(live.warnings),
    drain(node, allocs),
    node.DrainStrategy && m(UnderWay),
    node.Status === 'ready' && m(InUse, {id: node.ID, cpu: node.NodeResources?.Cpu.CpuShares}),
    node.NodeResources && use(node, allocs),
    node.Status === 'ready' && section('Usage', m(NodeUsage, {id: node.ID})),
    section('Allocations', allocTable(inOrder(allocs), {of: 'node'})),
    section('Drivers', m(Table, {
              name: 'drivers',
              rows: drivers,
              key: ([name]) => name,
              columns: [
                ['Driver', ([name]) => name],
                [
                  'State',
                  ([, driver]) =>
                      (driver.Healthy ? badge('healthy', 'good', staleness() || node.Status !== 'ready') :
                                        [badge('unhealthy', 'odd'), ' ', prose(driver.HealthDescription)])
                ],
              ],
            })),
    volumes.length > 0 && section('Host volumes', m(Table, {
                                    name: 'host volumes',
                                    rows: volumes,
                                    key: ([name]) => name,
                                    columns: [
                                      ['Volume', ([name]) => name], ['Path', ([, one]) => one.Path],
                                      ['Access', ([, one]) => (one.ReadOnly ? 'read only' : 'read and write')]
                                    ],
                                  })),
    section(
        'Events',
        events((node.Events || []).map((event) => [event.Timestamp, event.Subsystem, event.Message]))),
    inShell('nomad', 'node', 'status', short(node.ID)),
  ];
}

export const Node = {
  oninit: ({state, attrs: {id}}) =>
      (state.live = new Live(
           {
             node: address`/v1/node/${id}`,
             allocs: address`/v1/node/${id}/allocations`,
             ingress: '/v1/ingress'
           },
           {topics: ['Node' + keyOf(id), 'Allocation']})),
  onremove: ({state}) => state.live.stop(),
  view: ({state}) => once(state.live, (data) => draw(state.live, data)),
};
