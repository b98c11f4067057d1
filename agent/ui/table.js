// SPDX-License-Identifier: MPL-2.0
// A table of which only one page at a time is drawn, so that its length does not matter.
import m from 'mithril';

import {count} from './words.js';

const kRowsDrawn = 50;

// columns: [name, row => content]. text: row => what the search looks at; without it there is no search.
// most: rows on a page.
export const Table = {
  oninit({state}) {
    state.from = 0;
    state.sought = '';
  },
  view({state, attrs: {name, rows, columns, text, key, none, most = kRowsDrawn}}) {
    const sought = state.sought.toLowerCase();
    const found = sought ? rows.filter((row) => text(row).toLowerCase().includes(sought)) : rows;
    if (state.from >= found.length) state.from = 0;
    const shown = found.slice(state.from, state.from + most);
    const step = (by) => () => (state.from += by);
    return m(
        '.table', [
          text && rows.length > 5 && m('input.search', {
            type: 'search',
            placeholder: `Find in ${count(rows.length, 'row')}`,
            'aria-label': `Find in ${name}`,
            oninput: (event) => Object.assign(state, {sought: event.target.value, from: 0}),
          }),
          found.length ?
              m('table', {'aria-label': name},
                [
                  m('thead', m('tr', columns.map(([title]) => m('th', {scope: 'col'}, title)))),
                  m('tbody',
                    shown.map(
                        (row) =>
                            m('tr', {key: key(row)},
                              columns.map(
                                  ([title, content]) => m('td', {'data-name': title}, content(row)))))),
                ]) :
              m('p.none', sought ? 'Nothing matches.' : none || 'None.'),
          found.length > most &&
              m('nav.pages', {'aria-label': `Pages of ${name}`},
                [
                  m('button', {disabled: !state.from, onclick: step(-most)}, 'Previous'),
                  m('span',
                    `${state.from + 1}–${state.from + shown.length} of ${found.length.toLocaleString('en')}`),
                  m('button', {disabled: state.from + most >= found.length, onclick: step(most)}, 'Next'),
                ]),
        ]);
  },
};
