// SPDX-License-Identifier: MPL-2.0
// The log of a branch's newest run, and the list of its runs.
import m from 'mithril';

import {address} from '../api.js';
import {JobLogs} from '../job_logs.js';
import {Live} from '../live.js';
import {problem, section, when} from '../parts.js';
import {Table} from '../table.js';
import {dated, span} from '../words.js';

import {branchBadge, branchCommand, commitLine, deployAgain, kGitEvery, kGitNamespace, targetOf} from './branches.js';

const kFailures = ['refused', 'build failed', 'deployment failed', 'timed out'];

// Each run is a version of one job. Stopping a run makes a further version, which has no log.
const RunLog = {
  oninit({state, attrs: {id}}) {
    state.live =
        new Live({list: address`/v1/job/${id}/versions?namespace=${kGitNamespace}`}, {every: kGitEvery});
  },
  onremove: ({state}) => state.live.stop(),
  view({state: {live}, attrs: {id, run, shell}}) {
    const error = live.errors.list;
    if (!live.ready) return m('p.none', 'Loading …');
    if (error && error.status !== 404) return problem(error);
    const from = live.data.list?.Versions?.find((one) => !one.Stop)?.JobModifyIndex;
    if (from) return [m(JobLogs, {key: from, id, namespace: kGitNamespace, from, shell})];
    return m(
        'p.card.none',
        run.Outcome === 'running' ? 'The run has not started.' :
                                    'The run\'s job was collected, and its log with it.');
  },
};

const took = ({Began: began, Ended: ended}) =>
    dated(ended) && span(Math.round((new Date(ended) - new Date(began)) / 1000));

const runTable = (runs) => m(Table, {
  name: 'runs',
  rows: runs,
  key: (run) => run.Number,
  columns: [
    ['Run', (run) => `${run.Number}${run.Attempt > 1 ? `, attempt ${run.Attempt}` : ''}`],
    ['Outcome', (run) => branchBadge({State: run.Outcome, Failed: kFailures.includes(run.Outcome)})],
    ['Commit', (run) => commitLine(run.Commit)],
    ['Began', (run) => when(run.Began)],
    ['Took', took],
  ],
});

export function runsOfBranch(live, report, name) {
  // A branch is listed twice while its earlier preview is being removed.
  const listed = report.Branches.filter((one) => one.Branch === name);
  const branch = listed.find((one) => !targetOf(report, one)?.Ending) || listed[0];
  if (!branch) return m('p.card.none', `The branch ${name} has no preview.`);
  const runs = targetOf(report, branch)?.Runs || [], id = branch.JobID;
  return [
    m('.card.origin',
      [
        m('div', [m('strong', name), ' ', branchBadge(branch), ' ', commitLine(branch.Commit)]),
        m('.buttons', deployAgain(live, report, branch)),
      ]),
    runs.length ?
        [
          m('div',
            [m(RunLog, {key: id, id, run: runs[0], shell: branchCommand('logs', report, branch, '-f')})]),
          section('Runs', runTable(runs))
        ] :
        m('p.none', 'No commit of this branch has been built yet.'),
  ];
}
