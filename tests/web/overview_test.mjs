// SPDX-License-Identifier: MPL-2.0
// The overview. What one dev agent cannot be, thousands of nodes or a server that is behind, is pretended.
import assert from 'node:assert/strict';

import {manyNodes} from './crowd.mjs';
import {group, job} from './jobs.mjs';

export default {
  async 'the overview shows what is wrong, and why'({tab, url}) {
    await tab.open(`${url}/`);  // leads to /ui/
    await tab.shows('Job huge\tblocked');
    await tab.shows('1 node: too little memory left.');
    await tab.until('/What would help: \\d+ MB of memory more on node/.test(document.body.innerText)');
    await tab.shows('Job broken\tlast run failed\ttask g failed: Exit Code: 1');
    assert.equal(await tab.value('location.pathname'), '/ui/');
  },

  async 'the overview names nodes that are down, disks that are short and servers that are behind'(
      {tab, url}) {
    const [down, reserved, full] = manyNodes(3).map((node) => ({...node, Status: 'ready'}));
    down.Status = 'down';
    reserved.Allocated = {...reserved.Allocated, DiskMB: 99000};
    await tab.pretend('/v1/nodes/use', [down, reserved, full]);
    await tab.pretend('/v1/client/stats', {AllocDirStats: {UsedPercent: 10, Available: 2 ** 40}});
    await tab.pretend(`node_id=${full.ID}`, {AllocDirStats: {UsedPercent: 97, Available: 300 * 2 ** 20}});
    const server = (Name, Healthy, LastIndex) =>
        ({ID: Name, Name, Healthy, LastIndex, SerfStatus: 'alive', LastContact: '2.51s'});
    await tab.pretend(
        '/autopilot/health', {Servers: [server('s1', true, 5000), server('s2', false, 800)]}, 429);
    await tab.open(`${url}/ui/`);
    await tab.shows('Server s2\tbehind\t4,200 entries behind; last heard 2s ago.');
    await tab.shows(`Node ${down.Name}\tdown`);
    await tab.shows(`Node ${reserved.Name}\tdisk short\tAllocations have reserved 97 GB of its 98 GB.`);
    await tab.shows(`Node ${full.Name}\tdisk short\tIts disk is 97 % full: 300 MB are left.`);
  },

  async 'the overview tells of backups that are missing'({tab, url}) {
    const backup = {Every: 3600e9, Saved: new Date(Date.now() - 4 * 3600e3).toISOString()};
    await tab.pretend('/v1/cluster/backup', backup);
    await tab.open(`${url}/ui/`);
    await tab.shows('Backups\tfailed\tTwo in a row are missing. The newest is from 4 h ago.');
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
    await tab.shows('13 nodes\tdown\tNo heartbeats come from c5, c402, c799, and more.');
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
