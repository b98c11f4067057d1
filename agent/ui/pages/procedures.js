// SPDX-License-Identifier: MPL-2.0
// Moves, backups, restores and the other work that takes several steps.
import m from 'mithril';

import {Action} from '../action.js';
import {address} from '../api.js';
import {Live} from '../live.js';
import {badge, bar, inShell, link, once, section, title, when} from '../parts.js';
import {Table} from '../table.js';
import {prose} from '../text.js';
import {command, count, inNamespace} from '../words.js';

// No event tells of procedures.
export const kProceduresEvery = 2000;
export const kProcedures = '/v1/procedures?namespace=*';

const kMaintenanceEnds = {
  upgrade: 'The upgrade is undone: the machines return to the program that they had before.',
  reboot: 'No further machine is rebooted. One that is shutting down still reboots.'
};

const cancel = (live, one) => m(Action, {
  label: 'Break off',
  class: 'danger',
  absent: !one.Cancelable,
  question: kMaintenanceEnds[one.Kind] ||
      `The ${one.Title} ends unfinished, and its work so far is lost.` +
          (one.Stage === 'feeding' ? ' The volume may be left with a part of the dump.' : ''),
  shell: command('nomad', 'procedure', 'cancel', inNamespace(one.Namespace), one.ID),
  run: () => live.change('DELETE', address`/v1/procedure/${one.ID}?namespace=${one.Namespace || 'default'}`),
});

// How far an upgrade or a reboot has come.
const Turn = {
  oninit: ({state}) =>
      void (state.live = new Live({now: '/v1/cluster/maintenance'}, {every: kProceduresEvery})),
  onremove: ({state}) => state.live.stop(),
  view({state: {live: {data: {now}}}}) {
    const names = now?.Current?.map((one) => one.Name).join(', ');
    return now ? m('.none', `${count(now.Completed, 'machine')} done${names ? `; now ${names}` : ''}`) : null;
  },
};

const progress = (one) =>
    [one.Active ?
         [bar(`Progress of the ${one.Title}`, one.Step / (one.Steps + 1)), ' ', prose(one.StageText)] :
         badge(one.Stage),
     one.Active && one.Kind in kMaintenanceEnds && m(Turn),
     one.Error && m('div', prose(one.Error)),
];

// Those under way first, then the newest.
export const procedureTable = (live, list, most) => m(Table, {
  name: 'procedures',
  rows: [...list].sort((a, b) => b.Active - a.Active || Date.parse(b.Since) - Date.parse(a.Since)),
  most,
  key: (one) => one.ID,
  columns: [
    ['Procedure', (one) => one.Title],
    ['Progress', progress],
    ['Since', (one) => when(one.Since)],
    ['Change', (one) => cancel(live, one)],
  ],
});

const following = (draw) => ({
  oninit: ({state}) => void (state.live = new Live({all: kProcedures}, {every: kProceduresEvery})),
  onremove: ({state}) => state.live.stop(),
  view: ({state, attrs}) => draw(state.live, attrs),
});

export const proceduresLink = () => link('/procedures', 'Procedures: moves, backups and restores');

// Nothing while none is under way. about: chooses among them.
export const UnderWay = following((live, {about = () => true}) => {
  const active = (live.data.all || []).filter((one) => one.Active && about(one));
  return active.length ? section('Under way', procedureTable(live, active, 5)) : null;
});

export const Procedures = following(
    (live) => once(
        live,
        ({all}) =>
            [title('Procedures'), procedureTable(live, all), inShell('nomad', 'procedure', 'list', '-all')]));
