// SPDX-License-Identifier: MPL-2.0
// Finds anything by a part of its name, or by the beginning of its id.
import m from 'mithril';

import {address, change, token} from '../api.js';
import {allocLink, inShell, jobLink, link, nodeLink, problem, section, title, TokenForm} from '../parts.js';
import {urlLink} from '../traffic.js';
import {short} from '../words.js';

import {policyPath} from './access.js';
import {routesOf} from './domains.js';
import {variablePath} from './variables.js';
import {kHostVolumes, volumeLink} from './volumes.js';
import {cluster} from '../cluster.js';

const ofJob = ({ID: name, Scope: [namespace, job]}) => [name, ' of ', jobLink(job, namespace)];
// How each kind is named and shown. Scope says where a name belongs.
const kKinds = {
  jobs: [
    'Jobs', ({ID, Scope: [namespace, id]}) => [jobLink(id || ID, namespace), id && id !== ID && ` (${ID})`]
  ],
  domains: ['Domains', (one) => [urlLink(one.URL), ' of ', jobLink(one.JobID, one.Namespace)]],
  hostVolumes: ['Volumes', volumeLink],
  allocs: ['Allocations', ({ID: name, Scope: [, id]}) => [allocLink(id), ` ${name}`]],
  nodes: ['Nodes', ({ID: name, Scope: [id]}) => nodeLink(id, name)],
  groups: ['Groups', ofJob],
  tasks: ['Tasks', ofJob],
  services: ['Services', ofJob],
  images: ['Images', ofJob],
  commands: ['Commands', ofJob],
  classes: ['Java classes', ofJob],
  evals: ['Evaluations', ({ID}) => link(`/evaluations/${ID}`, short(ID), {title: ID, class: 'id'})],
  deployments: ['Deployments', (one) => [short(one.ID), ' of ', jobLink(one.JobID, one.Namespace)]],
  variables: ['Variables', (one) => link(variablePath(one.Path, one.Namespace), one.Path)],
  servers: ['Servers', (one) => link('/servers', one.Name)],
  policies: ['Policies', (one) => link(policyPath(one.Name), one.Name)],
};

// Objects that the agent's search leaves out, or finds without their scope. Those that a token may not list
// are not found.
async function inLists(text) {
  const list = (path) => change('GET', path).catch(() => []);
  const having = (name) => (one) => one[name].toLowerCase().includes(text.toLowerCase());
  const [deployments, variables, servers, policies, ingress, volumes] = await Promise.all([
    /^[0-9a-f-]+$/.test(text) ? list(address`/v1/deployments?namespace=*&per_page=20&prefix=${text}`) : [],
    list('/v1/vars?namespace=*'),
    list('/v1/agent/members'),
    token.get() ? list('/v1/acl/policies') : [],
    list('/v1/ingress'),
    list(kHostVolumes),
  ]);
  return {
    deployments,
    domains: routesOf(ingress).filter(having('URL')),
    hostVolumes: volumes.filter((one) => having('Name')(one) || one.ID.startsWith(text)),
    variables: variables.filter(having('Path')),
    servers: servers.Members?.filter(having('Name')),
    policies: policies.filter(having('Name')),
  };
}

// Names are found by any part, ids only by their beginning: two requests.
async function find(state, text) {
  const ask = (path, body) => change('PUT', `${path}?namespace=*`, body);
  const [named, begun, listed] = await Promise.allSettled([
    ask('/v1/search/fuzzy', {Text: text, Context: 'all'}), ask('/v1/search', {Prefix: text, Context: 'all'}),
    inLists(text)
  ]);
  if (named.status === 'rejected' && begun.status === 'rejected') state.error = named.reason;
  const found = {...named.value?.Matches, ...listed.value};
  const add = (kind, matches) => {
    const known = new Set((found[kind] || []).map(({ID, Scope}) => Scope?.at(-1) || ID));
    found[kind] =
        [...(found[kind] || []), ...matches.filter(({ID, Scope}) => !known.has(Scope?.at(-1) || ID))];
  };
  const ids = begun.value?.Matches || {};
  add('allocs', (ids.allocs || []).map((id) => ({ID: '', Scope: ['', id]})));
  add('nodes', (ids.nodes || []).map((id) => ({ID: '', Scope: [id]})));
  add('evals', (ids.evals || []).map((id) => ({ID: id})));
  state.found = found;
  m.redraw();
}

export const Search = {
  oninit: ({state, attrs: {id}}) => void find(state, id),
  view: ({state, attrs: {id: text}}) => {
    if (!state.found) return m('p', {role: 'status'}, 'Searching …');
    const kinds = Object.entries(kKinds).filter(([kind]) => state.found[kind]?.length);
    // The search refuses nobody: it finds nothing for somebody who may read nothing.
    if (!kinds.length && !token.get() && cluster().errors.problems?.needsToken) return m(TokenForm);
    return [
      title(`Search for “${text}”`),
      state.error && problem(state.error),
      !kinds.length && !state.error && m('p.none', 'Nothing has that in its name, or begins its id with it.'),
      kinds.map(
          ([kind, [name, show]]) => section(
              name, m('ul.found', state.found[kind].map((match) => m('li', show({Scope: [], ...match})))))),
      inShell('nomad', 'status', text),
    ];
  },
};

// In the header of all pages; "/" leads there.
export const SearchField = {
  oncreate: ({dom}) => document.addEventListener(
      'keydown',
      (event) => {
        const typing = event.target.closest('input, textarea, select, [contenteditable], .terminal');
        if (event.key !== '/' || typing || event.ctrlKey || event.metaKey || event.altKey) return;
        event.preventDefault();
        dom.querySelector('input').focus();
      }),
  view({state}) {
    const go = (event) => {
      event.preventDefault();
      m.route.set(`/search/${encodeURIComponent(state.text.trim())}`);
    };
    return m('form', {role: 'search', onsubmit: go}, m('input.search', {
               type: 'search',
               required: true,
               minlength: 2,
               placeholder: 'Search  /',
               'aria-label': 'Find anything by name or id',
               oninput: ({target}) => (state.text = target.value),
             }));
  },
};
