// SPDX-License-Identifier: MPL-2.0
// Why allocations find no place, and what would help them.
import m from 'mithril';

import {address, change} from './api.js';
import {prose} from './text.js';
import {count, obstacles} from './words.js';

// failed: the scheduler's figures by group. remedies: those of a plan, by group.
export const reasons = (failed, remedies) =>
    Object.entries(failed || {})
        .map(([group, metric]) => m('.reason', [
               m('strong', `${count(1 + metric.CoalescedFailures, 'allocation')} of ${group}. `),
               prose(obstacles(metric).join(' ')),
               remedies?.[group] && m('div', prose(`What would help: ${remedies[group].join('; or ')}.`)),
             ]));

// An evaluation does not say by how much nodes are short; a plan of the job as it is does.
async function advise(state, {JobID: id, Namespace: namespace, ModifyIndex: index}) {
  if (state.index === index) return;
  state.index = index;
  try {
    const job = await change('GET', address`/v1/job/${id}?namespace=${namespace}`);
    const plan = await change('PUT', address`/v1/job/${id}/plan?namespace=${namespace}`, {Job: job});
    if (state.index === index) state.remedies = plan.Remedies;
    m.redraw();
  } catch {
    // A token that may not plan the job gets only the reasons.
  }
}

// evaluation: a blocked one.
export const Unplaced = {
  oninit: ({state, attrs}) => void advise(state, attrs.evaluation),
  onupdate: ({state, attrs}) => void advise(state, attrs.evaluation),
  view: ({state, attrs}) => m('div', reasons(attrs.evaluation.FailedTGAllocs, state.remedies)),
};
