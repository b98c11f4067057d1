// SPDX-License-Identifier: MPL-2.0
// The checks of an allocation. Its node has the results of its own; of Consul's, those that do not pass are
// known.
import m from 'mithril';

import {address} from './api.js';
import {jobProblems} from './cluster.js';
import {Live} from './live.js';
import {badge, section, toneOf} from './parts.js';
import {Table} from './table.js';
import {colourless} from './text.js';

const kEvery = 3000;
const kWords = {
  success: 'passing',
  failure: 'failing',
  pending: 'pending'
};

function rowsOf(alloc, results) {
  const rows = Object.values(results || {}).map((one) => ({...one, state: kWords[one.Status]}));
  const unknown = (check) => !rows.some((row) => row.Service === check.Service && row.Check === check.Check);
  const reported =
      Object.values(alloc.TaskStates || {}).flatMap((task) => task.UnpassedChecks || []).filter(unknown);
  return [...rows, ...reported.map((one) => ({...one, state: one.Pending ? 'pending' : 'failing'}))];
}

export const Checks = {
  oninit: ({state, attrs: {alloc}}) =>
      (state.live = new Live({results: address`/v1/client/allocation/${alloc.ID}/checks`}, {every: kEvery})),
  onremove: ({state}) => state.live.stop(),
  view({state, attrs: {alloc}}) {
    const rows = rowsOf(alloc, state.live.data.results);
    return !rows.length ?
        null :
        section(
            'Checks', m(Table, {
              name: 'checks',
              rows,
              key: (row) => row.ID || `${row.Service} ${row.Check}`,
              columns: [
                ['Service', (row) => row.Service], ['Check', (row) => row.Check],
                [
                  'State',
                  (row) => badge(
                      row.state,
                      row.state === 'failing' ? toneOf(jobProblems(alloc.JobID, alloc.Namespace)) : undefined)
                ],
                [
                  'Output',
                  (row) => (row.state === 'passing' ? '' : colourless(row.Output || '').slice(0, 500))
                ]
              ],
            }));
  },
};
