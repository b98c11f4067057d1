// SPDX-License-Identifier: MPL-2.0
// The last lines of stderr of the instance that a problem is about. They are read from its node, with the
// right read-logs; without that right nothing is shown.
import m from 'mithril';

import {address, request} from './api.js';
import {hostIn} from './cluster.js';
import {pause} from './live.js';
import {outputBox} from './logs.js';
import {allocLink} from './parts.js';
import {coloured, colourless} from './text.js';

const kEvery = 10000, kPatience = 15000;
const kBytes = 4000, kLines = 4;

// The instance that the problem names, or else the newest that serves its URL.
async function servingInstance(problem, read) {
  const [job, allocs] = await Promise.all([read(''), read('/allocations')]);
  const host = hostIn(problem.ObjectID);
  const serves = (holder) => holder.Services?.some(
      (one) =>
          one.Ingress?.some((block) => block.Host === host) || one.Tags?.some((tag) => tag.includes(host)));
  const newest = allocs.sort((a, b) => b.CreateIndex - a.CreateIndex);
  const named = newest.find((one) => problem.Detail?.includes(one.ID.slice(0, 8)));
  const group =
      job.TaskGroups.find((one) => (named ? one.Name === named.TaskGroup : [one, ...one.Tasks].some(serves)));
  const alloc = named || newest.find((one) => one.TaskGroup === group?.Name);
  if (!group || !alloc) return undefined;
  const task = group.Tasks.find(serves) || group.Tasks.find((one) => !one.Lifecycle) || group.Tasks[0];
  return {AllocID: alloc.ID, Task: task.Name};
}

// A failed update names no instance, since its own are stopped by then.
async function rejectedInstance(read) {
  const newest = (await read('/allocations')).sort((a, b) => b.CreateIndex - a.CreateIndex);
  const alloc = newest.find(
      (one) => one.JobVersion === newest[0].JobVersion && one.DeploymentStatus?.Healthy === false);
  const crashes = ([, task]) => task.Restarts + Number(task.Failed);
  const [worst] = Object.entries(alloc?.TaskStates || {}).sort((a, b) => crashes(b) - crashes(a));
  return worst && {AllocID: alloc.ID, Task: worst[0]};
}

async function instanceOf(problem, signal) {
  const read = async (part) => {
    const path =
        address`/v1/job/${problem.Name}` + part + address`?namespace=${problem.Namespace}&stale=true`;
    return (await request('GET', path, {signal})).json();
  };
  if (problem.Kind === 'route') return servingInstance(problem, read);
  const named =
      (await read('/health')).Causes?.find((one) => one.AllocID && one.Task && one.Kind !== 'node_lost');
  return named || (problem.Cause === 'update_failed' && rejectedInstance(read));
}

// A line that repeats itself is shown once.
function folded(lines) {
  const runs = [];
  for (const line of lines) runs.at(-1)?.line === line ? ++runs.at(-1).times : runs.push({line, times: 1});
  return runs.map(({line, times}) => (times > 1 ? `${line} (repeated)` : line));
}

async function lastLines(problem, signal) {
  const instance = await instanceOf(problem, signal);
  if (!instance) return undefined;
  const path = address`/v1/client/fs/logs/${instance.AllocID}?task=${instance.Task}`;
  const answer = await request('GET', `${path}&type=stderr&plain=true&origin=end&offset=${kBytes}`, {signal});
  const end = await answer.arrayBuffer(), all = new TextDecoder().decode(end).split('\n');
  // The end of a longer log begins within a line.
  if (end.byteLength >= kBytes && all.length > 2) all.shift();
  const lines = all.filter((line) => colourless(line).trim());
  return lines.length ? {...instance, lines: folded(lines).slice(-kLines)} : undefined;
}

// Lines that were read stay, since a task that keeps crashing has no faulty instance between two crashes.
async function follow(state, signal) {
  while (!signal.aborted) {
    try {
      const found = !document.hidden && await lastLines(state.problem, AbortSignal.timeout(kPatience));
      if (found) Object.assign(state, {found});
      m.redraw();
    } catch (error) {
      if (error.status === 403) return;
    }
    await pause(kEvery, signal);
  }
}

export const Stderr = {
  oninit({state, attrs: {problem}}) {
    Object.assign(state, {problem, stopping: new AbortController()});
    follow(state, state.stopping.signal);
  },
  onremove: ({state}) => state.stopping.abort(),
  view({state, state: {found}, attrs: {problem}}) {
    state.problem = problem;
    if (!found) return null;
    return m('figure.stderr', [
      m('figcaption', [`Last lines of stderr of ${found.Task} in `, allocLink(found.AllocID)]),
      outputBox(`Stderr of ${found.Task}`, coloured(found.lines.join('\n'))),
    ]);
  },
};
