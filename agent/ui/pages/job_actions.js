// SPDX-License-Identifier: MPL-2.0
// The actions on a whole job. view: that of its page.
import m from 'mithril';

import {Action} from '../action.js';
import {address, change, request} from '../api.js';
import {field, jobPath, link} from '../parts.js';
import {isProject, isScheduled} from '../project.js';
import {count, short, toBase64} from '../words.js';

const kSchedulesStay = ' Its scheduled services go on; "nomad compose down" ends those too.';

const stop = (view, job) => m(Action, {
  label: 'Stop',
  class: 'danger',
  question: `All allocations of ${
      job.ID} are stopped, and their files outside of volumes are lost. The job can be started again.${
      job.TaskGroups.some(isScheduled) ? kSchedulesStay : ''}`,
  shell: view.shell('job stop', view.id),
  run: () => view.change('DELETE', view.own()),
});

const start = (view, job) => m(Action, {
  label: 'Start again',
  question: `${job.ID} is registered again as it was.`,
  shell: view.shell('job start', view.id),
  run: () => view.change('PUT', view.own(), {Job: {...job, Stop: false}}),
});

const force = (view) => m(Action, {
  label: 'Run now',
  question: 'An instance is started beside those that still run.',
  shell: view.shell('job periodic force', view.id),
  run: () => view.change('PUT', view.own('/periodic/force')),
});

function dispatch(view, {ID: id, Namespace: namespace, ParameterizedJob: wants}) {
  const required = wants.MetaRequired || [], names = [...required, ...(wants.MetaOptional || [])];
  const meta = (given) => names.map((name) => [name, given[`meta ${name}`]]).filter(([, value]) => value);
  const input = (given) =>
      field(given, 'input', 'Input', {rows: 5, required: wants.Payload === 'required'}, 'textarea');
  return m(Action, {
    label: 'Dispatch',
    class: 'main',
    question: `An instance of ${id} is started.`,
    more: (given) =>
        [names.map((name) => field(given, `meta ${name}`, name, {name, required: required.includes(name)})),
         wants.Payload !== 'forbidden' && input(given),
  ],
    shell: (given) => view.shell(
        'job dispatch', ...meta(given).map(([name, value]) => `-meta=${name}=${value}`), id,
        given.input && 'FILE'),
    run: async (given) => {
      const dispatchRequest = {
        Meta: Object.fromEntries(meta(given)),
        Payload: given.input ? toBase64(given.input) : null
      };
      const {DispatchedJobID: instance} = await change('PUT', view.own('/dispatch'), dispatchRequest);
      m.route.set(jobPath(instance, namespace));
    },
  });
}

// Returns when the tasks that ran have been started again.
async function restartTasks(id, signal) {
  let index = 0;
  const next = async () => {
    const answer = await request('GET', address`/v1/allocation/${id}?index=${index}`, {signal});
    index = answer.headers.get('X-Nomad-Index');
    return answer.json();
  };
  const ran = Object.entries((await next()).TaskStates).filter(([, task]) => task.State === 'running');
  if (!ran.length) return;
  await request('PUT', address`/v1/client/allocation/${id}/restart`, {body: {}, signal});
  for (;;) {
    const {ClientStatus: status, TaskStates: now} = await next();
    if (!['pending', 'running', 'complete'].includes(status))
      throw new Error(`Allocation ${short(id)} is ${status}; the others are not restarted.`);
    const again = ([name, task]) =>
        now[name].State === 'dead' || (now[name].State === 'running' && now[name].Restarts > task.Restarts);
    if (ran.every(again)) return;
  }
}

const restart = (view, running) => m(Action, {
  label: 'Restart',
  absent: !running.length,
  question: `The tasks of ${
      count(
          running.length,
          'allocation')} are started again, one allocation after another, while this stays open.`,
  more: ({done}) => done >= 0 && m('p', {role: 'status'}, `${done} of ${running.length} restarted.`),
  shell: () => view.shell('job restart', view.id),
  run: async (given, signal) => {
    for (given.done ||= 0; given.done < running.length; ++given.done) {
      m.redraw();
      await restartTasks(running[given.done].ID, signal);
    }
  },
});

export function jobActions(view, job, allocs, more) {
  const running = allocs.filter((alloc) => alloc.ClientStatus === 'running' && alloc.DesiredStatus === 'run');
  const starts = !job.Stop && !job.ParentID;
  return m('.buttons', [
    starts && job.ParameterizedJob && dispatch(view, job),
    starts && job.Periodic && !job.ParameterizedJob && force(view),
    !job.ParentID && !isProject(job) &&
        link(`${jobPath(job.ID, job.Namespace)}/definition`, 'Edit', {class: 'button plain'}),
    more,
    restart(view, running),
    job.Stop ? start(view, job) : stop(view, job),
  ]);
}
