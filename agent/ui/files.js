// SPDX-License-Identifier: MPL-2.0
// The directories of an allocation. Of a file, the beginning is shown as text.
import m from 'mithril';

import {address, request} from './api.js';
import {inShell, problem, when} from './parts.js';
import {Table} from './table.js';

import {short} from './words.js';
import {coloured} from './text.js';

const kShown = 100000;

export const Files = {
  oninit: ({state, attrs}) => Files.open(state, attrs.alloc, '/', true),

  async open(state, alloc, path, isFolder) {
    const call = isFolder ? 'ls' : 'readat';
    const range = isFolder ? '' : `&offset=0&limit=${kShown}`;
    try {
      const answer = await request('GET', `${address`/v1/client/fs/${call}/${alloc}?path=${path}`}${range}`);
      Object.assign(
          state, {path, error: null},
          isFolder ? {files: await answer.json(), text: null} : {text: await answer.text()});
    } catch (error) {
      state.error = error;
    }
    m.redraw();
  },

  view({state, attrs: {alloc}}) {
    const open = (path, isFolder) => () => Files.open(state, alloc, path, isFolder);
    const steps = (state.path || '/').split('/').filter(Boolean);
    const upTo = (i) => '/' + steps.slice(0, i).join('/');
    const inFolder = (name) => `${upTo(steps.length).replace(/\/$/, '')}/${name}`;
    return [
      m('nav.buttons', {'aria-label': 'Folders above'},
        ['allocation', ...steps].map(
            (name, i) =>
                m('button', {type: 'button', disabled: i === steps.length, onclick: open(upTo(i), true)},
                  name))),
      state.error && problem(state.error),
      typeof state.text === 'string' ?
          [
            m('pre.log', {tabindex: 0, 'aria-label': state.path}, coloured(state.text)),
            state.text.length >= kShown && m('p.none', 'Only the beginning is shown.')
          ] :
          state.files && m(Table, {
            name: 'files',
            rows: state.files,
            key: (file) => file.Name,
            none: 'An empty folder.',
            text: (file) => file.Name,
            columns: [
              [
                'Name',
                (file) =>
                    m('button.fold', {type: 'button', onclick: open(inFolder(file.Name), file.IsDir)},
                      file.Name + (file.IsDir ? '/' : ''))
              ],
              ['Bytes', (file) => (file.IsDir ? '' : file.Size.toLocaleString('en'))],
              ['Mode', (file) => m('code', file.FileMode)],
              ['Changed', (file) => when(file.ModTime)],
            ],
          }),
      inShell('nomad', 'alloc', 'fs', short(alloc), state.path),
    ];
  },
};
