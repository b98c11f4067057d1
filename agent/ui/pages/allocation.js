// SPDX-License-Identifier: MPL-2.0
import m from 'mithril';

import {Action} from '../action.js';
import {ports} from '../addresses.js';
import {address, change} from '../api.js';
import {Checks} from '../checks.js';
import {Files} from '../files.js';
import {allocBadge, causes, needsAttention, verdict} from '../health.js';
import {keyOf, Live} from '../live.js';
import {Logs} from '../logs.js';
import {allocLink, badge, events, facts, inShell, jobLink, nodeLink, once, section, title, toneOf, when} from '../parts.js';
import {Shell} from '../shell.js';
import {Use} from '../use.js';

import {command, count, short} from '../words.js';
import {jobProblems, staleness} from '../cluster.js';
import {prose} from '../text.js';

const healthy = ({DeploymentStatus: status}) => status && status.Healthy !== null &&
    status.Healthy !== undefined && (status.Healthy ? 'it was found healthy' : badge('unhealthy'));

function tasks(alloc, restart) {
  return Object.entries(alloc.TaskStates || {})
      .sort()
      .map(([name, task]) => m('article.card', {key: name}, [
             m('h3',
               [
                 name, ' ',
                 badge(
                     task.Failed ? 'failed' : task.State, undefined,
                     staleness() || ['lost', 'unknown'].includes(alloc.ClientStatus))
               ]),
             m('p',
               [
                 task.StartedAt && ['Started ', when(task.StartedAt)],
                 task.FinishedAt && [', ended ', when(task.FinishedAt)],
                 task.Restarts > 0 && `, restarted ${count(task.Restarts, 'time')}`,
                 task.State === 'running' && [' ', restart(name)],
               ]),
             events((task.Events || []).map((event) => [event.Time, event.Type, event.DisplayMessage])),
           ]));
}

// The verdict on its job; the allocation's own events do not tell of that.
const kHealthEvery = 3000;
function healthOf(state, {JobID: job, Namespace: namespace}) {
  state.job ||=
      new Live({health: address`/v1/job/${job}/health?namespace=${namespace}`}, {every: kHealthEvery});
  return state.job.data.health;
}

function draw(live, alloc, health) {
  const own = needsAttention(health) ? (health.Causes || []).filter((one) => one.AllocID === alloc.ID) : [];
  const act = async (path, body) => {
    await change('PUT', path, body);
    await live.reload();
  };
  const restart = (task) => m(Action, {
    label: task ? 'Restart task' : 'Restart',
    question: task ? `${task} is started again on the same node.` :
                     'All running tasks are started again on the same node.',
    shell: command('nomad', 'alloc', 'restart', short(alloc.ID), task),
    run: () => act(address`/v1/client/allocation/${alloc.ID}/restart`, task ? {TaskName: task} : {}),
  });
  const names = Object.keys(alloc.TaskStates || {}).sort();
  const running = names.filter((name) => alloc.TaskStates[name].State === 'running');
  const open = ports(alloc);
  return [
    title(alloc.Name, allocBadge(alloc, health)),
    own.length > 0 &&
        m(toneOf(jobProblems(alloc.JobID, alloc.Namespace)) === 'odd' ? '.warning' : '.problem', causes(own)),
    facts([
      ['Id', m('span.id', alloc.ID)],
      ['Job', jobLink(alloc.JobID, alloc.Namespace)],
      ['Health of the job', health && verdict(health)],
      ['Node', nodeLink(alloc.NodeID, alloc.NodeName)],
      ['Wanted', [alloc.DesiredStatus, alloc.DesiredDescription && `: ${alloc.DesiredDescription}`]],
      ['State', prose(alloc.ClientDescription)],
      ['Deployment', healthy(alloc)],
      ['Addresses', open.length > 0 && open],
      ['Created', when(alloc.CreateTime)],
      ['Replaced by', alloc.NextAllocation && allocLink(alloc.NextAllocation)],
      ['Replaces', alloc.PreviousAllocation && allocLink(alloc.PreviousAllocation)],
    ]),
    alloc.ClientStatus === 'running' && alloc.DesiredStatus === 'run' &&
        m('.buttons',
          [
            restart(''),
            m(Action, {
              label: 'Stop',
              class: 'danger',
              question:
                  'This allocation is stopped, and another is placed instead. Files outside of volumes may be lost.',
              shell: command('nomad', 'alloc', 'stop', short(alloc.ID)),
              run: () => act(address`/v1/allocation/${alloc.ID}/stop`),
            }),
          ]),
    alloc.ClientStatus === 'running' && m(Checks, {alloc}),
    section('Tasks', names.length ? tasks(alloc, restart) : m('p.none', 'Not started yet.')),
    names.length > 0 &&
        [
          section('Output', m(Logs, {alloc: alloc.ID, tasks: names})),
          running.length > 0 && section('Shell', m(Shell, {alloc: alloc.ID, tasks: running})),
          section('Use in the last hour', m(Use, {alloc})),
          section('Files', m(Files, {alloc: alloc.ID})),
        ],
    inShell('nomad', 'alloc', 'status', short(alloc.ID)),
  ];
}

export const Allocation = {
  oninit: ({state, attrs: {id}}) =>
      (state.live = new Live({alloc: address`/v1/allocation/${id}`}, {topics: ['Allocation' + keyOf(id)]})),
  onremove: ({state}) => (state.live.stop(), state.job?.stop()),
  view: ({state}) => once(state.live, ({alloc}) => draw(state.live, alloc, healthOf(state, alloc))),
};
