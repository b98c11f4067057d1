// SPDX-License-Identifier: MPL-2.0
// The snapshots of a volume and its copies on other nodes. Backups and the trash have tables of their own.
import m from 'mithril';

import {facts, nodeLink, onDate, section, when} from '../parts.js';
import {Table} from '../table.js';
import {prose} from '../text.js';
import {duration, short} from '../words.js';

const kKinds = ['standby', 'stray', 'snapshot'];

// shell: makes a command for the volume.
function wayBack(copy, shell) {
  const command = copy.Kind === 'snapshot' ? shell('restore', `-copy=${short(copy.ID)}`) : copy.Command;
  return copy.Doubt ? m('span.none', prose(copy.Doubt)) : command && m('code.command', command);
}

export function copies(volume, all = [], shell) {
  const rows = all.filter((one) => kKinds.includes(one.Kind)), policy = volume.Snapshots;
  if (!rows.length && !policy)
    return section(
        'Snapshots and copies', m('p.card', [
          'This volume keeps no snapshots, with which a mistake can be undone. In a Compose file, give it ',
          m('code', 'x-snapshots: 48h'), '; in a job or volume file, a ', m('code', 'snapshots'), ' block.'
        ]));
  const oldest = rows.findLast((one) => one.Kind === 'snapshot');
  return section(
      'Snapshots and copies', policy && facts([
                                ['Every', duration(policy.Every)], ['Kept for', duration(policy.Keep)],
                                ['Oldest', oldest && when(oldest.Time)]
                              ]),
      m(Table, {
        name: 'copies',
        rows,
        most: 10,
        none: 'No snapshot is known yet.',
        key: (one) => `${one.Kind} ${one.NodeID} ${one.ID}`,
        text: (one) => `${one.Kind} ${one.Place} ${one.Note}`,
        columns: [
          ['Copy', (one) => [one.Kind, one.Note && m('.none', prose(one.Note))]],
          [
            'Of',
            (one) =>
                (Date.parse(one.Time) > 0                 ? onDate(one.Time) :
                     one.Kind === 'standby' && !one.Doubt ? 'now' :
                                                            'not known')
          ],
          ['Node', (one) => nodeLink(one.NodeID, one.Place)],
          ['To go back', (one) => wayBack(one, shell)],
        ],
      }),
      policy && m('p.shell', ['To go back ten minutes: ', m('code', shell('restore', '-at=10m'))]));
}
