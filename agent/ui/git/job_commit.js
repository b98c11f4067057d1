// SPDX-License-Identifier: MPL-2.0
// The top of the page of a project that is deployed from git: its commit, and the way to its repository.
import m from 'mithril';

import {link} from '../parts.js';
import {commitOf} from '../project.js';

import {branchBadge, commitLine, deployAgain, liveRepositories, logLink, repositoryPath} from './branches.js';

function draw(live, job, report, branch) {
  const own = commitOf(job), {Name: name} = report.Source;
  const isNewest = own && branch.Commit.ID.startsWith(own.ID);
  return m('.card.origin.git', {role: 'group', 'aria-label': 'Commit'}, [
    m('div',
      [
        m('div', own ? m('strong', commitLine(own)) : 'This version was not deployed from git.'),
        m('div',
          [
            m('span.none', ['Branch ', branch.Branch, ' of ']), link(repositoryPath(name), name),
            m('span.none', ', newest run: '), branchBadge(branch), ' ', !isNewest && commitLine(branch.Commit)
          ]),
      ]),
    m('.buttons', [logLink(report, branch), deployAgain(live, report, branch)]),
  ]);
}

export const JobCommit = {
  oninit: ({state}) => void (state.live = liveRepositories()),
  onremove: ({state}) => state.live.stop(),
  view({state: {live}, attrs: {job}}) {
    const deploysJob = (one) => one.Project === job.ID && one.Namespace === job.Namespace;
    const report = live.data.reports?.find((one) => one.Branches.some(deploysJob));
    return report && draw(live, job, report, report.Branches.find(deploysJob));
  },
};
