// SPDX-License-Identifier: MPL-2.0
// A figure over time as a line, below a dashed one for what is reserved. The caption says the same in words.
import m from 'mithril';

import {span} from './words.js';

// The drawing is stretched to its room; these are its own units.
const kWide = 600, kHigh = 100;
const kShortest = 60e3;

// points: [milliseconds, value], oldest first. say: a value in words.
export function chart(name, points, reserved, say) {
  const values = points.map(([, value]) => value);
  const peak = Math.max(...values), top = 1.08 * Math.max(peak, reserved) || 1;
  const end = points.at(-1)[0], length = Math.max(end - points[0][0], kShortest);
  const x = (time) => (kWide * (1 - (end - time) / length)).toFixed(1);
  const y = (value) => (kHigh * (1 - value / top)).toFixed(1);
  const line = points.map(([time, value]) => `${x(time)},${y(value)}`).join(' ');
  const seconds = span(Math.round(length / 1000));
  const drawing = {
    viewBox: `0 0 ${kWide} ${kHigh}`,
    preserveAspectRatio: 'none',
    role: 'img',
    'aria-label': `${name} over ${seconds}: from ${say(Math.min(...values))} to ${say(peak)}`,
  };
  const caption = [
    m('span', [name, ' ', m('strong', say(values.at(-1)))]),
    m('span.none', `at most ${say(peak)}; ${say(reserved)} reserved`),
  ];
  return m('figure.chart', [
    m('figcaption', caption),
    m('svg', drawing,
      [
        m('polygon', {points: `${x(points[0][0])},${kHigh} ${line} ${kWide},${kHigh}`}),
        m('line', {x1: 0, x2: kWide, y1: y(reserved), y2: y(reserved)}),
        m('polyline', {points: line}),
      ]),
    m('.axis', [m('span', `${seconds} before`), m('span', new Date(end).toLocaleTimeString())]),
  ]);
}
