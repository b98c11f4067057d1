// SPDX-License-Identifier: MPL-2.0
// The followed repositories, beside the applications: a repository has no job before its first deployment.
import m from 'mithril';

import {badge, link, section} from '../parts.js';
import {Table} from '../table.js';
import {count} from '../words.js';

import {branchBadge, commitLine, logLink, repositoryPath, since} from './branches.js';

const production = (report) => report.Branches[0];

function state(report) {
  const warnings = report.Warnings || [];
  return [
    branchBadge(production(report)), ' ',
    warnings.length > 0 &&
        link(
            repositoryPath(report.Source.Name), count(warnings.length, 'warning'),
            {class: 'badge odd', title: warnings.join('\n')})
  ];
}

function previews(report) {
  const all = report.Branches.slice(1).filter((one) => one.JobID);
  const failed = all.filter((one) => one.Failed).length;
  return all.length > 0 && [`${all.length} `, failed > 0 && badge(`${failed} failed`, 'bad')];
}

const gravity = (report) => (production(report).Failed ? 2 : report.Warnings?.length ? 1 : 0);

export const repositories = (reports) => reports?.length > 0 &&
    section('Repositories',
            m('.git', m(Table, {
                name: 'repositories',
                rows: [...reports].sort((a, b) => gravity(b) - gravity(a)),
                key: ({Source: source}) => source.Cache,
                text: ({Source: source}) => `${source.Name} ${source.Settings.URL}`,
                columns: [
                  ['Name', ({Source: source}) => m('strong', link(repositoryPath(source.Name), source.Name))],
                  ['State', state],
                  ['Commit', (report) => commitLine(production(report).Commit)],
                  ['Since', (report) => since(production(report))],
                  reports.some(previews) && ['Previews', previews],
                  ['Build', (report) => m('.buttons', logLink(report, production(report)))],
                ].filter(Boolean),
              })));
