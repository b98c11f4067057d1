// SPDX-License-Identifier: MPL-2.0
// The servers' verdict on a job, and its causes. The pages judge nothing themselves.
import m from 'mithril';

import {allocLink, badge, nodeLink, when} from './parts.js';
import {count, lasted} from './words.js';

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

const cause = (one) => m('li', [
  one.AllocID && ['Allocation ', allocLink(one.AllocID), ' on ', nodeLink(one.NodeID, one.NodeName), ': '],
  one.Text,
  one.Restarts > 0 && ` (${count(one.Restarts, 'restart')})`,
  one.TemplateChange &&
      m('div',
        [
          'Its template changed ', when(one.TemplateChange.Time),
          ` with ${one.TemplateChange.Sources.join(', ')}.`
        ]),
]);

export const causes = (list) => m('ul.causes', list.map(cause));

export const verdict =
    (health) => [badge(health.Health), ` ${readiness(health)} for ${lasted(health.Since)}`];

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
