// SPDX-License-Identifier: MPL-2.0
// The resource usage of an allocation's tasks in the last hour: the figures that its node kept, and between
// them those that were read while the page was open.
import m from 'mithril';

import {address} from './api.js';
import {chart} from './chart.js';
import {Live} from './live.js';
import {inShell} from './parts.js';
import {mhz, short, size} from './words.js';

// No event tells of use.
const kEvery = 3000;
const kHour = 3600e9;

// Adds what the tasks use now to what was seen of them: a Map from tasks to points.
function note(seen, {Tasks: running}) {
  for (const [task, {Timestamp, ResourceUsage: use}] of Object.entries(running || {})) {
    const recent = (seen.get(task) || []).filter((point) => point.Timestamp > Timestamp - kHour);
    seen.set(task, [...recent, {Timestamp, TotalTicks: use.CpuStats.TotalTicks, RSS: use.MemoryStats.RSS}]);
  }
}

function charts(task, points, reserved) {
  if (!points.length) return null;
  points.sort((a, b) => a.Timestamp - b.Timestamp);
  const cpu =
      points.filter((one) => one.TotalTicks !== null).map((one) => [one.Timestamp / 1e6, one.TotalTicks]);
  const memory = points.map((one) => [one.Timestamp / 1e6, one.RSS / 2 ** 20]);
  return m('.charts', [
    cpu.length > 0 && chart(`CPU of ${task}`, cpu, reserved?.Cpu.CpuShares || 0, mhz),
    chart(`Memory of ${task}`, memory, reserved?.Memory.MemoryMB || 0, size),
  ]);
}

export const Use = {
  oninit({state, attrs: {alloc}}) {
    state.seen = new Map();
    state.live =
        new Live({use: address`/v1/client/allocation/${alloc.ID}/stats?history=true`}, {every: kEvery});
  },
  onremove: ({state}) => state.live.stop(),
  view({state, attrs: {alloc}}) {
    const {data: {use}, errors, ready} = state.live;
    if (use && use !== state.noted) note(state.seen, state.noted = use);
    const kept = new Map(Object.entries(use?.History || {}));
    const drawn = Object.keys(alloc.TaskStates)
                      .sort()
                      .map(
                          (task) => charts(
                              task, [...kept.get(task) || [], ...state.seen.get(task) || []],
                              alloc.AllocatedResources?.Tasks[task]));
    return [
      drawn,
      errors.use ? m('p.none', `Not known: ${errors.use.message}.`) :
                   ready && !drawn.some(Boolean) && m('p.none', 'Nothing was measured in the last hour.'),
      inShell('nomad', 'alloc', 'status', '-stats', short(alloc.ID)),
    ];
  },
};
