// SPDX-License-Identifier: MPL-2.0
// What the pages about followed repositories share. report: an answer of /v1/git/repository. branch: one of
// its Branches.
import m from 'mithril';

import {Action} from '../action.js';
import {address} from '../api.js';
import {Live} from '../live.js';
import {badge, check, link, when} from '../parts.js';
import {command, dated, short} from '../words.js';

// That of the jobs that poll and build.
export const kGitNamespace = 'nomad-git';
// No event tells of repositories.
export const kGitEvery = 2000;

// A token may be refused. Then there is no data, and the pages say nothing.
export const liveRepositories = () => new Live({reports: '/v1/git/repositories'}, {every: kGitEvery});

export const reportAddress = (name) => address`/v1/git/repository/${name}`;
export const repositoryPath = (name, tab) => address`/repositories/${name}` + (tab ? `?tab=${tab}` : '');

export const usesSsh = (url) => url.startsWith('ssh://') || !url.includes('://');

// The record with the branch's runs. Undefined if the branch is not deployed.
export const targetOf = ({Source: source}, branch) => [source.Production, ...source.Previews || []].find(
    (one) => one.Namespace === branch.Namespace);

export const commitLine = ({ID: id, Subject: subject}) =>
    id && [m('span.id', {title: id}, short(id)), ' ', subject];

const kColours = {
  'deployed': 'good',
  'running': 'started',
  'waits for a node': 'odd',
  'reverted': 'odd',
  'no such branch': 'odd'
};
export const branchBadge = ({State: state, Failed: failed}) =>
    badge(state, failed ? 'bad' : kColours[state] || 'plain');

export const since = (branch) => dated(branch.Since) && when(branch.Since);

export const logLink = ({Source: source}, branch) => branch.JobID &&
    link(repositoryPath(source.Name, 'log') + address`&branch=${branch.Branch}`, 'Log',
         {class: 'button plain'});

export const branchCommand = (verb, {Source: source}, {Branch: name}, ...flags) => command(
    'nomad', 'git', verb, ...flags, name !== source.Settings.Branch && `-branch=${name}`, source.Name);

// A run of production refuses some changes until its commit is confirmed (core/features/git/confirmation.h).
export function deployAgain(live, report, branch) {
  const commit = short(branch.Commit.ID);
  const offers = branch.State === 'refused' && targetOf(report, branch) === report.Source.Production;
  return m(Action, {
    label: 'Deploy again',
    absent: report.Source.Ending || targetOf(report, branch)?.Ending ||
        !report.Source.Heads?.some((one) => one.Branch === branch.Branch),
    question:
        `The newest commit of ${branch.Branch} is built and deployed, with the values that are stored now.`,
    more: (given) =>
        offers && check(given, `confirm ${commit}`, `Confirm the changes that the log of ${commit} lists`),
    shell: (given) =>
        branchCommand('deploy', report, branch, given[`confirm ${commit}`] && `-confirm=${commit}`),
    run: (given) => live.change(
        'PUT',
        reportAddress(report.Source.Name) + address`/deploy?branch=${branch.Branch}` +
            (given[`confirm ${commit}`] ? address`&confirm=${commit}` : '')),
  });
}
