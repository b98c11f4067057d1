// SPDX-License-Identifier: MPL-2.0
// Everything in a cluster that needs somebody, the gravest first: {key, what, state, why}.
import m from 'mithril';

import {allocLink, jobLink, link, nodeLink, when} from '../parts.js';
import {reasons, Unplaced} from '../unplaced.js';
import {count, percent, size} from '../words.js';

import {lag} from './servers.js';

// Each takes a plan of its job.
const kAdvised = 5;
const kNamed = 3;
const kDiskShort = 0.9;
const kBackupGraceMs = 60000;

const ofNode = (node, state, why) =>
    ({key: state + node.ID, what: ['Node ', nodeLink(node.ID, node.Name)], state, why});
const ofJob = (one, state, why) =>
    ({key: one.ID, what: ['Job ', jobLink(one.JobID, one.Namespace)], state, why});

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

const waiting = (blocked) => blocked.map(
    (evaluation, i) => ofJob(
        evaluation, 'blocked',
        i < kAdvised ? m(Unplaced, {evaluation}) : reasons(evaluation.FailedTGAllocs)));

// The last event of the failed task, other than the decision not to try again.
function cause(alloc) {
  const [name, task] = Object.entries(alloc.TaskStates || {}).find(([, one]) => one.Failed) || [];
  const event = task?.Events?.findLast(
      ({Type: type}) => !['Not Restarting', 'Alloc Unhealthy', 'Killed'].includes(type));
  return event ? `Task ${name}: ${event.DisplayMessage}` : alloc.ClientDescription || 'Failed tasks';
}

function ended(failed, jobs) {
  const stopped = new Set(jobs.filter((job) => job.Stop).map((job) => `${job.ID}@${job.Namespace}`));
  return failed.filter((alloc) => !stopped.has(`${alloc.JobID}@${alloc.Namespace}`))
      .map((alloc) => ({
             key: alloc.ID,
             what: ['Allocation ', allocLink(alloc.ID), ' of ', jobLink(alloc.JobID, alloc.Namespace)],
             state: 'failed',
             why: [cause(alloc), ' (', when(alloc.ModifyTime), ')'],
           }));
}

// disk: what the node said of it, if it was asked.
function shortage({Allocated: {DiskMB: taken}, Capacity: {DiskMB: all}}, disk) {
  if (disk?.UsedPercent >= 100 * kDiskShort)
    return `Its disk is ${percent(disk.UsedPercent / 100)} full: ${size(disk.Available / 2 ** 20)} are left.`;
  return taken > kDiskShort * all && `Allocations have reserved ${size(taken)} of its ${size(all)}.`;
}
const cramped = (nodes, disks) => nodes.filter((node) => node.Status === 'ready').flatMap((node) => {
  const why = shortage(node, disks.get(node.ID));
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
    {jobs, nodes = [], blocked = [], deployments = [], failed = []}, {health, backup}, disks) {
  return [
    servers(health), backups(backup), silent(nodes, 'down'), silent(nodes, 'disconnected'), waiting(blocked),
    ended(failed, jobs), cramped(nodes, disks), canaries(deployments)
  ].flat();
}
