// SPDX-License-Identifier: MPL-2.0
// The scheduler's work: why each evaluation was made, and what came of it.
import m from 'mithril';

import {address} from '../api.js';
import {Live} from '../live.js';
import {allocLink, badge, facts, inShell, jobLink, link, nodeLink, once, section, title, when} from '../parts.js';
import {Table} from '../table.js';
import {reasons} from '../unplaced.js';
import {short} from '../words.js';

const kAtOnce = 500;

const evalLink = (id) => id && link(`/evaluations/${id}`, short(id), {title: id, class: 'id'});
const about = (one) =>
    (one.JobID      ? jobLink(one.JobID, one.Namespace) :
         one.NodeID ? nodeLink(one.NodeID) :
                      'the cluster');

const unplaced = (one) => reasons(one.FailedTGAllocs);

export const Evaluations = {
  oninit: ({state}) =>
      (state.live = new Live(
           {list: `/v1/evaluations?namespace=*&reverse=true&per_page=${kAtOnce}`}, {topics: ['Evaluation']})),
  onremove: ({state}) => state.live.stop(),
  view: ({state}) => once(
      state.live,
      ({list}) =>
          [title('Evaluations'),
           m('p', 'Whenever a job or a node changes, the scheduler evaluates what has to start or stop.'),
           m(Table, {
             name: 'evaluations',
             rows: list,
             none: 'No evaluation is kept.',
             key: (one) => one.ID,
             text: (one) => `${one.ID} ${one.JobID} ${one.Status} ${one.TriggeredBy} ${one.Namespace}`,
             columns: [
               ['Evaluation', (one) => evalLink(one.ID)],
               ['State', (one) => badge(one.Status)],
               ['Of', about],
               ['Because of', (one) => one.TriggeredBy],
               ['Not placed', unplaced],
               ['Made', (one) => when(one.CreateTime)],
             ],
           }),
           list.length === kAtOnce && m('p.none', `The newest ${kAtOnce} are shown.`),
           inShell('nomad', 'eval', 'list'),
]),
};

export const Evaluation = {
  oninit: ({state, attrs: {id}}) =>
      (state.live = new Live(
           {
             one: address`/v1/evaluation/${id}?related=true`,
             allocs: address`/v1/evaluation/${id}/allocations`
           },
           {topics: ['Evaluation', 'Allocation']})),
  onremove: ({state}) => state.live.stop(),
  view: ({state}) => once(
      state.live,
      ({one, allocs = []}) =>
          [title(`Evaluation ${short(one.ID)}`, badge(one.Status)),
           facts([
             ['Id', m('span.id', one.ID)],
             ['Of', about(one)],
             ['Because of', one.TriggeredBy],
             ['Priority', one.Priority],
             ['State', one.StatusDescription],
             ['Made', when(one.CreateTime)],
             ['Changed', when(one.ModifyTime)],
             ['Waits until', one.WaitUntil && !one.WaitUntil.startsWith('0001') && when(one.WaitUntil)],
             ['Follows', evalLink(one.PreviousEval)],
             ['Followed by', evalLink(one.NextEval)],
             ['What could not be placed waits in', evalLink(one.BlockedEval)],
           ]),
           one.FailedTGAllocs && section('Not placed', m('.problem', unplaced(one))),
           section('Allocations', m(Table, {
                     name: 'allocations',
                     rows: allocs,
                     none: 'It placed none.',
                     key: (alloc) => alloc.ID,
                     columns: [
                       ['Allocation', (alloc) => allocLink(alloc.ID)],
                       ['Name', (alloc) => alloc.Name],
                       ['State', (alloc) => badge(alloc.ClientStatus)],
                       ['Node', (alloc) => nodeLink(alloc.NodeID, alloc.NodeName)],
                     ],
                   })),
           inShell('nomad', 'eval', 'status', short(one.ID)),
]),
};
