// SPDX-License-Identifier: MPL-2.0
// Everything in a cluster that needs somebody, the gravest first: {key, what, state, why}.
import m from 'mithril';

import {gravity, needsAttention, readiness} from '../health.js';
import {jobLink, link, nodeLink, when} from '../parts.js';
import {Unplaced} from '../unplaced.js';
import {count, lasted, percent, size} from '../words.js';

import {lag} from './servers.js';

// Each takes a plan of its job.
const kAdvised = 5;
const kNamed = 3;
const kDiskShort = 0.9;
const kBackupGraceMs = 60000;

const ofNode = (node, state, why) =>
    ({key: state + node.ID, what: ['Node ', nodeLink(node.ID, node.Name)], state, why});
const ofJob = (one, state, why) => ({
  key: `${state} ${one.JobID}@${one.Namespace}`,
  what: ['Job ', jobLink(one.JobID, one.Namespace)],
  state,
  why
});

const servers = (health) =>
    (health?.Servers || []).filter((one) => !one.Healthy).map((one) => ({
                                                                key: one.ID,
                                                                what: ['Server ', link('/servers', one.Name)],
                                                                state: one.SerfStatus === 'alive' ?
                                                                    'behind' :
                                                                    one.SerfStatus,
                                                                why: lag(one, health),
                                                              }));

// Many are one row, so that they do not hide all else.
function silent(nodes, state) {
  const all = nodes.filter((node) => node.Status === state);
  if (all.length <= kNamed) return all.map((node) => ofNode(node, state, 'Its agent sends no heartbeats.'));
  const named = all.slice(0, kNamed).map((node) => [nodeLink(node.ID, node.Name), ', ']);
  return {
    key: state,
    what: link('/clients', count(all.length, 'node')),
    state,
    why: ['No heartbeats come from ', named, 'and more.']
  };
}

// blocked: evaluations, with which a plan can say what would help.
function unwell(healths, blocked) {
  const advised = blocked.slice(0, kAdvised);
  return healths.filter(needsAttention).sort((a, b) => gravity(a) - gravity(b)).map((one) => {
    const evaluation = one.Reason.includes('cannot be placed') && !one.Reason.includes(';') &&
        advised.find(
            ({JobID: job, Namespace: namespace}) => job === one.JobID && namespace === one.Namespace);
    const more = m('span.none', ` (${readiness(one) && `${readiness(one)}, `}for ${lasted(one.Since)})`);
    return ofJob(one, one.Health, evaluation ? m(Unplaced, {evaluation}) : [one.Reason, more]);
  });
}

// disk: what the node said of it, if it was asked.
function shortage({Allocated: {DiskMB: taken}, Capacity: {DiskMB: all}}, disk) {
  if (disk?.UsedPercent >= 100 * kDiskShort)
    return `Its disk is ${percent(disk.UsedPercent / 100)} full: ${size(disk.Available / 2 ** 20)} are left.`;
  return taken > kDiskShort * all && `Allocations have reserved ${size(taken)} of its ${size(all)}.`;
}
const cramped = (nodes, hosts) => nodes.filter((node) => node.Status === 'ready').flatMap((node) => {
  const why = shortage(node, hosts.get(node.ID)?.AllocDirStats);
  return why ? [ofNode(node, 'disk short', why)] : [];
});

const awaitsPromotion = (group) => group.DesiredCanaries > 0 && !group.Promoted && !group.AutoPromote &&
    group.HealthyAllocs >= group.DesiredCanaries;
const canaries = (deployments) =>
    deployments.filter((one) => Object.values(one.TaskGroups || {}).some(awaitsPromotion))
        .map(
            (one) => ofJob(one, 'needs promotion', `The canaries of version ${one.JobVersion} are healthy.`));

function backups(backup) {
  if (!backup?.Every) return [];
  const newest =
      backup.Saved ? ['The newest is from ', when(Date.parse(backup.Saved) * 1e6), '.'] : 'There is none.';
  const row = (why) => [{key: 'backup', what: 'Backups', state: 'failed', why: [why, newest]}];
  if (backup.Error) return row(`${backup.Error}. `);
  const overdue =
      backup.Saved && Date.now() - Date.parse(backup.Saved) > 2 * backup.Every / 1e6 + kBackupGraceMs;
  return overdue ? row('Two in a row are missing. ') : [];
}

export function troubles(
    {healths = [], nodes = [], blocked = [], deployments = []}, {health, backup}, hosts) {
  return [
    servers(health), backups(backup), silent(nodes, 'down'), silent(nodes, 'disconnected'),
    unwell(healths, blocked), cramped(nodes, hosts), canaries(deployments)
  ].flat();
}
