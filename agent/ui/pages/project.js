// SPDX-License-Identifier: MPL-2.0
// The parts of a job's page that are about a Compose project. view: that of its page.
import m from 'mithril';

import {Action} from '../action.js';
import {ports} from '../addresses.js';
import {allocBadge, allocState} from '../health.js';
import {allocLink, badge, check, field, section} from '../parts.js';
import {composeCommand, endOf, isRenewing, isScheduled, usesStoredValues} from '../project.js';
import {secretFields} from '../secret.js';
import {Table} from '../table.js';
import {toBase64} from '../words.js';

const kUndone =
    'The next "nomad compose up" brings back what the project\'s files say, so change it there too.';
const kContainersShown = 4;

const servicesOf = (job) => job.TaskGroups.flatMap((group) => group.Tasks.map((task) => ({group, task})));

// The job has the digest; its meta has the name that the file gave.
function imageOf(task) {
  try {
    return String(JSON.parse(task.Meta.compose_image).Name);
  } catch {
    return String(task.Config?.image ?? '');
  }
}

const scale = (view, job, group) => m(Action, {
  label: 'Scale',
  question: `How many containers should ${group.Name} have? One that is removed loses its files outside of volumes. ${kUndone}`,
  given: {count: String(group.Count)},
  more: (given) => field(given, 'count', 'Containers', {type: 'number', min: 0, required: true}),
  shell: ({count: n}) => composeCommand(job.Namespace, 'scale', `${group.Name}=${n}`),
  run: ({count: n}) => view.revise(job, [group.Name], (next) => {
    next.Count = Number(n);
    if (next.Count > 0) delete next.Meta?.compose_stopped;
  }),
});

export function services(view, {job, health, allocs = []}) {
  const live = (group) => allocs.filter(
      (one) => one.TaskGroup === group.Name && one.DesiredStatus === 'run' &&
          ['pending', 'running', 'unknown'].includes(one.ClientStatus));
  const running = (group) => live(group).filter((one) => one.ClientStatus === 'running');
  const state = ({group}) => {
    const states = new Map(live(group).map((one) => [allocState(one, health), one]));
    if (states.size) return [...states.values()].map((one) => [allocBadge(one, health), ' ']);
    if (isScheduled(group)) return ['scheduled: ', m('code', group.Meta.compose_schedule)];
    return badge(job.Stop || !group.Count ? 'stopped' : endOf(job, group, allocs) || 'waiting');
  };
  const isGlobal = (group) => group.EveryNode || group.Meta?.compose_stopped === 'global';
  const scales = (group) => !job.Stop && !isGlobal(group) && !isRenewing(group) && !isScheduled(group);
  return section(
      'Services', m(Table, {
        name: 'services',
        rows: servicesOf(job),
        key: ({task}) => task.Name,
        text: ({task}) => `${task.Name} ${imageOf(task)}`,
        columns: [
          ['Service', ({task}) => task.Name],
          ['State', state],
          ['Running', ({group}) => `${running(group).length}${isGlobal(group) ? '' : ` of ${group.Count}`}`],
          ['Image', ({task}) => imageOf(task)],
          ['Ports', ({group}) => running(group).slice(0, kContainersShown).map(ports)],
          [
            'Containers',
            ({group}) => live(group).slice(0, kContainersShown).map((one) => [allocLink(one.ID), ' '])
          ],
          ['Change', ({group}) => scales(group) && scale(view, job, group)],
        ],
      }));
}

// A node replaces ${...} in a task's `env`.
const kDollar = '${char.dollar}{';

// attachment: the name under which the value is stored encrypted. Other values are in the job's text.
function variablesOf({group, task}) {
  const stored =
      (task.Attachments || []).filter((one) => one.Env).map((one) => ({name: one.Env, attachment: one.Name}));
  const written =
      Object.entries(task.Env || {}).map(([name, value]) => ({name, value: value.replaceAll(kDollar, '${')}));
  return [...stored, ...written]
      .sort((a, b) => a.name.localeCompare(b.name))
      .map((one) => ({...one, group, task}));
}

// Changes a copy of the group, and returns the contents of its attachments.
function setValue(group, chosen, value) {
  const own = chosen.filter((one) => one.group.Name === group.Name);
  for (const {task, name} of own.filter((one) => !one.attachment))
    group.Tasks.find((one) => one.Name === task.Name).Env[name] = value.replaceAll('${', () => kDollar);
  return Object.fromEntries(
      own.filter((one) => one.attachment).map((one) => [one.attachment, [{Data: toBase64(value)}]]));
}

function changeValue(view, {job, allocs = []}, variable, all) {
  const {name, task, group, attachment} = variable;
  // A secret must not get into the job's text through another service.
  const others =
      all.filter((one) => one.name === name && one !== variable && !one.attachment === !attachment);
  const again = (one) => (endOf(job, one, allocs) ? ', which has ended and runs again' : '');
  return m(Action, {
    label: 'Change',
    question: `A new version of the project replaces the containers of ${task.Name}${
        again(group)}. Their files outside of volumes are lost. ${kUndone}`,
    given: {value: attachment ? '' : variable.value},
    more: (given) =>
        [attachment ? secretFields(given, `New value of ${name}`) :
                      field(given, 'value', `New value of ${name}`, {rows: 2}, 'textarea'),
         others.map(
             (one) => check(given, `also ${one.task.Name}`, `Also for ${one.task.Name}${again(one.group)}`)),
  ],
    shell: () => composeCommand(job.Namespace, 'up'),
    run(given) {
      const chosen = [variable, ...others.filter((one) => given[`also ${one.task.Name}`])];
      return view.revise(
          job, chosen.map((one) => one.group.Name), (next) => setValue(next, chosen, given.value));
    },
  });
}

// No route returns an encrypted value. The others are shown on demand: passwords are written into files too.
export function environment(view, data) {
  const all = servicesOf(data.job).flatMap(variablesOf);
  const value = (one) =>
      (one.attachment       ? m('span.none', 'encrypted') :
           view.showsValues ? m('code', one.value) :
                              m('span.none', 'hidden'));
  const changeable = all.filter((one) => !isScheduled(one.group));
  const button = (one) => {
    // A secret that is replaced only in the job would come back at the next deployment.
    if (one.attachment && usesStoredValues(data.job))
      return m('span.none', 'change its stored value, and deploy');
    if (isScheduled(one.group)) return m('span.none', 'only with compose up');
    return !data.job.Stop && changeValue(view, data, one, changeable);
  };
  const toggle = {type: 'button', onclick: () => (view.showsValues = !view.showsValues)};
  return section(
      'Environment', m(Table, {
        name: 'environment',
        rows: all,
        none: 'No service has a variable.',
        key: (one) => `${one.task.Name} ${one.name} ${one.attachment}`,
        text: (one) => `${one.task.Name} ${one.name}`,
        columns: [
          ['Service', (one) => one.task.Name],
          ['Variable', (one) => m('code', one.name)],
          ['From', (one) => (one.attachment ? '.env, a stored value or the shell' : 'the Compose file')],
          ['Value', value],
          ['Change', button],
        ],
      }),
      all.some((one) => !one.attachment) &&
          m('.buttons',
            m('button', toggle, `${view.showsValues ? 'Hide' : 'Show'} the values of the Compose file`)));
}
