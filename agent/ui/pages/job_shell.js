// SPDX-License-Identifier: MPL-2.0
// A shell in one of a job's instances.
import m from 'mithril';

import {choice} from '../parts.js';
import {Shell} from '../shell.js';
import {short} from '../words.js';

export const JobShell = {
  view({state, attrs: {job, allocs}}) {
    const running = allocs.filter((one) => one.ClientStatus === 'running' && one.DesiredStatus === 'run')
                        .sort((a, b) => a.Name.localeCompare(b.Name));
    // An instance that has ended stays chosen, with what its terminal shows.
    if (!state.id) state.id = running[0]?.ID;
    const chosen = allocs.find((one) => one.ID === state.id) || running[0];
    if (!chosen) return m('p.card.none', 'No instance runs, so there is none to open a shell in.');
    const words = (one) => `${one.Name.slice(job.ID.length + 1)} on ${one.NodeName}, ${short(one.ID)}${
        running.includes(one) ? '' : ' (ended)'}`;
    const tasks = job.TaskGroups.find((group) => group.Name === chosen.TaskGroup)?.Tasks || [];
    const mainFirst = [...tasks].sort((a, b) => Boolean(a.Lifecycle) - Boolean(b.Lifecycle));
    return m('div', [
      m('.buttons',
        choice(
            state, 'id', 'Instance', [...new Set([...running, chosen])].map((one) => [one.ID, words(one)]))),
      m('div', [m(Shell, {key: chosen.ID, alloc: chosen.ID, tasks: mainFirst.map((task) => task.Name)})]),
    ]);
  },
};
