// SPDX-License-Identifier: MPL-2.0
// The values that the cluster stores for a Compose project and for its previews, as `nomad compose env`
// changes them (core/features/compose/stored_env.h).
import m from 'mithril';

import {Action} from '../action.js';
import {address, change} from '../api.js';
import {field, problem, section} from '../parts.js';
import {composeCommand} from '../project.js';
import {secretFields} from '../secret.js';
import {Table} from '../table.js';

const kKinds = [
  {
    title: 'Stored values',
    variable: 'env',
    noun: 'value',
    effect: 'A change takes effect at the next deployment.',
    about: 'They act like lines of the project\'s .env.',
  },
  {
    title: 'Values for previews',
    variable: 'preview-env',
    noun: 'preview value',
    flag: '-previews',
    effect: 'A change takes effect at the next deployment of each preview.',
    about: 'Previews of branches get these, and never the values above.',
  },
];
const kTries = 5;

const addressOf = ({job, kind}) =>
    address`/v1/var/compose/${job.ID}/${kind.variable}?namespace=${job.Namespace}`;

// A Map, because a value may have the name __proto__.
async function fetchValues(attrs) {
  try {
    const {Items, ModifyIndex} = await change('GET', addressOf(attrs));
    return {items: new Map(Object.entries(Items)), index: ModifyIndex};
  } catch (error) {
    if (error.status !== 404 || error.needsToken) throw error;
    return {items: new Map(), index: 0};
  }
}

async function load(state, attrs) {
  try {
    Object.assign(state, {items: (await fetchValues(attrs)).items, error: null});
  } catch (error) {
    Object.assign(state, {error});
  }
  m.redraw();
}

// Applies `edit` to the newest values, so that others' changes since the page was loaded stay.
async function save(state, attrs, edit) {
  for (let tries = 1;; ++tries) {
    const {items, index} = await fetchValues(attrs);
    edit(items);
    const path = `${addressOf(attrs)}&cas=${index}`;
    try {
      if (items.size)
        await change('PUT', path, {Items: Object.fromEntries(items)});
      else if (index)
        await change('DELETE', path);
      state.items = items;
      return;
    } catch (error) {
      if (error.status !== 409) throw error;
      if (tries === kTries) throw new Error('The values are locked, or others keep changing them.');
    }
  }
}

function checkNewName(name, items) {
  if (name.startsWith('COMPOSE_')) throw new Error('COMPOSE_* variables cannot be stored.');
  if (!/^[\w.[\]\u0080-\uffff-]+$/.test(name))
    throw new Error('A name has only letters, digits and _ . - [ ]');
  if (items.has(name)) throw new Error(`${name} has a value already. Change it in its row.`);
}

const shellOf = ({job, kind}, verb, name) =>
    composeCommand(job.Namespace, '-p', job.ID, 'env', verb, kind.flag, name);

const valueFields = (given) => secretFields(given, 'Value');

const addButton = (state, attrs) => m(Action, {
  label: `Add a ${attrs.kind.noun}`,
  question: attrs.kind.effect,
  more: (given) => [field(given, 'name', 'Name', {required: true, spellcheck: false}), valueFields(given)],
  shell: ({name}) => shellOf(attrs, 'set', name || 'NAME'),
  run: ({name, value = ''}) => save(
      state, attrs,
      (items) => {
        checkNewName(name.trim(), items);
        items.set(name.trim(), value);
      }),
});

const changeButton = (state, attrs, name) => m(Action, {
  label: 'Change',
  question: `${name} gets a new value. ${attrs.kind.effect}`,
  more: valueFields,
  shell: () => shellOf(attrs, 'set', name),
  run: ({value = ''}) => save(state, attrs, (items) => items.set(name, value)),
});

const removeButton = (state, attrs, name) => m(Action, {
  label: 'Remove',
  class: 'danger',
  question: `The ${attrs.kind.noun} ${name} is deleted. ${attrs.kind.effect}`,
  shell: shellOf(attrs, 'unset', name),
  run: () => save(state, attrs, (items) => items.delete(name)),
});

// A value is shown only on demand: others may look at the screen.
function table(state, attrs) {
  const {shown, items} = state;
  const toggle = (name) =>
      m('button', {type: 'button', onclick: () => shown.delete(name) || shown.add(name)},
        shown.has(name) ? 'Hide' : 'Show');
  return m(Table, {
    name: attrs.kind.title.toLowerCase(),
    rows: [...items.keys()].sort(),
    key: (name) => `value ${name}`,
    text: (name) => name,
    columns: [
      ['Variable', (name) => m('code', name)],
      ['Value', (name) => (shown.has(name) ? m('code', items.get(name)) : m('span.none', 'hidden'))],
      [
        'Change',
        (name) => [toggle(name), ' ', changeButton(state, attrs, name), ' ', removeButton(state, attrs, name)]
      ],
    ],
  });
}

const Values = {
  oninit({state, attrs}) {
    state.shown = new Set();
    load(state, attrs);
  },
  view({state, attrs}) {
    const {title, about, effect} = attrs.kind;
    if (state.error?.needsToken) return section(title, m('p.none', 'This token may not read them.'));
    return section(
        title, m('p', `${about} ${effect}`), state.error && problem(state.error),
        state.items && table(state, attrs), state.items && m('.buttons', addButton(state, attrs)));
  },
};

export const storedValues = (job) => kKinds.map((kind) => m(Values, {job, kind}));
