// SPDX-License-Identifier: MPL-2.0
// The jobs as their owner sees them: the worst first, with their URLs, requests and backups.
import m from 'mithril';

import {applicationProblems, jobProblems, staleness} from '../cluster.js';
import {kGitNamespace} from '../git/branches.js';
import {followButton} from '../git/settings.js';
import {allocations, needsAttention, statusOf, verdicts} from '../health.js';
import {Live} from '../live.js';
import {jobLink, link, rated, when} from '../parts.js';
import {deployHint, isProject} from '../project.js';
import {Table} from '../table.js';
import {liveTraffic, requests, urlLink} from '../traffic.js';
import {count} from '../words.js';

import {dataOf, kHostVolumes} from './volumes.js';

// No event tells of certificates and backups.
const kEvery = 5000;
const kShown = 12, kUrlsShown = 2;
// Those of the cluster's own jobs: proxies, orders of certificates, polls and builds.
const kOwnNamespaces = ['nomad-ingress', kGitNamespace];
// The first is open to all, since a token may see only one of the others.
const kPaths = {
  leader: '/v1/status/leader',
  ingress: '/v1/ingress',
  volumes: kHostVolumes,
};

// An application's data is as safe as that of its least safe volume.
function newestBackup({volumes}) {
  const without = volumes.filter((one) => !one.NewestBackup);
  if (!volumes.length) return null;
  if (!without.length) return when(volumes.map((one) => one.NewestBackup).sort()[0]);
  const none = without.every((one) => one.HasBackups) ? 'none yet' : 'none';
  return link(
      '/storage', without.length === volumes.length ? none : `none of ${count(without.length, 'volume')}`,
      {class: 'badge odd', title: without.map((one) => one.Name).join(', ')});
}

const isApplication = ({job, urls}) => isProject(job) || urls.length > 0;
// The verdict counts too, since a token may not see the problems.
const isBroken = ({problems, health}) => problems.length > 0 || needsAttention(health);

function rank(row) {
  const ranks = [
    row.problems[0]?.Severity === 'critical', isBroken(row), row.health?.Health === 'deploying',
    !row.job.Stop && isApplication(row), row.job.Status !== 'dead', true
  ];
  return ranks.indexOf(true);
}

function rowsOf(jobs, healths, {ingress, volumes = []}) {
  const health = verdicts(healths);
  const routed = new Map((ingress?.Jobs || []).map((one) => [`${one.JobID}@${one.Namespace}`, one.URLs]));
  const rows = jobs.filter((job) => !job.ParentID).map((job) => {
    const key = `${job.ID}@${job.Namespace}`, urls = routed.get(key) || [], own = dataOf(job, volumes);
    return {key, job, urls, volumes: own, health: health(job), problems: applicationProblems(job, urls, own)};
  });
  // Among equals, a site has visitors who notice.
  return rows.sort((a, b) => rank(a) - rank(b) || !a.urls.length - !b.urls.length);
}

function kindOf(job) {
  if (isProject(job)) return 'Compose project';
  return (job.Periodic ? 'periodic ' : job.ParameterizedJob ? 'parameterized ' : '') + job.Type;
}

const name = ({job}) =>
    [m('strong', jobLink(job.ID, job.Namespace)),
     job.Namespace !== 'default' && m('span.none', ` in ${job.Namespace}`)];

const addresses = ({urls}) =>
    [urls.slice(0, kUrlsShown).map((one) => m('div', {title: one.Trouble}, urlLink(one.URL))),
     urls.length > kUrlsShown && link('/domains', `and ${urls.length - kUrlsShown} more`),
];

function columns(rows, traffic, all) {
  const lastHour = ({job, urls}) => urls.length > 0 &&
      requests(traffic, (route) => route.JobID === job.ID && route.Namespace === job.Namespace,
               jobProblems(job.ID, job.Namespace));
  const routed = rows.some((row) => row.urls.length);
  return [
    ['Name', name],
    ['Health', ({job, health, problems}) => rated(statusOf(job, health), problems)],
    ['Instances', ({job, health}) => allocations(job, health)],
    routed && ['URL', addresses],
    routed && !all && ['Last hour', lastHour],
    (all || !routed) && ['Type', ({job}) => kindOf(job)],
    ['Deployed', ({job}) => when(job.SubmitTime)],
    rows.some((row) => row.volumes.length) && ['Backup', newestBackup],
  ].filter(Boolean);
}

const nothingYet = (offersGit) => m('.card.empty', [
  m('h3', staleness() ? 'No job is known.' : 'No job yet.'),
  offersGit && m('.buttons', followButton()),
  deployHint('deploy a project'),
  m('p.shell', ['Or paste a job file: ', link('/jobs/run', 'open the editor')]),
]);

// jobs: with their meta. all: every job, with a search; else the first few, and every broken one.
// offersGit: an empty list offers to follow a repository.
export const Applications = {
  oninit: ({state}) => void (state.live = new Live(kPaths, {every: kEvery})),
  onremove: ({state}) => [state.live, state.traffic].forEach((live) => live?.stop()),
  view({state, attrs: {jobs, healths, all, offersGit}}) {
    const {ingress} = state.live.data;
    if (!all && ingress?.Enabled && ingress.Jobs?.length && !state.traffic) state.traffic = liveTraffic();
    const rows = rowsOf(jobs, healths, state.live.data)
                     .filter((row) => all || isBroken(row) || !kOwnNamespaces.includes(row.job.Namespace));
    if (!rows.length) return nothingYet(offersGit);
    const shown = all ? rows : rows.slice(0, Math.max(kShown, rows.filter(isBroken).length));
    const words = ({
      job,
      health,
      urls
    }) => [job.ID, job.Name, job.Namespace, statusOf(job, health), ...urls.map((one) => one.URL)].join(' ');
    return m('.applications', [
      m(Table, {
        name: all ? 'jobs' : 'applications',
        rows: shown,
        most: all ? undefined : shown.length,
        key: (row) => row.key,
        text: all && words,
        columns: columns(shown, state.traffic, all),
      }),
      shown.length < rows.length &&
          m('p',
            link(
                '/jobs',
                `${(rows.length - shown.length).toLocaleString('en')} more, without known problems`)),
    ]);
  },
};
