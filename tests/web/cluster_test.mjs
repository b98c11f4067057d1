// SPDX-License-Identifier: MPL-2.0
// Nodes, servers, services, evaluations, variables, search and access.
import assert from 'node:assert/strict';

import {Agent} from './agent.mjs';
import {group, job, kBold} from './jobs.mjs';
import {agree, fill, tick} from './owner/site.mjs';

export default {
  // On an agent of its own, because a drain stops what other tests look at.
  async 'a node takes no new work, is drained, and comes back'({tab, program}) {
    const agent = await Agent.start(program);
    try {
      await agent.run(job('stays', `type = "batch"\n${group('g')}`));  // until the drain's deadline
      const {NodeID: id, NodeName: name} = await agent.running('stays');
      await tab.open(`${agent.url}/ui/clients`);
      await tab.press(name);
      await tab.confirm('Take no new work');
      await tab.until(`document.querySelector("h1").innerText.includes("ineligible")`);
      await tab.confirm('Take new work again');
      await tab.until(`!document.querySelector("h1").innerText.includes("ineligible")`);
      await tab.until('document.querySelector("[aria-label^=In] [aria-label=Memory]").value > 0');
      await tab.confirm('Drain');
      await tab.shows('0 gone, 1 allocation still here');
      await tab.confirm('End the drain');
      await tab.until(`!document.body.innerText.includes("still here")`);
      assert.equal((await agent.ask('GET', `/v1/node/${id}`)).SchedulingEligibility, 'eligible');
    } finally {
      await agent.stop();
    }
  },

  async 'servers, services, and that access control is disabled'({tab, url}) {
    await tab.open(`${url}/ui/servers`);
    await tab.shows('leader\thealthy');
    await tab.press('Applications');
    await tab.press('Services');
    await tab.shows(kBold);
    await tab.press('front');
    await tab.shows('nomad service info front');
    await tab.until(`!!document.querySelector("td td a[target=_blank]")`);
    await tab.press('Cluster');
    await tab.press('Access');
    await tab.shows('Access control is disabled');
  },

  async 'an evaluation says why it was made, and what it could not place'({tab, url, agent}) {
    await agent.ask('PUT', '/v1/job/huge/evaluate');  // so that one is among the newest
    await tab.open(`${url}/ui/evaluations`);
    await tab.click(`[...document.querySelectorAll("tbody tr")]
      .find(row => /huge.*too little memory left/s.test(row.innerText)).querySelector("a")`);
    await tab.shows('It placed none.');
    await tab.shows('nomad eval status');
  },

  async 'a variable is created, changed, and not overwritten'({tab, url, agent}) {
    const stored = async () => (await agent.ask('GET', '/v1/var/app/db')).Items;
    await tab.open(`${url}/ui/variables`);
    await tab.press('Create a variable');
    await tab.type('input[placeholder="nomad/jobs/web"]', 'app/db');
    await tab.type('input[placeholder=name]', 'password');
    await tab.type('textarea[placeholder=value]', kBold);
    await tab.press('Save');
    await tab.until(`document.querySelector("h1").innerText.trim() === "app/db"`);
    assert.equal(await tab.value('location.pathname'), '/ui/variables/var/app/db@default');
    assert.deepEqual(await stored(), {password: kBold});
    await tab.until(`document.querySelector("[placeholder=value]")?.type === "password"`);
    await tab.type('input[placeholder=value]', 'second');
    await tab.press('Save');
    await tab.shows('Saved.');
    assert.deepEqual(await stored(), {password: 'second'});
    await agent.ask('PUT', '/v1/var/app/db', {Path: 'app/db', Items: {password: 'third'}});
    await tab.type('input[placeholder=value]', 'fourth');
    await tab.press('Save');
    await tab.shows('changed by somebody else');
    assert.deepEqual(await stored(), {password: 'third'});
    await tab.press('Read it again');
    await tab.until(`document.querySelector("[placeholder=value]").value === "third"`);
    await tab.confirm('Delete');
    await tab.shows('No variable yet.');
  },

  async 'a hidden value keeps its line breaks, and nothing new replaces what exists'({tab, url, agent}) {
    const stored = async () => (await agent.ask('GET', '/v1/var/app/tls')).Items;
    const Items = {unix: 'one\ntwo\n', windows: 'one\r\ntwo\r\n'};
    await agent.ask('PUT', '/v1/var/app/tls', {Items});
    await tab.open(`${url}/ui/variables/new`);
    await tab.type('input[placeholder="nomad/jobs/web"]', 'app/tls');
    await tab.type('input[placeholder=name]', 'unix');
    await tab.press('Save');
    await tab.shows('The variable app/tls exists already.');

    await tab.open(`${url}/ui/variables/var/app/tls@default`);
    for (const name of Object.keys(Items)) {
      const field = `document.querySelector('[aria-label="Value of ${name}"]')`;
      await tab.until(`getComputedStyle(${field}).webkitTextSecurity === "disc"`);
      await tab.act(field, 'one => { one.focus(); one.setSelectionRange(0, 0); }');
      await tab.keys('0');
    }
    await tab.press('Save');
    await tab.shows('Saved.');
    await tab.press('Add an item');
    await tab.type('.item:last-of-type [placeholder=name]:invalid', 'unix');
    await tab.press('Save');
    await tab.shows('Two items have the name unix.');
    assert.deepEqual(await stored(), {unix: `0${Items.unix}`, windows: `0${Items.windows}`});
    await agent.ask('DELETE', '/v1/var/app/tls');

    const login = '/v1/registry/login?registry=docker.io';
    await agent.ask('PUT', login, {Username: 'anna', Password: 'sesame'});
    await tab.open(`${url}/ui/images`);
    await tab.press('Add a login');
    await fill(tab, 'Registry', 'https://Index.docker.io/v1/');
    for (const label of ['User', 'Password']) await fill(tab, label, 'other');
    await tab.press('Add a login');
    await tab.shows('The namespace default has a login for docker.io already.');
    await tick(tab, 'Replace a login');
    await agree(tab);
    await agent.ask('DELETE', login);
  },

  async 'anything is found by name or id'({tab, url, agent}) {
    const [node] = await agent.ask('GET', '/v1/nodes');
    await tab.open(`${url}/ui/servers`);
    await agent.ask('PUT', '/v1/var/found/by/a-part', {Path: 'found/by/a-part', Items: {a: 'b'}});
    const {ID: deployment} = await agent.ask('GET', '/v1/job/steady/deployment');
    const sought = {
      Groups: 'site',
      Variables: 'a-par',
      Deployments: deployment.slice(0, 8),
      Servers: '.global',
      Nodes: node.ID.slice(0, 8)
    };
    for (const [kind, text] of Object.entries(sought)) {
      await tab.type('header .search', text);
      await tab.value(`document.querySelector("header form").requestSubmit()`);
      await tab.shows(`Search for “${text}”`);
      await tab.until(`[...document.querySelectorAll("h2")].some(one => one.innerText === "${kind}")`);
    }
    await tab.press(node.ID.slice(0, 8));
    await tab.until(`location.pathname === "/ui/clients/${node.ID}"`);
    await agent.ask('DELETE', '/v1/var/found/by/a-part');
  },

  async 'a token is asked for, and kept by the tab only'({tab, program}) {
    const agent =
        await Agent.start(program, 'acl { enabled = true }\n server { enable_event_broker = false }');
    const {SecretID: secret} = await agent.ask('PUT', '/v1/acl/bootstrap');
    try {
      await tab.open(`${agent.url}/ui/jobs`);
      await tab.type('input[type=password]', secret);
      await tab.value('window.stayed = true');
      await tab.press('Use this token');
      await tab.shows('No job yet.');
      assert.ok(await tab.value('window.stayed'), 'the page was loaded again');
      assert.deepEqual(
          await tab.value(`[Object.values(sessionStorage), localStorage.length, document.cookie]`),
          [[secret], 0, '']);
      assert.ok(!tab.requested.some((address) => address.includes(secret)));
      // Without the event stream, a blocking query tells of the change.
      const parsed = await agent.ask(
          'PUT', '/v1/jobs/parse', {JobHCL: job('late', group('g')), Canonicalize: true}, secret);
      await agent.ask('PUT', '/v1/jobs', {Job: parsed}, secret);
      await tab.shows('late');
      // Who may manage access makes a policy, and a token with it.
      await tab.press('Cluster');
      await tab.press('Access');
      await tab.press('Create a policy');
      await tab.type('form label input', 'watcher');
      await tab.press('Save');
      await tab.until(`document.querySelector("[aria-label=policies]").innerText.includes("watcher")`);
      await tab.press('Create a token');
      await tab.type('dialog input[required]', 'wall');
      await tab.type('dialog input[placeholder="reader deployer"]', 'watcher');
      await tab.shows('-policy=watcher');
      await tab.press('Create a token');
      await tab.shows('Secret id of wall');
      const made =
          (await agent.ask('GET', '/v1/acl/tokens', undefined, secret)).find((one) => one.Name === 'wall');
      assert.deepEqual(made.Policies, ['watcher']);
      // A policy that is saved again stays attached to its tasks.
      const JobACL = {Namespace: 'default', JobID: 'late', Group: '', Task: ''};
      await agent.ask(
          'PUT', '/v1/acl/policy/own', {Name: 'own', Rules: 'node { policy = "read" }', JobACL}, secret);
      await tab.open(`${agent.url}/ui/access-control/policies`);
      await tab.type('form label input', 'own');
      await tab.press('Save');
      await tab.shows('The policy own exists already.');
      await tab.open(`${agent.url}/ui/access-control/policies/own`);
      await tab.shows('-namespace=default -job=late');
      await tab.press('Save');
      await tab.shows('Saved.');
      assert.deepEqual((await agent.ask('GET', '/v1/acl/policy/own', undefined, secret)).JobACL, JobACL);
      await tab.press('Access');
      await tab.press('Forget token');
      await tab.until(`!!document.querySelector("input[type=password]")`);
      // Who may only read sees what is allowed, and is told so when changing something.
      const rules = 'namespace "default" { policy = "read" }';
      await agent.ask('PUT', '/v1/acl/policy/reader', {Name: 'reader', Rules: rules}, secret);
      const reader = await agent.ask('PUT', '/v1/acl/token', {Type: 'client', Policies: ['reader']}, secret);
      await tab.type('input[type=password]', reader.SecretID);
      await tab.press('Use this token');
      await tab.press('Applications');
      await tab.press('late');
      await tab.confirm('Stop');
      const refusal = 'Permission denied: the request needs the capability submit-job';
      await tab.until(`document.querySelector("dialog [role=alert]")?.innerText.startsWith("${refusal}")`);
      await tab.press('Cancel');
      await tab.press('Overview');
      await tab.shows('Not shown (nodes): Permission denied: the request needs the right node:read.');
    } finally {
      await agent.stop(secret);
    }
  },
};
