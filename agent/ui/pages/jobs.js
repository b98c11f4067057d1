// SPDX-License-Identifier: MPL-2.0
import m from 'mithril';

import {readiness, verdicts} from '../health.js';
import {Live} from '../live.js';
import {badge, inShell, jobLink, link, once, title, when} from '../parts.js';
import {Table} from '../table.js';
import {sum} from '../words.js';

import {liveProblems} from './troubles.js';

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

// The jobs that have a problem first, in the order of the problems, which is the worst first.
export function brokenFirst(jobs, problems = []) {
  const places = new Map(
      problems.filter((one) => one.Kind === 'job').map((one, i) => [`${one.Name}@${one.Namespace}`, i]));
  const place = (job) => places.get(`${job.ID}@${job.Namespace}`) ?? places.size;
  return [...jobs].sort((a, b) => place(a) - place(b));
}

const kind = (job) => (job.Periodic ? 'periodic ' : job.ParameterizedJob ? 'parameterized ' : '') + job.Type;

export function jobTable(jobs, healths, none) {
  const health = verdicts(healths);
  const spaces = new Set(jobs.map((job) => job.Namespace));
  return m(Table, {
    name: 'jobs',
    rows: jobs,
    none,
    key: (job) => `${job.ID}@${job.Namespace}`,
    text: (job) => `${job.ID} ${job.Name} ${job.Namespace} ${statusOf(job, health(job))}`,
    columns: [
      ['Job', (job) => jobLink(job.ID, job.Namespace)],
      ['Health', (job) => badge(statusOf(job, health(job)))],
      ['Instances', (job) => allocations(job, health(job))],
      ['Type', kind],
      ...(spaces.size > 1 ? [['Namespace', (job) => job.Namespace]] : []),
      ['Submitted', (job) => when(job.SubmitTime)],
    ],
  });
}

export const Jobs = {
  oninit({state}) {
    state.live = new Live(
        {jobs: '/v1/jobs?namespace=*', healths: '/v1/jobs/health?namespace=*'},
        {topics: ['Job', 'JobHealth', 'Allocation', 'Evaluation']});
    state.problems = liveProblems();
  },
  onremove({state}) {
    state.live.stop();
    state.problems.stop();
  },
  view: ({state}) => once(
      state.live,
      ({jobs, healths}) => {
        const ordered = brokenFirst(jobs.filter((job) => !job.ParentID), state.problems.data.problems);
        return [
          title('Jobs', link('/jobs/run', 'Run a job', {class: 'button'})),
          jobTable(ordered, healths, 'No job yet.'),
          inShell('nomad', 'job', 'status'),
        ];
      }),
};
