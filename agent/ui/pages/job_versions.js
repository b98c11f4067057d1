// SPDX-License-Identifier: MPL-2.0
// The versions of a job, the way back to one, and the update that is under way. view: that of its page.
import m from 'mithril';

import {Action} from '../action.js';
import {address} from '../api.js';
import {jobProblems} from '../cluster.js';
import {changes} from '../diff.js';
import {badge, bar, choice, section, toneOf, when} from '../parts.js';
import {isProject, isRenewing, isScheduled} from '../project.js';
import {Table} from '../table.js';
import {prose} from '../text.js';
import {ago, count} from '../words.js';

// An option of a menu cannot wrap.
const kDescriptionOffered = 40;

// A rollback does not undo a migration.
function dataAfterRevert(view, version) {
  const volumes = view.volumes();
  if (!volumes.some((one) => one.Snapshots))
    return volumes.length > 0 && m('p', 'The data in its volumes stays as it is.');
  return m('p.shell', [
    'The data in its volumes stays as it is. This takes it back too: ',
    m('code', view.shell('job revert', '-with-data', view.id, version))
  ]);
}

// choices: versions that the dialog offers beside `version`.
const revert = (view, job, label, version, choices) => m(Action, {
  label,
  class: 'danger',
  absent: job.TaskGroups.some(isRenewing),
  question:
      `An earlier version is registered again, as the newest. Tasks that it replaces lose their files outside of volumes.${
          job.TaskGroups.some(isScheduled) ? ' Scheduled services stay as they are.' : ''}`,
  given: {version: String(version)},
  more: (given) =>
      [choices && choice(given, 'version', 'To', choices.map(inWords)), dataAfterRevert(view, given.version)],
  shell: (given) => view.shell('job revert', view.id, given.version),
  // A deployment that has come since the dialog was opened is not undone unseen.
  run: (given) => view.change(
      'PUT', view.own('/revert'),
      {JobID: view.id, JobVersion: Number(given.version), EnforcePriorVersion: job.Version}),
});

function inWords({Version: n, SubmitTime: time, Stable: stable, VersionTag: tag, UI: ui}) {
  return [
    String(n),
    [
      `version ${n}`, ago(time), stable && 'was healthy', tag?.Name,
      ui?.Description?.slice(0, kDescriptionOffered)
    ].filter(Boolean)
        .join(', ')
  ];
}

// It proposes the newest version that was healthy, and runs something else than the present one.
export function rollBack(view, {job, versions: list}) {
  const earlier = (list?.Versions || []).filter((one) => one.Version < job.Version && !one.Stop);
  if (!earlier.length || job.ParentID) return null;
  const now = JSON.stringify(job.TaskGroups),
        others = earlier.filter((one) => JSON.stringify(one.TaskGroups) !== now);
  return revert(
      view, job, 'Roll back', (others.find((one) => one.Stable) || others[0] || earlier[0]).Version, earlier);
}

const groupProgress = ([name, group]) => m('p', [
  `${name}: `,
  bar(`Healthy allocations of ${name}`, group.HealthyAllocs / group.DesiredTotal),
  ` ${group.HealthyAllocs} of ${group.DesiredTotal} healthy`,
  group.UnhealthyAllocs > 0 && `, ${group.UnhealthyAllocs} unhealthy`,
  group.DesiredCanaries > 0 &&
      `, ${count(group.DesiredCanaries, 'canary', 'canaries')} ${
          group.Promoted ? 'promoted' : 'to be promoted'}`,
]);

export function deployment(view, {job, deployment: one, versions: list}) {
  if (!one || !['running', 'paused', 'pending', 'blocked'].includes(one.Status)) return null;
  const groups = Object.entries(one.TaskGroups || {});
  const canaries = groups.some(([, group]) => group.DesiredCanaries > 0 && !group.Promoted);
  const stable = list?.Versions?.find((job) => job.Stable && job.Version < one.JobVersion);
  const action = (label, question, verb, body = {}) => m(Action, {
    label,
    question,
    class: {promote: 'main', fail: 'danger'}[verb],
    shell: view.shell(`deployment ${verb}`, one.ID.slice(0, 8)),
    run: () => view.change(
        'PUT', address`/v1/deployment/${verb === 'resume' ? 'pause' : verb}/${one.ID}`,
        {DeploymentID: one.ID, ...body}),
  });
  const buttons = [
    canaries &&
        action(
            'Promote', 'The canaries take their places, and the other allocations are replaced.', 'promote',
            {All: true}),
    one.Status === 'paused' ?
        action('Resume', 'The deployment goes on.', 'resume', {Pause: false}) :
        action('Pause', 'Nothing more is replaced until the deployment is resumed.', 'pause', {Pause: true}),
    action('Fail', 'The deployment ends. A group with auto_revert returns to its last good version.', 'fail'),
    // The job is fetched separately, and can be older than the deployment that is shown.
    stable &&
        revert(view, {...job, Version: Math.max(job.Version, one.JobVersion)}, 'Revert', stable.Version),
  ];
  return section(
      'Deployment in progress', m('.card', [
        m('p', [`Version ${one.JobVersion}: `, badge(one.Status), ' ', prose(`${one.StatusDescription}.`)]),
        groups.map(groupProgress),
        m('.buttons', buttons),
      ]));
}

const findings = (release) => [release.Failure, ...release.Warnings || []].filter(Boolean);
const kReleaseStages = {
  judging: 'Its new instances are compared with the old ones.',
  passed: 'Its new instances have answered no worse than the old ones.',
  stopped: 'The deployment has ended before the check.'
};

// The last check of each routed group. notable: only those that are under way or have found something.
export function releases(view, {job, versions: list}, notable) {
  const rows = (view.related.data.ingress?.Releases ||
                []).filter((one) => !notable || one.Stage === 'judging' || findings(one).length);
  const version = ({Release: key}) =>
      list?.Versions?.find((one) => one.JobModifyIndex === key.JobModifyIndex)?.Version;
  // A failure that has been rolled back is no longer a problem.
  const result = (one) =>
      (findings(one).length ?
           badge(one.Failure ? 'failed' : 'warning', toneOf(jobProblems(job.ID, job.Namespace)) || 'plain') :
           badge(one.Stage));
  const found = (one) =>
      (findings(one).length ? findings(one).map(({Text: text}) => m('div', prose(text))) :
                              kReleaseStages[one.Stage]);
  return rows.length > 0 &&
      section('Check of the release', m(Table, {
                name: 'releases',
                rows,
                key: (one) => one.Release.Group,
                columns: [
                  [isProject(job) ? 'Service' : 'Group', (one) => one.Release.Group], ['Version', version],
                  ['Result', result], ['Found', found], ['Began', (one) => when(one.Began)]
                ],
              }));
}

export function versions(view, {job, versions: list}) {
  const one = (version, i) => m('details', {key: version.Version}, [
    m('summary',
      [
        `Version ${version.Version}, submitted `,
        when(version.SubmitTime),
        version.Version === job.Version && [' ', badge('current')],
        version.Stable && [' ', badge('stable')],
        version.VersionTag && [' ', badge(version.VersionTag.Name, 'plain')],
        version.UI?.Description && m('.description', version.UI.Description),
      ]),
    i < list.Versions.length - 1 ? changes(list.Diffs?.[i], isProject(job) && !view.showsValues) :
                                   m('p.none', 'The first version that is kept.'),
    version.Version !== job.Version &&
        m('.buttons', revert(view, job, `Return to version ${version.Version}`, version.Version)),
  ]);
  return list?.Versions && section('Versions', m('.card.versions', list.Versions.map(one)));
}
