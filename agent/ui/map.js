// SPDX-License-Identifier: MPL-2.0
// The nodes. A few are tiles with what is in use of them. Many are squares in the order of what is reserved,
// drawn as one shape for each colour, so that thousands cost little and read as a distribution.
import m from 'mithril';

import {address, request} from './api.js';
import {nodeProblems, staleness} from './cluster.js';
import {pause} from './live.js';
import {link, nodePath, rated, share} from './parts.js';
import {count, percent} from './words.js';

const kTilesMost = 24, kDatacentersMost = 8;
const kSide = {
  least: 6,
  most: 24
};                    // of a square, in pixels of a page at its usual size
const kHeight = 260;  // that the squares fill if their side allows

// Only a node knows how much of it is in use.
const kUse = {
  every: 5000,
  patience: 3000
};

const part = (name) => (node) => node.Allocated[name] / (node.Capacity[name] || 1);
const [cpu, memory, disk] = ['CPU', 'MemoryMB', 'DiskMB'].map(part);
const kMeasures = {
  'CPU or memory': (node) => Math.max(cpu(node), memory(node)),
  'CPU': cpu,
  'memory': memory,
  'disk': disk,
};

export const stateOf = (node) => node.Status !== 'ready' ? node.Status :
    node.Drain                                           ? 'draining' :
    node.SchedulingEligibility === 'ineligible'          ? 'ineligible' :
                                                           'ready';

// [class, name, whether a node with this use has it]; the first that fits counts.
const kShades = [
  ['away', 'down or disconnected', (node) => ['down', 'disconnected'].includes(node.Status)],
  ['closed', 'taking no new work', (node) => stateOf(node) !== 'ready'],
  ['full', 'at 90 % or more', (node, use) => use >= 0.9],
  ['high', 'at 60–90 %', (node, use) => use >= 0.6],
  ['half', 'at 30–60 %', (node, use) => use >= 0.3],
  ['low', 'below 30 %', () => true],
];

// [[datacenter, cells]]: in each, trouble first and then the fullest.
function arranged(nodes, measure) {
  const cells = nodes.map((node) => {
    const use = measure(node);
    return {node, use, shade: kShades.findIndex(([, , fits]) => fits(node, use))};
  });
  cells.sort((a, b) => a.shade - b.shade || b.use - a.use);
  const names = [...new Set(nodes.map((node) => node.Datacenter))].sort();
  if (names.length > kDatacentersMost) return [[count(names.length, 'datacenter'), cells]];
  return names.map((name) => [name, cells.filter(({node}) => node.Datacenter === name)]);
}

const inWords = (node) => `${node.Name}: ${stateOf(node)}; CPU ${percent(cpu(node))}, memory ${
    percent(memory(node))}, disk ${percent(disk(node))} reserved`;

// By the statistics of a node.
const usedParts = (node, host) =>
    (host?.Memory ? {
      cpu: host.CPUTicksConsumed / (node.Capacity.CPU || 1),
      memory: host.Memory.Used / host.Memory.Total,
      disk: host.AllocDirStats.Used / (host.AllocDirStats.Used + host.AllocDirStats.Available),
    } :
                    {});

// One node at a time, since a browser has few connections. `hosts` gets null for one that does not answer.
async function watchUse(state, signal) {
  while (!signal.aborted) {
    const asked = document.hidden || state.nodes.length > kTilesMost ? [] : state.nodes;
    for (const {ID: id} of asked.filter((node) => node.Status === 'ready')) {
      if (signal.aborted) return;
      await request(
          'GET', address`/v1/client/stats?node_id=${id}`, {signal: AbortSignal.timeout(kUse.patience)})
          .then((answer) => answer.json())
          .then(
              (stats) => state.hosts.set(id, stats),
              (error) => state.hosts.set(id, error.status === 403 ? {} : null));
      m.redraw();
    }
    await pause(kUse.every, signal);
  }
}

// Tiles keep their places while their use changes.
const troubleFirst = ({node: a}, {node: b}) =>
    (stateOf(a) === 'ready') - (stateOf(b) === 'ready') || a.Name.localeCompare(b.Name);

const tile = (hosts) => ({node}) => {
  const host = hosts.get(node.ID), ready = node.Status === 'ready', used = usedParts(node, ready && host);
  const state = ready && host === null && staleness() !== 'unreachable' ? 'no answer' : stateOf(node);
  return m('li.card', {key: node.ID, class: ready && host !== null ? '' : 'silent'}, [
    m('.name', [link(nodePath(node.ID), node.Name), rated(state, nodeProblems(node.Name))]),
    share('CPU', used.cpu, cpu(node)),
    share('Memory', used.memory, memory(node)),
    share('Disk', used.disk),
  ]);
};

// The pointer or the arrow keys choose a node; a click or Enter opens its page.
function squares(state, name, cells, columns) {
  const corner = (i) => [i % columns, Math.floor(i / columns)];
  const shape = (shade) =>
      cells.map((cell, i) => cell.shade === shade ? `M${corner(i)}h.85v.85h-.85z` : '').join('');
  const chosen = cells.findIndex(({node}) => node.ID === state.chosen?.ID);
  const choose = (i) => (state.chosen = cells[i]?.node);
  const point = (event) => {
    const {left, top, width} = event.currentTarget.getBoundingClientRect();
    const step = (pixels) => Math.floor(pixels * columns / width);
    const i = step(event.clientY - top) * columns + step(event.clientX - left);
    event.redraw = i !== chosen;
    choose(i);
  };
  const open = () => state.chosen && m.route.set(nodePath(state.chosen.ID));
  const key = (event) => {
    if (event.key === 'Enter') return open();
    const by = {ArrowLeft: -1, ArrowRight: 1, ArrowUp: -columns, ArrowDown: columns}[event.key];
    if (!by) return;
    event.preventDefault();
    choose(Math.min(Math.max(chosen + by, 0), cells.length - 1));
  };
  const [x, y] = corner(chosen);
  const attrs = {
    viewBox: `0 0 ${columns} ${Math.ceil(cells.length / columns)}`,
    tabindex: 0,
    role: 'application',
    'aria-label': `Nodes of ${name}: arrow keys choose one, Enter opens it`,
    onfocus: () => chosen < 0 && choose(0),
    onmousemove: point,
    onclick: (event) => (point(event), open()),
    onkeydown: key,
  };
  return m('svg.squares', attrs, [
    kShades.map(([kind], shade) => m('path', {class: kind, d: shape(shade)})),
    chosen >= 0 && m('rect', {x, y, width: .85, height: .85}),
  ]);
}

function legend(groups) {
  const cells = groups.flatMap(([, some]) => some);
  return m('ul.legend', kShades.map(([kind, name], shade) => {
    const n = cells.filter((cell) => cell.shade === shade).length;
    return n > 0 && m('li', [m('i', {class: kind}), m('strong', n.toLocaleString('en')), ` ${name}`]);
  }));
}

function many(state, groups, total) {
  const side = Math.min(Math.max(Math.sqrt(state.width * kHeight / total), kSide.least), kSide.most);
  const measure =
      m('select', {value: state.measure, onchange: ({target}) => (state.measure = target.value)},
        Object.keys(kMeasures).map((name) => m('option', name)));
  return m('.card', [
    m('.buttons', [m('label', ['Reserved ', measure]), legend(groups)]),
    groups.map(
        ([name, cells]) =>
            [m('h3', [name, ' ', m('span.none', count(cells.length, 'node'))]),
             squares(state, name, cells, Math.floor(state.width / side)),
  ]),
    m('p.chosen', {role: 'status'},
      state.chosen ? inWords(state.chosen) : 'Each square is a node: point at one.'),
  ]);
}

export const NodeMap = {
  oninit({state, attrs: {nodes}}) {
    Object.assign(
        state,
        {measure: 'CPU or memory', width: 1000, nodes, hosts: new Map(), stopping: new AbortController()});
    watchUse(state, state.stopping.signal);
  },
  oncreate({state, dom}) {
    state.room = new ResizeObserver(() => {
      const zoom = parseFloat(getComputedStyle(document.documentElement).fontSize) / 16;
      state.width = Math.max(dom.clientWidth / zoom, 10 * kSide.most);
      m.redraw();
    });
    state.room.observe(dom);
  },
  onremove: ({state}) => (state.room.disconnect(), state.stopping.abort()),
  view({state, attrs: {nodes}}) {
    state.nodes = nodes;
    const groups = arranged(nodes, kMeasures[state.measure]);
    if (nodes.length > kTilesMost) return m('.map', many(state, groups, nodes.length));
    return m(
        '.map',
        groups.map(
            ([name, cells]) =>
                [groups.length > 1 && m('h3', name),
                 m('ul.tiles', cells.sort(troubleFirst).map(tile(state.hosts)))]));
  },
};
