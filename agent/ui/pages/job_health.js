// SPDX-License-Identifier: MPL-2.0
// The top of a job's page: what is wrong with it, and when it runs next. view: that of its page.
import m from 'mithril';

import {change} from '../api.js';
import {causes, needsAttention, verdict} from '../health.js';
import {facts, section, when} from '../parts.js';
import {prose} from '../text.js';
import {Unplaced} from '../unplaced.js';

import {ownProblems} from './troubles.js';

// The list of problems follows the verdict by a moment, and a run of a periodic job is not in it.
export function why(view, {health, evals = []}) {
  const problems = view.problems(), own = problems.find((one) => one.Kind === 'job');
  const reasons = needsAttention(health) && health.Causes?.length > 0 && causes(health.Causes);
  const unplaced = (evaluation) => m('.card', {key: evaluation.ID}, m(Unplaced, {evaluation}));
  const more = (one) => one === own && one.Cause !== 'unplaced' && reasons;
  return [
    ownProblems(problems, {blocked: evals, more}),
    !problems.length && needsAttention(health) &&
        section('What is wrong', m('.card', [m('p', verdict(health)), reasons || prose(health.Reason)])),
    !problems.length && !needsAttention(health) && health?.Reason &&
        m('p', {role: 'status'}, prose(health.Reason)),
    evals.length > 0 && own?.Cause !== 'unplaced' && section('Not placed', evals.map(unplaced)),
  ];
}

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
