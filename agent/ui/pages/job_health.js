// SPDX-License-Identifier: MPL-2.0
// The top of a job's page: what is wrong with it, and what it writes. view: that of its page.
import m from 'mithril';

import {change} from '../api.js';
import {causes, needsAttention, verdict} from '../health.js';
import {JobLogs} from '../job_logs.js';
import {facts, inShell, section, when} from '../parts.js';

import {OwnProblems} from './troubles.js';

export function why(view, health) {
  const about = (one) => one.Kind === 'job' && one.Name === view.id && one.Namespace === view.namespace;
  if (!needsAttention(health))
    return [health?.Reason && m('p', {role: 'status'}, health.Reason), m(OwnProblems, {about})];
  return section(
      'What is wrong',
      m('.problem',
        [m('p', verdict(health)), health.Causes?.length > 0 ? causes(health.Causes) : health.Reason]),
      inShell(view.shell('why', view.id)));
}

// It takes a connection to each node, so a job that is well shows it on request.
export function output(view, health) {
  if (needsAttention(health) && health.Health !== 'blocked') view.showsOutput = true;
  return view.showsOutput ? section('Output', m(JobLogs, {id: view.id, namespace: view.namespace})) : null;
}
export const showOutput = (view) => !view.showsOutput &&
    m('button', {type: 'button', onclick: () => (view.showsOutput = true)}, 'Show output');

// Only a plan says when the next run is; a token that may not plan the job does without.
async function findNext(state, {view, job, runs}) {
  const known = `${job.JobModifyIndex} ${runs}`;
  if (state.known === known) return;
  state.known = known;
  const next =
      await change('PUT', view.own('/plan'), {Job: job}).then((plan) => plan.NextPeriodicLaunch, () => null);
  if (state.known === known) Object.assign(state, {next});
  m.redraw();
}

// runs: changes with each launch.
export const Schedule = {
  oninit: ({state, attrs}) => void findNext(state, attrs),
  onupdate: ({state, attrs}) => void findNext(state, attrs),
  view: ({state, attrs: {job: {Periodic: plan, Stop: stopped}}}) =>
      section('Schedule', facts([
                ['Runs at', m('code', [plan.Spec, ...(plan.Specs || [])].filter(Boolean).join(', '))],
                ['Time zone', plan.TimeZone || 'UTC'],
                ['Overlap', plan.ProhibitOverlap ? 'waits for the run before' : 'allowed'],
                ['Next run', stopped || !plan.Enabled ? 'none' : state.next && when(state.next)],
              ])),
};
