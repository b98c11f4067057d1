// SPDX-License-Identifier: MPL-2.0
// A sample that must pass. It uses Mithril, a generated type and an untyped script.
import m from 'mithril';

import {Live} from '../../../agent/ui/live.js';

export const liveJobs = () => new Live({jobs: '/v1/jobs'}, {topics: ['Job']});

/**
 * @param {Api.Job} job
 * @returns {m.Children}
 */
export const groupNames = (job) => (job.TaskGroups ?? []).map((group) => m('li', group.Name));
