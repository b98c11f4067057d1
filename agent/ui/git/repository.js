// SPDX-License-Identifier: MPL-2.0
// A repository that the cluster follows: what each branch is doing, and what its host needs to know.
import m from 'mithril';

import {Action} from '../action.js';
import {change, token} from '../api.js';
import {Copyable} from '../copyable.js';
import {Live} from '../live.js';
import {storedValues} from '../pages/stored_values.js';
import {facts, inShell, jobPath, link, once, section, title, TokenForm, warnings} from '../parts.js';
import {Table} from '../table.js';
import {urlLink} from '../traffic.js';
import {command, duration} from '../words.js';

import {branchBadge, commitLine, deployAgain, kGitEvery, logLink, reportAddress, repositoryPath, since, targetOf, usesSsh} from './branches.js';
import {runsOfBranch} from './runs.js';
import {newPasswords, settingsButton} from './settings.js';

// core::git::kPreviewUser
const kPreviewUser = 'preview';

const unfollow = ({Name: name, Ending: ending}) => m(Action, {
  label: 'Stop following',
  class: 'danger',
  absent: ending,
  question: `Pushes are no longer deployed. The previews are removed with their data. The project ${
      name} keeps running.`,
  shell: command('nomad', 'git', 'unfollow', name),
  async run() {
    await change('DELETE', reportAddress(name));
    m.route.set('/jobs');
  },
});

function branchTable(live, report) {
  const jobs = live.data.jobs || [];
  const project = ({Project: id, Namespace: namespace}) =>
      jobs.some((job) => job.ID === id && job.Namespace === namespace) &&
      m('.none', ['Project ', link(jobPath(id, namespace), id)]);
  const name = (branch) =>
      [m('strong', branch.Branch),
       targetOf(report, branch) === report.Source.Production && m('span.none', ' production'),
       project(branch)];
  return m(Table, {
    name: 'branches',
    rows: report.Branches,
    key: (branch) => `${branch.JobID} ${branch.Branch}`,
    text: (branch) => `${branch.Branch} ${branch.State} ${branch.Commit.ID} ${branch.Commit.Subject}`,
    columns: [
      ['Branch', name],
      ['State', branchBadge],
      ['Commit', (branch) => commitLine(branch.Commit)],
      ['Since', since],
      report.Branches.some((branch) => branch.URLs?.length) &&
          ['URL', (branch) => (branch.URLs || []).map((url) => m('div', urlLink(url)))],
      ['Build', (branch) => m('.buttons', [logLink(report, branch), deployAgain(live, report, branch)])],
    ].filter(Boolean),
  });
}

function previewsInWords(previews) {
  if (!previews.Domain) return 'none';
  return `up to ${previews.Max} of ${previews.Branches} at *.${previews.Domain}, ${
      previews.Public ? 'public' : 'with a password'}${previews.CopyData ? ', with production\'s data' : ''}`;
}

function branches(live, report) {
  const {Name: name, Settings: settings, Surveyed: surveyed, Error: error} = report.Source;
  return [
    (!surveyed || error) && usesSsh(settings.URL) &&
        m('p',
          [
            'The cluster can read the repository once its host has the ',
            link(repositoryPath(name, 'access'), 'deploy key'), '.'
          ]),
    branchTable(live, report),
    section('Settings', facts([
              ['Namespace', settings.Namespace],
              ['Compose files', settings.Files?.join(', ')],
              ['Other volumes', settings.Volumes?.join(', ')],
              ['Polled every', duration(settings.Poll)],
              ['Previews', previewsInWords(settings.Previews)],
            ])),
    inShell('nomad', 'git', 'status', name),
  ];
}

function access(live, {Source: source}) {
  const copyable = (name, text) => m(Copyable, {name, text});
  return [
    usesSsh(source.Settings.URL) &&
        section(
            'Deploy key',
            m('.card',
              [
                m('p', 'Add it to the repository at its host. It needs only the right to read.'),
                copyable('Key', source.PublicKey.trim()),
              ])),
    section(
        'Webhook',
        m('.card',
          [
            m('p', 'With a webhook of GitHub, GitLab or Gitea, a push does not wait for the next poll.'),
            copyable('URL', `${location.origin}/v1/git/webhook/${source.Name}`),
            source.WebhookSecret ? copyable('Secret', source.WebhookSecret) :
                                   m('p.none', 'Only a management token may read its secret.'),
          ])),
    inShell('nomad', 'git', 'status', '-verbose', source.Name),
  ];
}

const previewLogin = (password) => section('Login of previews', m('.card', {role: 'status'}, [
                                             m('p', 'The password is shown only until you leave this page.'),
                                             m(Copyable, {name: 'User', text: kPreviewUser}),
                                             m(Copyable, {name: 'Password', text: password}),
                                           ]));

// The address names one as ?tab=log. Mithril reads a branch named "true" as a boolean.
const kTabs = {
  branches: ['Branches', branches],
  log: [
    'Log and runs',
    (live, report, {branch}) => runsOfBranch(live, report, String(branch ?? report.Source.Settings.Branch))
  ],
  values: [
    'Stored values',
    (live, {Source: source}) => storedValues({ID: source.Name, Namespace: source.Settings.Namespace})
  ],
  access: ['Key and webhook', access],
};

function draw(live, report, attrs) {
  const source = report.Source, password = newPasswords.get(source.Name);
  const shown = Object.keys(kTabs).includes(attrs.tab) ? attrs.tab : 'branches';
  const tab = (name) => link(
      repositoryPath(source.Name, name !== 'branches' && name), kTabs[name][0],
      {'aria-current': name === shown ? 'page' : 'false'});
  return [
    m('.top',
      [
        title(source.Name, branchBadge(report.Branches[0])),
        m('.buttons', [settingsButton(live, source), unfollow(source)]),
      ]),
    m('p.tally', m('span.none', source.Settings.URL)),
    (report.Warnings || []).map((text) => warnings(text)),
    password && previewLogin(password),
    m('nav.tabs', {'aria-label': `Parts of ${source.Name}`}, Object.keys(kTabs).map(tab)),
    m('div', [m('.tab.git', {key: shown}, kTabs[shown][1](live, report, attrs))]),
  ];
}

export const Repository = {
  oninit({state, attrs: {id}}) {
    const jobs = `/v1/jobs?namespace=*&prefix=${encodeURIComponent(id)}`;
    state.live = new Live({report: reportAddress(id), jobs}, {every: kGitEvery});
  },
  onremove({state, attrs}) {
    state.live.stop();
    newPasswords.delete(attrs.id);
  },
  view({state: {live}, attrs}) {
    // The servers do not tell a stranger which repositories exist.
    if (live.errors.report?.status === 404 && !token.get()) return m(TokenForm);
    return once(live, ({report}) => draw(live, report, attrs));
  },
};
