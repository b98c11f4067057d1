// SPDX-License-Identifier: MPL-2.0
// A figure over time as a line, below a dashed one for what is reserved. The caption says the same in words.
import m from 'mithril';

import {clock, dated, span} from './words.js';

// The drawing is stretched to its room; these are its own units.
const kWide = 600, kHigh = 100;
const kShortest = 60e3, kHalfDay = 12 * 3600e3;

// Splits the points where steps are missing, so that no line is drawn through a time without measurements.
// Each point then lasts for its step.
function stretches(points, step, end) {
  if (!step) return [points];
  const all = [];
  points.forEach((point, i) => {
    if (i === 0 || point[0] - points[i - 1][0] > 1.5 * step) all.push([]);
    all.at(-1).push(point);
  });
  return all.map((some) => [...some, [Math.min(some.at(-1)[0] + step, end), some.at(-1)[1]]]);
}

// points: [milliseconds, value], oldest first. say: a value in words. from, to, step: the time that is shown,
// in milliseconds; by default that of the points. limit: what the dashed line stands for; none if empty.
// marks: [milliseconds, words], drawn as upright lines. fault: the figure counts something bad.
export function chart(
    name, points, reserved, say, {from, to, step, limit = 'reserved', marks = [], fault} = {}) {
  const values = points.map(([, value]) => value);
  const peak = Math.max(...values), top = 1.08 * Math.max(peak, reserved) || 1;
  const end = to ?? points.at(-1)[0], length = Math.max(end - (from ?? points[0][0]), kShortest);
  const x = (time) => (kWide * (1 - (end - time) / length)).toFixed(1);
  const y = (value) => (kHigh * (1 - value / top)).toFixed(1);
  const draw = (some) => {
    const line = some.map(([time, value]) => `${x(time)},${y(value)}`).join(' ');
    return [
      m('polygon', {points: `${x(some[0][0])},${kHigh} ${line} ${x(some.at(-1)[0])},${kHigh}`}),
      m('polyline', {points: line}),
    ];
  };
  const marked = marks.filter(([time]) => time >= end - length && time <= end).sort((a, b) => a[0] - b[0]);
  const drawing = {
    viewBox: `0 0 ${kWide} ${kHigh}`,
    preserveAspectRatio: 'none',
    role: 'img',
    'aria-label':
        `${name} over ${span(Math.round(length / 1000))}: from ${say(Math.min(...values))} to ${say(peak)}`,
  };
  const caption = [
    m('span', [name, ' ', m('strong', say(values.at(-1)))]),
    m('span.none', `at most ${say(peak)}${limit ? `; ${say(reserved)} ${limit}` : ''}`),
  ];
  const label = (time) => (length > kHalfDay ? dated : clock)(time * 1e6);
  return m('figure.chart', {class: fault ? 'fault' : ''}, [
    m('figcaption', caption),
    m('svg', drawing,
      [
        stretches(points, step, end).map(draw),
        limit && m('line', {x1: 0, x2: kWide, y1: y(reserved), y2: y(reserved)}),
        marked.map(
            ([time, words]) =>
                m('line.mark', {x1: x(time), x2: x(time), y1: 0, y2: kHigh},
                  m('title', `${words}, ${label(time)}`))),
      ]),
    m('.axis', [m('span', label(end - length)), m('span', label(end))]),
    marked.length > 0 && m('.none.marks', `Deployed: ${marked.map(([, words]) => words).join(', ')}`),
  ]);
}
