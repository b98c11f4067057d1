// SPDX-License-Identifier: MPL-2.0
// The overview. What one dev agent cannot be, thousands of nodes or a server that is behind, is pretended.
import assert from 'node:assert/strict';

import {manyNodes} from './crowd.mjs';
import {group, job} from './jobs.mjs';

export default {
  async 'the overview shows what is wrong, and why'({tab, url}) {
    await tab.open(`${url}/`);  // leads to /ui/
    await tab.matches(
        /^Overview[^]*Needs attention[^]*critical\s+job huge: blocked[^]*Applications[^]*Machines/m);
    await tab.shows('1 node: too little memory left.');
    await tab.until('/What would help: \\d+ MB of memory more on node/.test(document.body.innerText)');
    await tab.matches(/critical\s+job broken: [^]*task g failed: Exit Code: 1/);
    assert.equal(await tab.value('location.pathname'), '/ui/');
  },

  async 'the overview shows the servers\' problems in their own words, and judges nothing itself'(
      {tab, url}) {
    const problem = (Kind, Name, Cause, Severity) => ({
      ID: `${Kind}/${Name}/${Cause}`,
      Kind,
      Name,
      Cause,
      Severity,
      Summary: `summary of ${Name}`,
      Detail: `detail of ${Name}`,
      Remedy: `remedy for ${Cause}`
    });
    const nodes = manyNodes(13).map((node) => problem('node', node.Name, 'node_down', 'critical'));
    await tab.pretend('/v1/problems', [
      nodes[0], problem('server', 's2', 'server_down', 'critical'), ...nodes.slice(1),
      problem('comet', 'halley', 'not_yet_invented', 'warning')
    ]);
    await tab.open(`${url}/ui/`);
    await tab.matches(/critical\s+summary of s2\s+Remedy\s+detail of s2\s+remedy for server_down/);
    const summaries = '[...document.querySelectorAll(".trouble h3")].map(one => one.innerText.slice(11))';
    assert.deepEqual(await tab.value(summaries), ['c0', 's2', 'c1', 'c2', 'halley']);
    await tab.click('document.querySelector(".trouble:last-child button")');
    await tab.shows('remedy for not_yet_invented');
    await tab.press('10 more: node down');
    await tab.until(`${summaries}.length === 15`);
  },

  async 'of thirty applications the worst is first, and no broken one is left out'({tab, url}) {
    const names = Array.from({length: 30}, (_, i) => `site${10 + i}`), broken = names.slice(16);
    await tab.pretend('/v1/jobs?', names.map((ID) => ({
                                               ID,
                                               Namespace: 'default',
                                               Type: 'service',
                                               Status: 'running',
                                               Meta: {compose_project: ID}
                                             })));
    await tab.pretend('/v1/problems', broken.reverse().map((Name, i) => ({
                                                             ID: Name,
                                                             Kind: 'route',
                                                             Namespace: 'default',
                                                             Name,
                                                             Cause: 'answers_broken',
                                                             Severity: i ? 'warning' : 'critical',
                                                             Summary: Name
                                                           })));
    await tab.open(`${url}/ui/`);
    await tab.shows('16 more, without known problems');
    const rows = await tab.value(`[...document.querySelectorAll(".applications tbody tr")]
      .map(row => [row.cells[0].innerText, row.querySelector(".badge").className, row.cells[1].innerText])`);
    assert.deepEqual(rows[0], ['site39', 'badge bad', 'answers broken']);
    assert.deepEqual(rows.map(([name]) => name).sort(), broken.sort());
  },

  async 'a fault has the severity of its problem on every page'({tab, url, agent}) {
    const {NodeID: id, NodeName: node} = await agent.running('steady');
    for (const [Severity, colour] of [['warning', 'odd'], ['critical', 'bad']]) {
      await tab.pretend('/v1/problems', [
        {ID: 'a', Kind: 'job', Namespace: 'default', Name: 'huge', Cause: 'unplaced', Severity, Summary: 'a'},
        {ID: 'b', Kind: 'node', Name: node, Cause: 'disk_filling', Severity, Summary: 'b'},
      ]);
      const places = [
        ['', 'blocked'], ['jobs', 'blocked'], ['jobs/huge', 'blocked'], ['', 'disk filling'],
        ['clients', 'disk filling'], [`clients/${id}`, 'disk filling']
      ];
      for (const [path, word] of places) {
        await tab.open(`${url}/ui/${path}`);
        await tab.until(`document.querySelector("[data-count].${colour}") &&
          [...document.querySelectorAll(".badge")].find(one => one.innerText === "${word}").matches(".${
            colour}")`);
      }
    }
  },

  async 'the bars of a node show what is in use'({tab, url}) {
    const [node] = manyNodes(1);
    await tab.pretend('/v1/nodes/use', [node]);
    await tab.pretend('/v1/client/stats', {
      CPUTicksConsumed: node.Capacity.CPU,
      Memory: {Used: 1, Total: 4},
      AllocDirStats: {Used: 1, Available: 1}
    });
    await tab.open(`${url}/ui/`);
    await tab.until(
        '[...document.querySelectorAll(".map progress")].map(one => one.value).join() === "1,0.25,0.5"');
    await tab.shows('0 % reserved');
    await tab.pretend('/v1/client/stats', 'no path to the node', 500);
    await tab.until(
        'document.querySelector(".map .badge").innerText === "no answer" && !document.querySelector(".map progress")');
  },

  async 'broken jobs come first in the list'({tab, url}) {
    await tab.open(`${url}/ui/jobs`);
    await tab.pretend(
        '/v1/problems',
        [{ID: 'job/default/web', Kind: 'job', Namespace: 'default', Name: 'web', Severity: 'critical'}]);
    await tab.until('document.querySelector("tbody a").innerText === "web"');
  },

  async 'the map shows what allocations have reserved of a node, and follows'({tab, url, agent}) {
    await tab.open(`${url}/ui/`);
    const memory = 'parseInt(document.querySelectorAll(".map small")[1].innerText) / 100';
    const [before] = await tab.until(`[${memory}]`);
    const [{Capacity: {MemoryMB: all}}] = await agent.ask('GET', '/v1/nodes/use');
    await agent.run(job('half', group('g', {memory: Math.ceil(all / 2)})));
    await tab.until(`${memory} >= 0.5`);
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
