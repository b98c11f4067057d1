// SPDX-License-Identifier: MPL-2.0
import m from 'mithril';

import {Live} from '../live.js';
import {inShell, link, once, title} from '../parts.js';

import {Applications} from './applications.js';

export const kJobs = {
  jobs: '/v1/jobs?namespace=*&meta=true',
  healths: '/v1/jobs/health?namespace=*'
};

const draw = ({jobs, healths}) =>
    [title('Jobs', link('/jobs/run', 'Run a job', {class: 'button'})),
     m(Applications, {jobs, healths, all: true}),
     inShell('nomad', 'job', 'status'),
];

export const Jobs = {
  oninit: ({state}) =>
      void (state.live = new Live(kJobs, {topics: ['Job', 'JobHealth', 'Allocation', 'Evaluation']})),
  onremove: ({state}) => state.live.stop(),
  view: ({state}) => once(state.live, draw),
};
