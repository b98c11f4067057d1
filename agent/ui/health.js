// SPDX-License-Identifier: MPL-2.0
// The servers' verdict on a job, and its causes. The pages judge nothing themselves.
import m from 'mithril';

import {jobProblems} from './cluster.js';
import {allocLink, badge, nodeLink, rated, toneOf, when} from './parts.js';
import {prose} from './text.js';
import {count, lasted, sum} from './words.js';

const kBad = ['down', 'crash loop', 'last run failed', 'degraded', 'blocked'];

export const needsAttention = (health) => kBad.includes(health?.Health);

// A function from a job to its verdict, if the list has one.
export function verdicts(list = []) {
  const byJob = new Map(list.map((one) => [`${one.JobID}@${one.Namespace}`, one]));
  return (job) => byJob.get(`${job.ID}@${job.Namespace}`);
}

export const readiness = (health) =>
    (health?.Wanted > 0 ? `${health.Ready.toLocaleString('en')} of ${health.Wanted.toLocaleString('en')}` :
                          '');

// Without a verdict: "dead" says neither whether a job ended well nor whether somebody stopped it.
export function statusOf(job, health) {
  if (health) return health.Health;
  if (job.Status !== 'dead') return job.Status;
  if (job.Stop) return 'stopped';
  return allocCount(job, 'Failed') + allocCount(job, 'Lost') > 0 && !allocCount(job, 'Complete') ? 'failed' :
                                                                                                   'complete';
}

const allocCount = (job, state) =>
    sum(Object.values(job.JobSummary?.Summary || {}).map((group) => group[state]));

// "2 of 3", or for work that ends "2 running, 1 queued". Old failures do not count.
export function allocations(job, health) {
  const children = job.JobSummary?.Children;
  if ((job.Periodic || job.ParameterizedJob) && !job.ParentID)
    return `${children.Running + children.Pending} running, ${children.Dead} finished`;
  return readiness(health) ||
      ['Running', 'Starting', 'Queued', ...(job.Type.endsWith('batch') ? ['Complete'] : [])]
          .map((state) => [allocCount(job, state), state.toLowerCase()])
          .filter(([n]) => n > 0)
          .map(([n, state]) => `${n.toLocaleString('en')} ${state}`)
          .join(', ');
}

const cause = (one) => m('li', [
  one.AllocID && ['Allocation ', allocLink(one.AllocID), ' on ', nodeLink(one.NodeID, one.NodeName), ': '],
  prose(one.Text),
  one.Restarts > 0 && ` (${count(one.Restarts, 'restart')})`,
  one.TemplateChange &&
      m('div',
        [
          'Its template changed ', when(one.TemplateChange.Time),
          ` with ${one.TemplateChange.Sources.join(', ')}.`
        ]),
]);

export const causes = (list) => m('ul.causes', list.map(cause));

export const verdict = (health) =>
    [rated(health.Health, jobProblems(health.JobID, health.Namespace)),
     ` ${readiness(health)} for ${lasted(health.Since)}`];

// "running" says only that a process exists. Lists of a job's allocations have no task states, but its
// verdict.
export function allocState(alloc, health) {
  if (!['running', 'pending'].includes(alloc.ClientStatus) || alloc.DesiredStatus !== 'run')
    return alloc.ClientStatus;
  const tasks = Object.values(alloc.TaskStates || {}),
        checks = tasks.flatMap((task) => task.UnpassedChecks || []);
  const named = needsAttention(health) && health.Causes?.find((one) => one.AllocID === alloc.ID);
  if (named?.CheckFails || checks.some((check) => !check.Pending)) return 'failing checks';
  if (named?.Restarts > 0 || tasks.some((task) => task.State === 'pending' && task.Restarts > 0))
    return 'restarting';
  return alloc.ClientStatus === 'running' && health?.Health === 'healthy' && health.Wanted > 0 ?
      'healthy' :
      alloc.ClientStatus;
}

// The fault of an instance has the severity of its job's problem. An instance that was replaced is history.
export function allocBadge(alloc, health) {
  const state = allocState(alloc, health);
  if (!['failing checks', 'restarting', 'failed', 'lost', 'unknown'].includes(state)) return badge(state);
  if (alloc.NextAllocation) return badge(state, 'plain');
  return badge(state, toneOf(jobProblems(alloc.JobID, alloc.Namespace)));
}
