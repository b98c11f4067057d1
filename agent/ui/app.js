// SPDX-License-Identifier: MPL-2.0
// The routes of the pages, and what surrounds each of them. The paths are those of Nomad's own pages.
import './licenses.js';

import m from 'mithril';

import {signInOnce, token} from './api.js';
import {deepLinks} from './deep_links.js';
import {clusterLabel, frame} from './frame.js';
import {Repository} from './git/repository.js';
import {Access} from './pages/access.js';
import {Alerts} from './pages/alerts.js';
import {Allocation} from './pages/allocation.js';
import {Domains} from './pages/domains.js';
import {Evaluation, Evaluations} from './pages/evaluations.js';
import {addHistory} from './pages/history.js';
import {Images} from './pages/images.js';
import {Job} from './pages/job.js';
import {Jobs} from './pages/jobs.js';
import {Node} from './pages/node.js';
import {Nodes} from './pages/nodes.js';
import {Overview} from './pages/overview.js';
import {Policy} from './pages/policy.js';
import {Procedures} from './pages/procedures.js';
import {Run} from './pages/run.js';
import {Search} from './pages/search.js';
import {Servers} from './pages/servers.js';
import {Services} from './pages/services.js';
import {NewVariable, Variable} from './pages/variable.js';
import {Variables} from './pages/variables.js';
import {Volume} from './pages/volume.js';
import {Volumes} from './pages/volumes.js';
import {inSpace, kRoot} from './parts.js';
import {returnFromProvider, signIn} from './sign_in.js';

const kRoutes = {
  '/': [Overview, 'Overview'],
  '/alerts': [Alerts, 'Alerts'],
  '/jobs': [Jobs, 'Jobs'],
  '/jobs/run': [Run, 'Run a job'],
  '/jobs/:id': [Job, 'Job'],
  '/jobs/:id/definition': [Run, 'Edit a job'],
  '/repositories/:id': [Repository, 'Repository'],
  '/allocations/:id': [Allocation, 'Allocation'],
  '/clients': [Nodes, 'Nodes'],
  '/clients/:id': [Node, 'Node'],
  '/servers': [Servers, 'Servers'],
  '/services': [Services, 'Services'],
  '/storage': [Volumes, 'Volumes'],
  '/storage/volumes/dynamic/:id': [Volume, 'Volume'],
  '/procedures': [Procedures, 'Procedures'],
  '/domains': [Domains, 'Domains'],
  '/images': [Images, 'Images'],
  '/evaluations': [Evaluations, 'Evaluations'],
  '/evaluations/:id': [Evaluation, 'Evaluation'],
  '/variables': [Variables, 'Variables'],
  '/variables/new': [NewVariable, 'Create a variable'],
  '/variables/var/:id...': [Variable, 'Variable'],
  '/access-control': [Access, 'Access'],
  '/access-control/policies': [Policy, 'Create a policy'],
  '/access-control/policies/:id': [Policy, 'Policy'],
  '/search/:id': [Search, 'Search'],
};
addHistory(kRoutes);

// A new page takes the focus, so that people who hear the pages are told its name.
function announce(name, id) {
  document.title =
      `${id ? id.replace(/@default$/, '') + ' – ' : ''}${name} – ${clusterLabel().Text || 'Nomad'}`;
}
let first = true;
const takeFocus = ({dom}) => {
  if (!first) dom.focus({preventScroll: true});
  first = false;
  window.scrollTo(0, 0);
};

const resolver = ([page, name], route) => ({
  // The key makes a new page for another object of the same kind, and for another token.
  render: ({attrs}) => {
    announce(name, attrs.id);
    const region = {
      key: `${token.changes} ${route} ${inSpace(attrs.id || '', attrs.namespace)}`,
      tabindex: -1,
      role: 'region',
      'aria-label': name,
      oncreate: takeFocus
    };
    return frame(route, m('.page', region, m(page, attrs)));
  },
});

// "2 min ago" gets older although nothing changes.
setInterval(() => document.hidden || m.redraw(), 10000);

m.route.prefix(kRoot);
const start = () => m.route(document.body, '/', Object.fromEntries([
  ...Object.entries(kRoutes).map(([route, page]) => [route, resolver(page, route)]), ...deepLinks
]));
const expired = () => (signIn.error = new Error('This link has expired, or was used. Run `nomad ui` again.'));
signInOnce().catch(expired).then(returnFromProvider).then(start, start);
