// SPDX-License-Identifier: MPL-2.0
import m from 'mithril';

import {liveRepositories} from '../git/branches.js';
import {repositories} from '../git/repositories.js';
import {followButton} from '../git/settings.js';
import {Live} from '../live.js';
import {inShell, link, once, title} from '../parts.js';

import {Applications} from './applications.js';

export const kJobs = {
  jobs: '/v1/jobs?namespace=*&meta=true',
  healths: '/v1/jobs/health?namespace=*'
};

const draw = ({jobs, healths}, {reports}) =>
    [m('.top',
       [
         title('Jobs'),
         m('.buttons', [reports && followButton(), link('/jobs/run', 'Run a job', {class: 'button'})])
       ]),
     m(Applications, {jobs, healths, all: true}),
     repositories(reports),
     inShell('nomad', 'job', 'status'),
];

export const Jobs = {
  oninit: ({state}) => Object.assign(state, {
    live: new Live(kJobs, {topics: ['Job', 'JobHealth', 'Allocation', 'Evaluation']}),
    git: liveRepositories(),
  }),
  onremove: ({state}) => [state.live, state.git].forEach((live) => live.stop()),
  view: ({state}) => once(state.live, (data) => draw(data, state.git.data)),
};
