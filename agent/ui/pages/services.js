// SPDX-License-Identifier: MPL-2.0
// The built-in catalogue: its services, and the instances of the one that was opened.
import m from 'mithril';

import {instanceHealth} from '../addresses.js';
import {address} from '../api.js';
import {jobProblems} from '../cluster.js';
import {Live} from '../live.js';
import {allocLink, badge, inShell, jobLink, nodeLink, once, outside, title, toneOf} from '../parts.js';
import {Table} from '../table.js';
import {inNamespace} from '../words.js';

// No event of a service tells of its checks.
const kEvery = 5000;

const liveInstances = ({name, namespace}) =>
    new Live({list: address`/v1/service/${name}?namespace=${namespace}`}, {every: kEvery});

const Health = {
  oninit: ({state, attrs}) => void (state.live = liveInstances(attrs)),
  onremove: ({state}) => state.live.stop(),
  view({state: {live: {data: {list}}}}) {
    if (!list) return null;
    const passing = list.filter((one) => !one.Failing).length;
    return [
      badge(
          !passing                  ? 'failing' :
              passing < list.length ? 'degraded' :
                                      'passing',
          passing < list.length ? toneOf(list.flatMap((one) => jobProblems(one.JobID, one.Namespace))) :
                                  undefined),
      ` ${passing} of ${list.length}`
    ];
  },
};

const Instances = {
  oninit: ({state, attrs}) => void (state.live = liveInstances(attrs)),
  onremove: ({state}) => state.live.stop(),
  view: ({state, attrs: {name, namespace}}) => once(
      state.live,
      ({list}) =>
          [m(Table, {
             name: `instances of ${name}`,
             rows: list,
             key: (one) => one.ID,
             columns: [
               ['Address', (one) => outside(one.Address, one.Port)],
               ['Health', instanceHealth],
               ['Job', (one) => jobLink(one.JobID, one.Namespace)],
               ['Allocation', (one) => allocLink(one.AllocID)],
               ['Node', (one) => nodeLink(one.NodeID)],
               ['Tags', (one) => (one.Tags || []).join(', ')],
             ],
           }),
           inShell('nomad', 'service', 'info', inNamespace(namespace), name),
]),
};

export const Services = {
  oninit: ({state}) => {
    state.live = new Live({spaces: '/v1/services?namespace=*'}, {topics: ['Service']});
  },
  onremove: ({state}) => state.live.stop(),
  view: ({state}) => once(
      state.live,
      ({spaces}) => {
        const services =
            spaces.flatMap((space) => space.Services.map((one) => ({...one, space: space.Namespace})));
        const id = (one) => `${one.ServiceName}@${one.space}`;
        const turn = (one) => () => (state.open = state.open === id(one) ? null : id(one));
        return [
          title('Services'),
          m('p.none',
            [
              'Services that jobs register with ', m('code', 'provider = "nomad"'), '. Others are in Consul.'
            ]),
          m(Table, {
            name: 'services',
            rows: services,
            key: id,
            none: 'No service is registered.',
            text: (one) => `${id(one)} ${(one.Tags || []).join(' ')}`,
            columns: [
              [
                'Service',
                (one) =>
                    [m('button.fold',
                       {type: 'button', 'aria-expanded': String(state.open === id(one)), onclick: turn(one)},
                       one.ServiceName),
                     state.open === id(one) && m(Instances, {name: one.ServiceName, namespace: one.space}),
        ]
              ],
              ['Health', (one) => m(Health, {name: one.ServiceName, namespace: one.space})],
              ['Tags', (one) => (one.Tags || []).join(', ')],
              ['Namespace', (one) => one.space],
            ],
          }),
          inShell('nomad', 'service', 'list'),
        ];
      }),
};
