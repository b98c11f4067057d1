// SPDX-License-Identifier: MPL-2.0
// A policy and its rules, to be written or changed.
import m from 'mithril';

import {Action} from '../action.js';
import {address, change, request} from '../api.js';
import {field, inShell, problem, title, TokenForm} from '../parts.js';
import {command} from '../words.js';

const kExample = `namespace "default" {
  policy = "read"
}`;

// Those that attach the policy to its tasks.
const flagsOf = ({JobACL: tasks}) =>
    Object.entries({namespace: tasks?.Namespace, job: tasks?.JobID, group: tasks?.Group, task: tasks?.Task})
        .filter(([, value]) => value)
        .map(([flag, value]) => `-${flag}=${value}`);

async function read(state, name) {
  try {
    const policy = await (await request('GET', address`/v1/acl/policy/${name}`)).json();
    Object.assign(state, {policy, error: null});
  } catch (error) {
    state.error = error;
  }
  state.ready = true;
  m.redraw();
}

// The request would replace the rules of a policy with this name, and so the rights of its tokens.
async function checkIsNew(name) {
  try {
    await request('GET', address`/v1/acl/policy/${name}`);
  } catch (error) {
    if (error.status === 404 && !error.needsToken) return;
    throw error;
  }
  throw new Error(`The policy ${name} exists already. Choose another name, or change it on its page.`);
}

async function save(state, event) {
  event.preventDefault();
  Object.assign(state, {error: null, saved: false});
  const {Name, Description, Rules, JobACL} = state.policy;
  try {
    if (state.isNew) await checkIsNew(Name);
    await change('PUT', address`/v1/acl/policy/${Name}`, {Name, Description, Rules, JobACL});
    state.saved = true;
    if (state.isNew) m.route.set('/access-control');
  } catch (error) {
    state.error = error;
  }
  m.redraw();
}

export const Policy = {
  oninit: ({state, attrs: {id}}) => {
    state.isNew = !id;
    state.policy = {Name: '', Description: '', Rules: kExample};
    if (id) read(state, id);
  },
  view: ({state}) => {
    const {policy, isNew, error} = state;
    if (!isNew && !state.ready) return m('p', {role: 'status'}, 'Loading …');
    if (error?.needsToken) return m(TokenForm, {error});
    return [
      title(isNew ? 'Create a policy' : `Policy ${policy.Name}`),
      policy.JobACL && m('p', 'Tasks have it without a token: ', m('code', flagsOf(policy).join(' '))),
      m('form', {onsubmit: (event) => save(state, event), oninput: () => (state.saved = false)},
        [
          isNew && field(policy, 'Name', 'Name', {required: true}),
          field(policy, 'Description', 'About'),
          field(policy, 'Rules', 'Rules', {rows: 16, spellcheck: false, required: true}, 'textarea'),
          m('.buttons', [m('button.main', 'Save'), state.saved && m('span', {role: 'status'}, 'Saved.')]),
        ]),
      error && problem(error),
      !isNew && m(Action, {
        label: 'Delete',
        class: 'danger',
        question: `Tokens and roles with policy "${policy.Name}" lose its rights at once.`,
        shell: command('nomad', 'acl', 'policy', 'delete', policy.Name),
        run: async () => {
          await change('DELETE', address`/v1/acl/policy/${policy.Name}`);
          m.route.set('/access-control');
        },
      }),
      inShell('nomad', 'acl', 'policy', 'apply', ...flagsOf(policy), policy.Name || 'NAME', 'FILE'),
    ];
  },
};
