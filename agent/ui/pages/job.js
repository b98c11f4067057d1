// SPDX-License-Identifier: MPL-2.0
import m from 'mithril';

import {Action} from '../action.js';
import {addresses} from '../addresses.js';
import {address} from '../api.js';
import {applicationProblems} from '../cluster.js';
import {JobCommit} from '../git/job_commit.js';
import {allocations, statusOf, verdicts} from '../health.js';
import {JobLogs} from '../job_logs.js';
import {Live} from '../live.js';
import {badge, facts, inShell, inSpace, jobLink, jobPath, link, once, rated, section, title, warnings, when} from '../parts.js';
import {deployHint, isProject, revision} from '../project.js';
import {Table} from '../table.js';
import {urlLink} from '../traffic.js';
import {JobUsage} from '../use.js';
import {command, inNamespace} from '../words.js';

import {allocTable, inOrder} from './allocations.js';
import {jobActions} from './job_actions.js';
import {domains, takesDomains} from './job_domains.js';
import {Schedule, why} from './job_health.js';
import {JobShell} from './job_shell.js';
import {deployment, releases, rollBack, versions} from './job_versions.js';
import {UnderWay} from './procedures.js';
import {environment, services} from './project.js';
import {storedValues} from './stored_values.js';
import {dataOf, JobVolumes} from './volumes.js';

// No event tells of certificates, backups and procedures.
const kRelatedEvery = 3000;

class View {
  constructor([id, namespace]) {
    Object.assign(this, {id, namespace});
    const own = (part = '') =>
        this.path(part) + (part.includes('?') ? '&' : '?') + `namespace=${encodeURIComponent(namespace)}`;
    // The stream takes no key with a colon in it.
    const key = id.includes(':') ? '' : `:${id}`;
    this.own = own;
    this.live = new Live(
        {
          job: own(),
          health: own('/health'),
          summary: own('/summary'),
          allocs: own('/allocations?task_states=false&resources=true'),
          services: own('/services'),
          evals: own(`/evaluations?filter=${encodeURIComponent('Status == "blocked"')}`),
          deployment: own('/deployment'),
          versions: own('/versions?diffs=true'),
          children: address`/v1/jobs?namespace=${namespace}&prefix=${id + '/'}`,
          healths: address`/v1/jobs/health?namespace=${namespace}&prefix=${id + '/'}&include_children=true`,
        },
        {
          topics: ['Job', 'JobHealth', 'Allocation', 'Evaluation', 'Deployment', 'Service'].map(
              (topic) => topic + key),
          namespace
        },
    );
    // The first is open to all, since a token may see only some of the others.
    this.related = new Live(
        {
          leader: '/v1/status/leader',
          ingress: own('/ingress'),
          volumes: address`/v1/volumes?type=host&namespace=${namespace}`
        },
        {every: kRelatedEvery});
  }
  urls() { return this.related.data.ingress?.URLs || []; }
  volumes() { return dataOf(this.live.data.job, this.related.data.volumes || []); }
  problems() { return applicationProblems(this.live.data.job, this.urls(), this.volumes()); }
  path(part) { return address`/v1/job/${this.id}` + part; }
  async change(method, path, body) {
    await this.live.change(method, path, body);
    await this.related.reload();
  }
  async revise(job, groups, edit) {
    await this.change(
        'PUT', address`/v1/jobs?namespace=${this.namespace}`, await revision(job, groups, edit));
  }
  shell(name, ...words) {
    return command('nomad', ...name.split(' '), inNamespace(this.namespace), ...words);
  }
}

const scale = (view, group) => m(Action, {
  label: 'Scale',
  question: `How many allocations should ${
      group.Name} have? One that is removed loses its files outside of volumes.`,
  given: {count: group.Count},
  shell: ({count: n}) => view.shell('job scale', view.id, group.Name, String(n)),
  more: (given) => m('input', {
    type: 'number',
    min: 0,
    required: true,
    'aria-label': 'Allocations',
    value: given.count,
    oninput: (event) => (given.count = event.target.value),
  }),
  run: ({count: n}) =>
      view.change('PUT', view.own('/scale'), {Count: Number(n), Target: {Group: group.Name}}),
});

function groups(view, {job, summary}) {
  const figures = (group) => summary?.Summary?.[group.Name] || {};
  const others =
      (group) => ['Starting', 'Queued', 'Unknown', ...(job.Type.endsWith('batch') ? ['Complete'] : [])]
                     .filter((state) => figures(group)[state] > 0)
                     .map((state) => `${figures(group)[state]} ${state.toLowerCase()}`)
                     .join(', ');
  return section(
      'Groups', m(Table, {
        name: 'groups',
        rows: job.TaskGroups || [],
        key: (group) => group.Name,
        columns: [
          ['Group', (group) => group.Name],
          ['Running', (group) => `${figures(group).Running ?? '?'} of ${group.Count}`],
          ['Others', others],
          ['Tasks', (group) => group.Tasks.map((task) => `${task.Name} (${task.Driver})`).join(', ')],
          ...(['service', 'batch'].includes(job.Type) && !job.Stop && !job.ParameterizedJob ?
                  [['Change', (group) => scale(view, group)]] :
                  []),
        ],
      }));
}

// The links that the job's author gave. Other addresses than those of web pages could run scripts here.
const links = (job) =>
    (job.UI?.Links || [])
        .filter((link) => /^https?:\/\//i.test(link.Url))
        .map((link) => [m('a', {href: link.Url, rel: 'noreferrer'}, link.Label || link.Url), ' ']);

const about = (job) => section('About', facts([
                                 ['Description', job.UI?.Description],
                                 ['Links', links(job).length > 0 && links(job)],
                                 ['Type', isProject(job) ? 'Compose project' : job.Type],
                                 ['Priority', job.Priority],
                                 ['Namespace', job.Namespace],
                                 ['Datacenters', (job.Datacenters || []).join(', ')],
                                 ['Node pool', job.NodePool],
                                 ['Part of', job.ParentID && jobLink(job.ParentID, job.Namespace)],
                               ]));

const runTable = (runs, health) => m(Table, {
  name: 'runs',
  rows: runs,
  none: 'Not started yet.',
  key: (job) => job.ID,
  text: (job) => `${job.ID} ${statusOf(job, health(job))}`,
  columns: [
    ['Run', (job) => jobLink(job.ID, job.Namespace)],
    ['Health', (job) => badge(statusOf(job, health(job)))],
    ['Instances', (job) => allocations(job, health(job))],
    ['Submitted', (job) => when(job.SubmitTime)],
  ],
});

const isTemplate = (job) => (job.Periodic || job.ParameterizedJob) && !job.Dispatched;

function status(view, data) {
  const {job, health, healths, allocs = [], children = []} = data;
  const template = isTemplate(job), project = isProject(job);
  const runs =
      children.filter((child) => child.ParentID === job.ID).sort((a, b) => b.CreateIndex - a.CreateIndex);
  return [
    why(view, data),
    deployment(view, data),
    releases(view, data, true),
    m(UnderWay, {
      about: (one) => one.Namespace === job.Namespace &&
          [job.ID, ...view.volumes().map((volume) => volume.Name)].includes(one.Subject)
    }),
    template && job.Periodic && m(Schedule, {view, job, runs: runs[0]?.ID}),
    !template && (project ? services : groups)(view, data),
    !project && addresses(inOrder(allocs), data.services || []),
    template ? section('Last runs', runTable(runs, verdicts(healths))) :
               section('Allocations', allocTable(inOrder(allocs), {of: 'job', health})),
    about(job),
    project && deployHint('deploy or edit this project', job.Namespace),
    inShell(view.shell('job status', view.id)),
  ];
}

// Each has its name, whether a job has it, and its content. The address names one as ?tab=logs.
const kTabs = {
  status: ['Status', () => true, status],
  logs: ['Logs', () => true, ({id, namespace}) => m(JobLogs, {id, namespace})],
  shell: ['Shell', (job) => !isTemplate(job), () => null],
  domains: ['Domains', takesDomains, (view, {job}) => domains(view, job)],
  volumes: [
    'Volumes', (job) => job.TaskGroups.some((group) => Object.keys(group.Volumes || {}).length),
    (view) => m(JobVolumes, {view})
  ],
  environment: ['Environment', isProject, (view, data) => [environment(view, data), storedValues(data.job)]],
  usage: [
    'Usage', () => true,
    ({id, namespace}, data) => m(JobUsage, {id, namespace, versions: data.versions?.Versions})
  ],
  versions: [
    'Versions', () => true,
    (view, data) => [releases(view, data), versions(view, data), inShell(view.shell('job history', view.id))]
  ],
};

const kUrlsShown = 3;

function draw(view, data, wanted) {
  const {job, health, allocs = []} = data;
  const tabs = Object.keys(kTabs).filter((name) => kTabs[name][1](job));
  const shown = tabs.includes(wanted) ? wanted : 'status';
  const tab = (name) => link(
      jobPath(view.id, view.namespace) + (name === 'status' ? '' : `?tab=${name}`), kTabs[name][0],
      {'aria-current': name === shown ? 'page' : 'false'});
  view.hasShell ||= shown === 'shell';
  return [
    m('.top',
      [
        title(job.Name, rated(statusOf({...job, JobSummary: data.summary}, health), view.problems())),
        jobActions(view, job, allocs, rollBack(view, data)),
      ]),
    m('p.tally',
      [
        view.urls().slice(0, kUrlsShown).map((one) => m('span', urlLink(one.URL))),
        m('span.none', [`Version ${job.Version}, submitted `, when(job.SubmitTime)]),
      ]),
    isProject(job) && m(JobCommit, {job}),
    m('nav.tabs', {'aria-label': `Parts of ${job.Name}`}, tabs.map(tab)),
    warnings(view.live.warnings),
    m('div', [m('.tab', {key: shown, class: shown}, kTabs[shown][2](view, data))]),
    // A shell goes on behind the other tabs.
    view.hasShell && m('div', {hidden: shown !== 'shell'}, m(JobShell, {job, allocs})),
  ];
}

export const Job = {
  oninit: ({state, attrs}) => (state.job = new View(inSpace(attrs.id, attrs.namespace))),
  onremove: ({state}) => [state.job.live, state.job.related].forEach((live) => live.stop()),
  view: ({state, attrs}) => once(state.job.live, (data) => draw(state.job, data, attrs.tab)),
};
