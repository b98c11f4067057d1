// SPDX-License-Identifier: MPL-2.0
// One variable, to be read and changed. What was read is kept until it is saved: another's change in the
// meantime is not overwritten, but refused.
import m from 'mithril';

import {Action} from '../action.js';
import {change, Refusal, request} from '../api.js';
import {badge, field, inShell, inSpace, problem, section, title, TokenForm, when} from '../parts.js';
import {secretInput} from '../secret.js';
import {command, inNamespace} from '../words.js';

import {variablePath} from './variables.js';

const addressOf = ({path, namespace}, cas) =>
    `/v1/var/${path.split('/').map(encodeURIComponent).join('/')}?namespace=${
        encodeURIComponent(namespace)}` +
    (cas === undefined ? '' : `&cas=${cas}`);

const itemsOf = (variable) => Object.entries(variable?.Items || {}).map(([name, value]) => ({name, value}));

async function read(state) {
  try {
    state.variable = await (await request('GET', addressOf(state.place))).json();
    Object.assign(state, {items: itemsOf(state.variable), error: null});
  } catch (error) {
    state.error = error;
  }
  state.ready = true;
  m.redraw();
}

async function save(state, event) {
  event.preventDefault();
  Object.assign(state, {busy: true, error: null});
  const Items =
      Object.fromEntries(state.items.filter((item) => item.name).map(({name, value}) => [name, value]));
  const {path, namespace} = state.place;
  try {
    const twice = state.items.find(({name}, i) => state.items.findIndex((one) => one.name === name) < i);
    if (twice) throw new Error(`Two items have the name ${twice.name}.`);
    state.variable = await change(
        'PUT', addressOf(state.place, state.variable?.ModifyIndex || 0),
        {Path: path, Namespace: namespace, Items});
    state.items = itemsOf(state.variable);
    state.saved = true;
    if (state.isNew) m.route.set(variablePath(path, namespace));
  } catch (error) {
    const conflict = state.isNew ?
        new Error(`The variable ${path} exists already. Choose another path, or change it on its page.`) :
        new Refusal(
            409, 'It was changed by somebody else in the meantime. Read it again, then make your change.');
    state.error = error.status === 409 ? conflict : error;
  }
  state.busy = false;
  m.redraw();
}

// A value is shown only on demand: others may look at the screen.
const row = (state, item, i) => m('.item', {key: i}, [
  m('input', {
    'aria-label': 'Name',
    placeholder: 'name',
    required: true,
    value: item.name,
    oninput: ({target}) => (item.name = target.value),
  }),
  secretInput(item, {'aria-label': `Value of ${item.name || 'the new item'}`, placeholder: 'value'}),
  m('button', {type: 'button', onclick: () => (item.shown = !item.shown)}, item.shown ? 'Hide' : 'Show'),
  m('button', {type: 'button', onclick: () => state.items.splice(i, 1)}, 'Remove'),
]);

const editor =
    (state) =>
        m(
            'form', {onsubmit: (event) => save(state, event), oninput: () => (state.saved = false)}, [
              state.isNew &&
                  [
                    field(state.place, 'path', 'Path', {required: true, placeholder: 'nomad/jobs/web'}),
                    field(state.place, 'namespace', 'Namespace', {required: true}),
                  ],
              section('Items', state.items.map((item, i) => row(state, item, i))),
              m('.buttons',
                [
                  m('button',
                    {type: 'button', onclick: () => state.items.push({name: '', value: '', shown: true})},
                    'Add an item'),
                  m('button.main', {disabled: state.busy}, 'Save'),
                  state.saved && m('span', {role: 'status'}, 'Saved.'),
                ]),
              state.error && problem(state.error),
              state.error?.status === 409 &&
                  m('button', {type: 'button', onclick: () => read(state)}, 'Read it again'),
            ]);

export const NewVariable = {
  oninit: ({state}) => Object.assign(
      state,
      {isNew: true, place: {path: '', namespace: 'default'}, items: [{name: '', value: '', shown: true}]}),
  view: ({state}) =>
      [title('Create a variable'), editor(state),
       inShell(
           'nomad', 'var', 'put', inNamespace(state.place.namespace), state.place.path || 'PATH',
           'NAME=VALUE')],
};

export const Variable = {
  oninit: ({state, attrs: {id}}) => {
    const [path, namespace] = inSpace(id);
    state.place = {path, namespace};
    read(state);
  },
  view: ({state}) => {
    const {place, variable, error} = state;
    if (!state.ready) return m('p', {role: 'status'}, 'Loading …');
    if (error?.needsToken) return m(TokenForm, {error});
    if (!variable) return [title('Not available'), problem(error)];
    const shell = (verb) => command('nomad', 'var', verb, inNamespace(place.namespace), place.path);
    return [
      title(place.path, variable.Lock && badge('locked')),
      m('p', ['Changed ', when(variable.ModifyTime), `, in namespace ${place.namespace}.`]),
      editor(state),
      m('.buttons', m(Action, {
          label: 'Delete',
          class: 'danger',
          question: `${place.path} and all its items are deleted. Tasks that read it keep what they have.`,
          shell: shell('purge'),
          run: async () => {
            await change('DELETE', addressOf(place, variable.ModifyIndex));
            m.route.set('/variables');
          },
        })),
      inShell(shell('get')),
    ];
  },
};
