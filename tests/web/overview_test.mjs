// SPDX-License-Identifier: MPL-2.0
// The overview. What one dev agent cannot be, thousands of nodes or a server that is behind, is pretended.
import assert from 'node:assert/strict';

import {manyNodes} from './crowd.mjs';
import {group, job} from './jobs.mjs';

export default {
  async 'the overview shows what is wrong, and why'({tab, url}) {
    await tab.open(`${url}/`);  // leads to /ui/
    await tab.shows('Job huge\tcritical');
    await tab.shows('1 node: too little memory left.');
    await tab.until('/What would help: \\d+ MB of memory more on node/.test(document.body.innerText)');
    await tab.shows('Job broken\tcritical\ttask g failed: Exit Code: 1');
    assert.equal(await tab.value('location.pathname'), '/ui/');
  },

  async 'the overview shows the servers\' problems, grouped by cause, and judges nothing itself'({tab, url}) {
    const problem = (Kind, Name, Cause, Severity) => ({
      ID: `${Kind}/${Name}/${Cause}`,
      Kind,
      Name,
      Cause,
      Severity,
      Detail: `detail of ${Name}`,
      Remedy: `remedy for ${Cause}`
    });
    const nodes = manyNodes(13).map((node) => problem('node', node.Name, 'node_down', 'critical'));
    await tab.pretend('/v1/problems', [
      nodes[0], problem('server', 's2', 'server_down', 'critical'), ...nodes.slice(1),
      problem('backup', 'backup', 'backup_overdue', 'warning')
    ]);
    await tab.open(`${url}/ui/`);
    await tab.shows('Server s2\tcritical\tdetail of s2');
    await tab.shows('remedy for node_down');
    assert.deepEqual(
        await tab.value('[...document.querySelectorAll(".cause h3")].map(one => one.innerText)'),
        ['Node down 13 problems', 'Server down', 'Backup overdue']);
  },

  async 'broken jobs come first in the list'({tab, url}) {
    await tab.open(`${url}/ui/jobs`);
    await tab.pretend(
        '/v1/problems', [{ID: 'job/default/web', Kind: 'job', Namespace: 'default', Name: 'web'}]);
    await tab.until('document.querySelector("tbody a").innerText === "web"');
  },

  async 'the map shows what allocations have reserved of a node, and follows'({tab, url, agent}) {
    await tab.open(`${url}/ui/`);
    const memory = 'document.querySelector(".map [aria-label=Memory]").value';
    const before = await tab.until(memory);
    const [{Capacity: {MemoryMB: all}}] = await agent.ask('GET', '/v1/nodes/use');
    await agent.run(job('half', group('g', {memory: Math.ceil(all / 2)})));
    await tab.until(`${memory} > 0.5`);
    await agent.ask('DELETE', '/v1/job/half?purge=true');
    await tab.until(`${memory} < 0.5`);
    assert.ok(before < 0.5);
  },

  async 'the map of 5,000 nodes fits a screen, and the keyboard finds its way in it'({tab, url}) {
    const nodes = manyNodes(5000);
    await tab.pretend('/v1/nodes/use', nodes);
    await tab.size(1280, 800);
    await tab.open(`${url}/ui/`);
    await tab.shows(`${nodes.filter((node) => node.Status === 'down').length} down or disconnected`);
    const squares =
        '[...document.querySelectorAll(".squares path")].map(one => one.getAttribute("d")).join("")';
    assert.equal(await tab.value(`${squares}.split("M").length - 1`), 5000);
    await tab.until('document.querySelector(".map").clientHeight < 700');
    await tab.until(
        '(one => one.clientWidth / one.viewBox.baseVal.width >= 5.5)(document.querySelector(".squares"))');
    const [first, second] = nodes.filter((node) => node.Status === 'down' && node.Datacenter === 'east');
    await tab.act('document.querySelector(".squares")', 'one => one.focus()');

    await tab.shows(`${first.Name}: down`);
    await tab.key('ArrowRight');
    await tab.shows(`${second.Name}: down`);
    await tab.key('Enter');
    await tab.until(`location.pathname === "/ui/clients/${second.ID}"`);
  },
};
