// SPDX-License-Identifier: MPL-2.0
// Jobs that were made of Compose files, and changes of a registered job.
import m from 'mithril';

import {address, change} from './api.js';
import {command, inNamespace} from './words.js';

export const isProject = (job) => Boolean(job.Meta?.compose_project) && !job.Meta.compose_run;

// The commit of this version, which is not the branch's newest after a failure or a rollback.
export function commitOf(job) {
  const [, id, subject] = /^([0-9a-f]{8})(?: (.*))?$/s.exec(job.UI?.Description || '') || [];
  return id && {ID: id, Subject: subject};
}

// Then each deployment takes the encrypted values from the stored ones (core/features/compose/job_notes.h).
export const usesStoredValues = (job) => Boolean(
    commitOf(job) || job.UI?.Links?.some((one) => one.Label === 'compose_stored_env' && one.Url === 'yes'));

// Such a group only stands for a periodic job, which `compose up` alone changes
// (core/features/compose/job/schedule.h).
export const isScheduled = (group) => Boolean(group.Meta?.compose_schedule);
// Only the command can finish an interrupted `up -V`, which has deleted some of the service's volumes.
export const isRenewing = (group) => Boolean(group.Meta?.compose_renewing);

export const composeCommand = (namespace, ...words) =>
    command('nomad', 'compose', inNamespace(namespace), ...words);

// The pages cannot build images or read a project's folder.
export const deployHint = (what, namespace) => m(
    'p.shell',
    [`To ${what}, run this in the folder of its Compose file: `, m('code', composeCommand(namespace, 'up'))]);

const ofGroup = (group, allocs) => allocs.filter((alloc) => alloc.TaskGroup === group.Name);

// How a service that may end has ended in this version: "complete" or "failed". Else undefined.
export function endOf(job, group, allocs) {
  const own = ofGroup(group, allocs).filter((alloc) => alloc.DesiredStatus === 'run');
  if (!group.Tasks[0].MayComplete ||
      own.some((one) => !['complete', 'failed', 'lost'].includes(one.ClientStatus)))
    return undefined;
  const ended = own.filter((one) => one.JobVersion === job.Version && !one.NextAllocation)
                    .map((one) => one.ClientStatus);
  return ['failed', 'complete'].find((status) => ended.includes(status));
}

// Those that have the containers of the group's instances, by index.
function nodesOf(job, group, allocs) {
  const newest = ofGroup(group, allocs).sort((a, b) => b.CreateIndex - a.CreateIndex);
  return Array.from(
      {length: group.Count},
      (_, i) => newest.find((one) => one.Name === `${job.ID}.${group.Name}[${i}]`)?.NodeID);
}

// Each version of a job runs its ended groups again, such as a migration. So they are stopped, as the
// commands do it (core/features/compose/job/stopping.h). Nobody waits for a stopped group, so a failed one
// that others need stays.
function keepEnded(job, groups, allocs) {
  for (const group of groups) {
    const end = group.Count > 0 && endOf(job, group, allocs);
    const needs = (other) => other.DependsOn?.some((one) => one.startsWith(`${group.Name}:`));
    if (!end || (end === 'failed' && job.TaskGroups.some(needs))) continue;
    group.Meta = {...group.Meta, compose_stopped: group.EveryNode ? 'global' : String(group.Count)};
    if (!group.EveryNode) group.Meta.compose_nodes = nodesOf(job, group, allocs).join(',');
    Object.assign(group, {Count: 0, EveryNode: false});
  }
}

// The request that registers the next version of the job, unless somebody else has made one. `edit` changes a
// copy of each group that is named, and may return the contents of attachments.
export async function revision(job, names, edit) {
  const next = JSON.parse(JSON.stringify(job));
  const attachments =
      Object.assign({}, ...next.TaskGroups.filter((group) => names.includes(group.Name)).map(edit));
  if (isProject(job)) {
    const allocs = await change(
        'GET', address`/v1/job/${job.ID}/allocations?namespace=${job.Namespace}&task_states=false`);
    keepEnded(job, next.TaskGroups.filter((group) => !names.includes(group.Name)), allocs);
  }
  return {Job: next, Attachments: attachments, EnforceIndex: true, JobModifyIndex: job.JobModifyIndex};
}
