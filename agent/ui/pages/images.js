// SPDX-License-Identifier: MPL-2.0
// The images that were pushed to the cluster, and the logins for registries.
import m from 'mithril';

import {Action} from '../action.js';
import {address, change} from '../api.js';
import {Live} from '../live.js';
import {badge, check, field, inShell, jobLink, nodeLink, once, section, title, when} from '../parts.js';
import {Table} from '../table.js';
import {prose} from '../text.js';
import {bytes, command, inNamespace} from '../words.js';

// No event tells of images.
const kEvery = 5000;
const kPaths = {
  images: '/v1/images?namespace=*',
  kept: '/v1/images/kept?namespace=*',
  logins: '/v1/registry/logins?namespace=*',
};

const removeImage = (live, {name, Namespace: namespace}) => m(Action, {
  label: 'Delete',
  class: 'danger',
  question: `The name ${
      name} is lost at once, and its layers when no stored version of a job uses them. Only a new push brings it back.`,
  shell: command('nomad', 'image', 'delete', inNamespace(namespace), name),
  run: () => live.change('DELETE', address`/v1/image?name=${name}&namespace=${namespace}`),
});

const copy = (one) => m(
    'div', [nodeLink(one.NodeID, one.NodeName), one.State !== 'complete' && ` (${one.Error || one.State})`]);

const images = (live, all) => m(Table, {
  name: 'images',
  rows: all.flatMap((one) => (one.Names?.length ? one.Names : ['']).map((name) => ({...one, name}))),
  none: 'No image was pushed.',
  key: (one) => `${one.Namespace} ${one.name} ${one.Digest}`,
  text: (one) => `${one.name || one.PushedAs} ${one.Namespace} ${one.Digest} ${one.Jobs || ''}`,
  columns: [
    ['Image', (one) => m('span', {title: one.Digest}, one.name || `${one.PushedAs} (earlier)`)],
    ['Size', (one) => bytes(one.Bytes)],
    ['Pushed', (one) => when(one.Pushed)],
    ['Used by', (one) => one.Jobs?.map((job) => [jobLink(job, one.Namespace), ' '])],
    ['Copies', (one) => one.Copies?.map(copy)],
    ['Namespace', (one) => one.Namespace],
    ['Change', (one) => one.name && removeImage(live, one)],
  ],
});

const kept = (rows) => m(Table, {
  name: 'kept images',
  rows,
  none: 'None yet. The cluster keeps copies of the registry images that its jobs run.',
  key: (one) => `${one.Namespace} ${one.Name} ${one.Architecture}`,
  text: (one) => `${one.Name} ${one.Namespace} ${one.Jobs || ''}`,
  columns: [
    ['Image', (one) => m('span', {title: one.Name}, one.Name.replace(/(@sha256:.{12}).*/, '$1'))],
    ['State', (one) => [badge(one.State, one.State === 'failed' ? 'odd' : undefined), ' ', prose(one.Error)]],
    ['Size', (one) => one.Bytes > 0 && bytes(one.Bytes)],
    ['Used by', (one) => one.Jobs?.map((job) => [jobLink(job, one.Namespace), ' '])],
    ['Copies', (one) => one.Copies?.map(copy)],
  ],
});

const loginPath = (registry, namespace) =>
    address`/v1/registry/login?registry=${registry}&namespace=${namespace}`;

// As the servers name a registry (core/features/images/model/names.cpp).
const registryName = (text) => text.toLowerCase()
                                   .replace(/^\w+:\/\//, '')
                                   .split('/')[0]
                                   .replace(/^(index|registry-1)\.(?=docker\.io$)/, '');

// The request would replace a stored password, which nobody can read back.
async function checkIsNew(registry, namespace) {
  const stored = await change('GET', address`/v1/registry/logins?namespace=${namespace}`);
  if (stored.some((one) => one.Registry === registryName(registry)))
    throw new Error(`The namespace ${namespace} has a login for ${registryName(registry)} already.`);
}

const addLogin = (live) => m(Action, {
  label: 'Add a login',
  question: 'It is stored encrypted. It is not tried before the next pull.',
  given: {registry: 'docker.io', namespace: 'default'},
  more: (given) =>
      [field(given, 'registry', 'Registry', {required: true}),
       field(given, 'user', 'User', {required: true, autocomplete: 'off'}),
       field(
           given, 'password', 'Password or token',
           {required: true, type: 'password', autocomplete: 'new-password'}),
       field(given, 'namespace', 'Namespace', {required: true}),
       check(given, 'replace', 'Replace a login for this registry'),
],
  shell: ({registry, user, namespace}) =>
      command('nomad', 'registry', 'login', inNamespace(namespace), `-username=${user || 'USER'}`, registry),
  async run({registry, user, password, namespace, replace}) {
    if (!replace) await checkIsNew(registry, namespace);
    await live.change('PUT', loginPath(registry, namespace), {Username: user, Password: password});
  },
});

const removeLogin = (live, {Registry: registry, Namespace: namespace}) => m(Action, {
  label: 'Remove',
  class: 'danger',
  question: `The stored password is lost. Tasks of the namespace ${
      namespace} can then pull no private image from ${registry}.`,
  shell: command('nomad', 'registry', 'logout', inNamespace(namespace), registry),
  run: () => live.change('DELETE', loginPath(registry, namespace)),
});

const logins = (live, rows) => m(Table, {
  name: 'logins',
  rows,
  key: (one) => `${one.Namespace} ${one.Registry}`,
  columns: [
    ['Registry', (one) => one.Registry],
    ['Namespace', (one) => one.Namespace],
    ['Stored', (one) => when(one.Stored)],
    ['Change', (one) => removeLogin(live, one)],
  ],
});

const draw = (live, data) =>
    [title('Images'),
     section(
         'Pushed images', images(live, data.images || []),
         m('p.shell',
           ['A project pushes the images that it builds. For others: ', m('code', 'nomad image push NAME')])),
     !live.errors.kept && section('Copies of registry images', kept(data.kept || [])),
     section(
         'Registry logins',
         live.errors.logins ? m('p.none', `Not shown: ${live.errors.logins.message}.`) :
                              logins(live, data.logins || []),
         m('.buttons', addLogin(live))),
     inShell('nomad', 'image', 'list'),
];

export const Images = {
  oninit: ({state}) => void (state.live = new Live(kPaths, {every: kEvery})),
  onremove: ({state}) => state.live.stop(),
  view: ({state}) => once(state.live, (data) => draw(state.live, data)),
};
