// SPDX-License-Identifier: MPL-2.0
import m from 'mithril';

import {Live} from '../live.js';
import {badge, inShell, jobLink, link, once, title, when} from '../parts.js';
import {Table} from '../table.js';
import {sum} from '../words.js';

// "dead" says neither whether a job ended well nor whether somebody stopped it.
export function statusOf(job) {
  if (job.Status !== 'dead') return job.Status;
  if (job.Stop) return 'stopped';
  return allocCount(job, 'Failed') + allocCount(job, 'Lost') > 0 && !allocCount(job, 'Complete') ? 'failed' :
                                                                                                   'complete';
}

const allocCount = (job, state) =>
    sum(Object.values(job.JobSummary?.Summary || {}).map((group) => group[state]));

// "2 running, 1 queued": states without allocations are left out.
export function allocations(job) {
  const children = job.JobSummary?.Children;
  if ((job.Periodic || job.ParameterizedJob) && !job.ParentID)
    return `${children.Running + children.Pending} of ${
        children.Running + children.Pending + children.Dead} instances running`;
  return ['Running', 'Starting', 'Queued', 'Failed', 'Lost', 'Unknown', 'Complete']
      .map((state) => [allocCount(job, state), state.toLowerCase()])
      .filter(([n]) => n > 0)
      .map(([n, state]) => `${n.toLocaleString('en')} ${state}`)
      .join(', ');
}

const kind = (job) => (job.Periodic ? 'periodic ' : job.ParameterizedJob ? 'parameterized ' : '') + job.Type;

export function jobTable(jobs, none) {
  const spaces = new Set(jobs.map((job) => job.Namespace));
  return m(Table, {
    name: 'jobs',
    rows: jobs,
    none,
    key: (job) => `${job.ID}@${job.Namespace}`,
    text: (job) => `${job.ID} ${job.Name} ${job.Namespace} ${statusOf(job)}`,
    columns: [
      ['Job', (job) => jobLink(job.ID, job.Namespace)],
      ['Status', (job) => badge(statusOf(job))],
      ['Allocations', allocations],
      ['Type', kind],
      ...(spaces.size > 1 ? [['Namespace', (job) => job.Namespace]] : []),
      ['Submitted', (job) => when(job.SubmitTime)],
    ],
  });
}

export const Jobs = {
  oninit: ({state}) =>
      (state.live = new Live({jobs: '/v1/jobs?namespace=*'}, {topics: ['Job', 'Allocation', 'Evaluation']})),
  onremove: ({state}) => state.live.stop(),
  view: ({state}) => once(
      state.live,
      ({jobs}) =>
          [title('Jobs', link('/jobs/run', 'Run a job', {class: 'button'})),
           jobTable(jobs.filter((job) => !job.ParentID), 'No job yet.'),
           inShell('nomad', 'job', 'status'),
]),
};
