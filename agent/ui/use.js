// SPDX-License-Identifier: MPL-2.0
// Charts of resource usage. Use: an allocation's tasks in the last hour, with the figures that its node kept
// and those that were read while the page was open. JobUsage and NodeUsage: up to two weeks, from the nodes.
import m from 'mithril';

import {address} from './api.js';
import {chart} from './chart.js';
import {Live} from './live.js';
import {inShell} from './parts.js';
import {count, mhz, percent, short, size} from './words.js';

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

const kRanges = {
  '1h': 'hour',
  '6h': '6 hours',
  '24h': '24 hours',
  '7d': '7 days',
  '14d': '14 days'
};
// A server asks the nodes for each reading.
const kPastEvery = 60e3;

// The time of the first measurement, in milliseconds; infinite without one.
const firstIn = (report) => Math.min(...[report.Tasks, report.Nodes, report.Routes]
                                         .flatMap((all) => all || [])
                                         .filter((one) => one.Points?.length)
                                         .map((one) => Date.parse(one.Points[0].Time)));

// The charts of a report all begin with its first measurement.
const timesOf = (report) =>
    ({from: firstIn(report), to: Date.parse(report.To), step: report.Step / 1e6, marks: report.marks});

// `figure`: the value of a point's Use. A figure without a limit is that of a fault.
function pastChart(report, name, points, figure, reserved, say, limit) {
  return chart(
      name, points.map((one) => [Date.parse(one.Time), figure(one.Use)]), reserved, say,
      {...timesOf(report), limit, fault: limit === ''});
}

// A shorter range has finer steps. So it is the first choice if it has all that was measured.
function fittingRange(report) {
  const hours = (Date.parse(report.To) - firstIn(report)) / 3600e3;
  return hours <= 1 ? '1h' : hours <= 6 ? '6h' : '24h';
}

// A component with a choice of the range. `path` and `draw` get its attributes and the range.
const past = (path, draw) => ({
  oninit: ({state}) => (state.since = '24h'),
  onremove: ({state}) => state.live.stop(),
  view({state, attrs}) {
    if (!state.chosen && state.live?.data.usage)
      Object.assign(state, {since: fittingRange(state.live.data.usage), chosen: true});
    const wanted = path(attrs, state.since);
    if (wanted !== state.live?.paths.usage) {
      state.live?.stop();
      state.live = new Live({usage: wanted}, {every: kPastEvery});
    }
    const {data: {usage}, errors} = state.live;
    const choice = {
      'aria-label': 'Time shown',
      onchange: ({target}) => Object.assign(state, {since: target.value, chosen: true})
    };
    const option = ([value, name]) => m('option', {value, selected: value === state.since}, `Last ${name}`);
    return [
      m('p', m('select', choice, Object.entries(kRanges).map(option))),
      errors.usage ? m('p.none', `Not known: ${errors.usage.message}.`) :
                     usage && draw(usage, attrs, state.since),
    ];
  },
});

function taskCharts(report, {TaskGroup, Task, Points, Use: all, Current: {Reserved}, Advice}) {
  const name = `${TaskGroup}.${Task}`, points = Points || [];
  const draw = (what, ...more) => pastChart(report, `${what} of ${name}`, points, ...more);
  const settings = Advice && [
    Advice.CPU > 0 && `cpu = ${Advice.CPU}`,
    Advice.MemoryMB > 0 && `memory = ${Advice.MemoryMB}`,
  ].filter(Boolean).join(', ');
  return [
    points.length > 0 &&
        m('.charts',
          [
            draw('CPU', (use) => use.CPU, Reserved.CPU, mhz),
            draw('Peak memory', (use) => use.MemoryPeakMB, Reserved.MemoryMB, size),
            all.ThrottledSeconds > 0 &&
                draw('Throttling', (use) => use.ThrottledSeconds / (use.Seconds || 1), 1, percent, ''),
            all.OOMKills > 0 && draw('OOM kills', (use) => use.OOMKills, 0, String, ''),
          ]),
    Advice && m('p', [`Suggested for ${name}: `, m('code', settings), ` (${Advice.Reasons.join('; ')}).`]),
  ];
}

// A step without requests has no point.
function routeCharts(report, {Route: {URL: url}, Points: points, Traffic: all}) {
  const times = timesOf(report),
        known = new Map((points || []).map((one) => [Date.parse(one.Time), one.Traffic]));
  if (!known.size) return null;
  const steps = Array.from(
      {length: Math.ceil((times.to - times.from) / times.step) || 1}, (_, i) => times.from + i * times.step);
  const perMinute = (n) => `${n.toLocaleString('en', {maximumSignificantDigits: 3})} a minute`;
  const draw = (figure) => chart(
      `${figure} of ${url}`,
      steps.map((time) => [time, (known.get(time)?.[figure] || 0) * 60e3 / times.step]), 0, perMinute,
      {...times, limit: '', fault: figure === 'Errors'});
  return m('.charts', [draw('Requests'), all.Errors > 0 && draw('Errors')]);
}

function gaps({NoAnswer, NotAsked}) {
  const named = (NoAnswer || []).filter((node) => node.Name);
  const others = (NoAnswer || []).length - named.slice(0, 5).length;
  return [
    named.slice(0, 5).map((node) => m('p.none', `No usage from node ${node.Name}: ${node.Reason}.`)),
    others > 0 && m('p.none', `No usage from ${count(others, named.length ? 'other node' : 'node')}.`),
    NotAsked > 0 &&
        m('p.none', `Not asked: ${count(NotAsked, 'node')} without a known allocation of the job.`),
  ];
}

function jobCharts(usage, {id, namespace = 'default', versions = []}, since) {
  const report = {...usage, marks: versions.map((job) => [job.SubmitTime / 1e6, `version ${job.Version}`])};
  return [
    (report.Routes || []).map((route) => routeCharts(report, route)),
    m('p.none', report.Tasks?.length ? 'For one instance.' : 'Nothing was measured in this time.'),
    (report.Tasks || []).map((task) => taskCharts(report, task)),
    gaps(report),
    inShell(
        'nomad', 'job', 'usage', ...namespace === 'default' ? [] : ['-namespace', namespace], '-since', since,
        id),
  ];
}

export const JobUsage = past(
    ({id, namespace}, since) =>
        address`/v1/job/${id}/usage?namespace=${namespace || 'default'}&since=${since}`,
    jobCharts);

function nodeCharts(report) {
  const [node] = report.Nodes || [];
  if (!node?.Points?.length) return m('p.none', 'Nothing was measured in this time.');
  const draw = (name, figure, capacity, say) =>
      pastChart(report, name, node.Points, figure, capacity, say, 'for tasks');
  return m('.charts', [
    draw('CPU of the machine', (use) => use.CPU, node.Capacity.CPU, mhz),
    draw('Peak memory of the machine', (use) => use.MemoryPeakMB, node.Capacity.MemoryMB, size),
  ]);
}

export const NodeUsage = past(
    ({id}, since) => address`/v1/client/usage?node_id=${id}&since=${since}`,
    (report, _, since) => [nodeCharts(report), inShell('nomad', 'top', '-since', since)]);
