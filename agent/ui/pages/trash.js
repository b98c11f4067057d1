// SPDX-License-Identifier: MPL-2.0
// The data that nodes keep of volumes that were deleted, moved or restored.
import m from 'mithril';

import {Action} from '../action.js';
import {address} from '../api.js';
import {nodeLink, when} from '../parts.js';
import {Table} from '../table.js';
import {ago, bytes, command, dated, inNamespace, short} from '../words.js';
import {prose} from '../text.js';

export const kTrash = '/v1/volumes/trash?namespace=*';

// `present`: whether a volume has the entry's name.
function actions(
    live, {ID: id, Volume: {Name: name, Namespace: namespace}, NodeName: node, ...entry}, present) {
  const shell = (verb, ...flags) =>
      command('nomad', 'volume', verb, inNamespace(namespace), ...flags, short(id));
  const data = `The data that ${name} had on ${node} at ${dated(entry.Time)}`;
  return m('.buttons', [
    m(Action, {
      label: 'Bring back',
      class: present ? 'danger' : '',
      absent: entry.Erasing,
      question: `${data} becomes the volume again.` +
          (present ?
               ' Its jobs restart, and lose what was written since. Its present data goes to the trash.' :
               ''),
      shell: shell('undelete', present && '-replace'),
      run: () => live.change(
          'PUT', address`/v1/volumes/trash/${id}/undelete?namespace=${namespace}&replace=${present}`),
    }),
    m(Action, {
      label: 'Erase',
      class: 'danger',
      absent: entry.Erasing,
      question: `${data} is lost for good${entry.Bytes ? `: ${bytes(entry.Bytes)}` : ''}.`,
      shell: shell('trash', '-empty'),
      run: () => live.change('DELETE', address`/v1/volumes/trash/${id}?namespace=${namespace}`),
    }),
  ]);
}

const kept = (one) => prose(one.Error) ||
    (one.Erasing                      ? 'being erased' :
         ago(one.Expires) === 'never' ? 'until erased' :
                                        ['expires ', when(one.Expires)]);

export const trashTable = (live, rows, volumes = []) => m(Table, {
  name: 'trash',
  rows,
  most: 10,
  none: 'The trash is empty.',
  key: (one) => one.ID,
  text: (one) => `${one.Volume.Name} ${one.Volume.Namespace} ${one.NodeName} ${one.Reason}`,
  columns: [
    [
      'Volume',
      ({Volume: {Name: name, Namespace: namespace}}) =>
          (namespace === 'default' ? name : `${name} in ${namespace}`)
    ],
    ['Why', (one) => [`${one.Reason} `, when(one.Time)]],
    ['Node', (one) => nodeLink(one.Volume.NodeID, one.NodeName)],
    ['Size', (one) => one.Reason !== 'forgotten' && bytes(one.Bytes)],
    ['Kept', kept],
    [
      'Change',
      (one) => actions(
          live, one,
          volumes.some(({Name, Namespace}) => Name === one.Volume.Name && Namespace === one.Volume.Namespace))
    ],
  ],
});
