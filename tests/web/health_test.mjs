// SPDX-License-Identifier: MPL-2.0
// Broken jobs on the pages. With $PICTURES, a folder, each is also pictured.
import assert from 'node:assert/strict';
import {createServer} from 'node:http';

import {lookAt} from './everywhere_test.mjs';
import {group, job, kBold} from './jobs.mjs';

const heading = 'document.querySelector("h1").innerText';
const attention = 'document.querySelector("[aria-label=\'Needs attention\']").innerText';
const kOnce = 'restart { attempts = 0 mode = "fail" }\n reschedule { attempts = 0 unlimited = false }';

export default {
  async 'a crash loop is on the overview, and its cause and output are at the top of its page'(
      {tab, url, agent}) {
    const more = 'restart { attempts = 100 interval = "10m" delay = "1s" mode = "delay" }';
    await agent.run(
        job('looping', group('g', {command: `echo 'no database ${kBold}' >&2; echo calm; exit 7`, more})));
    await tab.open(`${url}/ui/`);
    await tab.matches(/critical\s+job looping: crash loop[^]*task g keeps failing: Exit Code: 7/);
    await lookAt(tab, 'overview-broken');
    await tab.press('looping');
    await tab.until(`${heading}.includes("crash loop")`);
    await tab.until(`document.querySelector(".stderr").innerText.includes("no database ${kBold}")`);
    assert.doesNotMatch(await tab.value('document.querySelector(".stderr").innerText'), /calm/);
    assert.equal(await tab.value('document.querySelector("h2").innerText'), 'What is wrong');
    assert.equal(
        await tab.value('document.querySelector(".remedy code").innerText'), 'nomad job logs looping');
    assert.equal(await tab.value('document.querySelectorAll("main b").length'), 0);
    await lookAt(tab, 'crash-loop');
    await tab.turnTo('Logs');
    await tab.shows(`| no database ${kBold}`);
    await tab.type('.tab input', 'ca+lm');
    await tab.key('Enter');
    await tab.until('/^[^<]+calm$/.test(document.querySelector(".log").innerText)');
    await agent.ask('DELETE', '/v1/job/looping?purge=true');
  },

  async 'a failing check is seen on the job and its allocation, until it passes again'({tab, url, agent}) {
    let status = 200;
    const site = createServer((request, answer) => answer.writeHead(status).end('password refused'));
    await new Promise((resolve) => site.listen(0, '127.0.0.1', resolve));
    try {
      const more = `network { port "http" { static = ${site.address().port} } }
        update { min_healthy_time = "0s" }
        service { name = "shop" port = "http" provider = "nomad"
          check { name = "alive" type = "http" path = "/" interval = "1s" timeout = "1s" } }`;
      await agent.run(job('shop', group('g', {more})));
      await tab.open(`${url}/ui/jobs/shop`);
      await tab.until(`${heading}.includes("healthy")`);
      status = 503;
      await tab.shows('check "alive" of service shop fails');
      await tab.until(`${heading}.includes("down")`);
      await lookAt(tab, 'failing-check');
      await tab.click('document.querySelector(".causes a")');
      await tab.until('/shop\\salive\\sfailing\\spassword refused/.test(document.body.innerText)');
      await tab.until(`${heading}.includes("failing checks")`);
      await lookAt(tab, 'failing-allocation');
      status = 200;
      await tab.until(`${heading}.includes("healthy")`);
      await agent.ask('DELETE', '/v1/job/shop?purge=true');
    } finally {
      site.close();
    }
  },

  async 'a periodic job shows its schedule and runs, and needs attention until a run succeeds'(
      {tab, url, agent}) {
    const nightly = (command) =>
        job('nightly',
            `type = "batch"\nperiodic { crons = ["0 3 1 1 *"] }\n${group('g', {command, more: kOnce})}`);
    await agent.run(nightly('echo disk full >&2; exit 2'));
    await agent.ask('PUT', '/v1/job/nightly/periodic/force');
    await tab.open(`${url}/ui/jobs/nightly`);
    await tab.until(`${heading}.includes("last run failed")`);
    await tab.shows('0 3 1 1 *');
    await tab.shows('Next run');
    await lookAt(tab, 'periodic');
    await tab.turnTo('Logs');
    await tab.shows('| disk full');
    await tab.press('Overview');
    await tab.until(`${attention}.includes("nightly")`);
    await agent.run(nightly('true'));
    await agent.ask('PUT', '/v1/job/nightly/periodic/force');
    await tab.until(`!${attention}.includes("nightly")`);
    await agent.ask('DELETE', '/v1/job/nightly?purge=true');
  },

  async 'a failed update shows the stderr of the instance that it has rejected'({tab, url, agent}) {
    const release = (command) => agent.run(job(
        'rejected', `update { canary = 1 min_healthy_time = "2s" }\n${group('g', {command, more: kOnce})}`));
    await release('echo old >&2; sleep 1000');
    await agent.deployed('rejected');
    await release('echo no such table >&2; echo no such table >&2; exit 1');
    await agent.until(
        '/v1/problems', (all) => all.some((one) => one.Name === 'rejected' && one.Cause === 'update_failed'));
    await tab.open(`${url}/ui/jobs/rejected`);
    await tab.until('document.querySelector(".stderr .log").innerText === "no such table (repeated)"');
    await agent.ask('DELETE', '/v1/job/rejected?purge=true');
  },

  async 'a plan has durations as a job file has them'({tab, url}) {
    await tab.open(`${url}/ui/jobs/run`);
    await tab.type('textarea', job('steady', group('g', {more: 'update { min_healthy_time = "90s" }'})));
    await tab.press('Plan');
    await tab.shows('MinHealthyTime: 1m30s');
  },

  async 'addresses of Nomad\'s pages lead to what they name'({tab, url, agent}) {
    const {ID: alloc, NodeID: node} = await agent.running('steady');
    const leads = {
      'jobs/steady@default/allocations': 'jobs/steady%40default',
      'jobs/steady/g?namespace=default': 'jobs/steady%40default',
      [`allocations/${alloc}/g/logs`]: `allocations/${alloc}`,
      [`clients/${node}/monitor`]: `clients/${node}`,
      'csi/volumes': 'storage',
      'settings/tokens': 'access-control',
    };
    await tab.open(`${url}/ui/jobs/steady/versions`);
    await tab.shows('nomad job history steady');
    for (const [from, to] of Object.entries(leads)) {
      await tab.open(`${url}/ui/${from}`);
      await tab.until(`location.pathname === "/ui/${to}" && !!document.querySelector("h1")`);
    }
  },
};
