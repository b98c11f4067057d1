// SPDX-License-Identifier: MPL-2.0
// Alerts and silences, the cluster's history, and what the pages of jobs and services say of addresses.
import assert from 'node:assert/strict';
import {createServer} from 'node:http';

import {Agent} from './agent.mjs';
import {lookAt} from './everywhere_test.mjs';
import {group, job} from './jobs.mjs';

export default {
  async 'an alert is shown and silenced, a receiver is tested, and the history has it all'({tab, program}) {
    const posted = [];
    const hook = createServer(
        (request, answer) =>
            request.on('data', (body) => posted.push(String(body))).on('end', () => answer.end()));
    await new Promise((resolve) => hook.listen(0, '127.0.0.1', resolve));
    const agent = await Agent.start(
        program, `alert "ops" {\nwebhook = "http://127.0.0.1:${hook.address().port}/"\nhold = "0s"\n}`);
    try {
      await agent.run(job('huge', group('g', {memory: 9000000})));
      await tab.open(`${agent.url}/ui/alerts`);
      await tab.shows('Job huge\tcritical');
      await tab.press('Silence');
      await tab.shows('nomad alert silence -for=1h -kind=job -namespace=default huge');
      await tab.press('Silence');
      await tab.shows('huge\tjob\tdefault\tin ');
      await lookAt(tab, 'alerts');
      await tab.size(1280, 800);
      await tab.confirm('End');
      await agent.until('/v1/alerts', (status) => !status.Silences);
      await tab.confirm('Test');
      await tab.shows('ops has accepted the test message.');
      assert.ok(posted.some((body) => body.includes('a test of alert')));
      await tab.shows('alert block');
      await tab.press('History: past alerts and changes');
      await tab.shows('alert ops\tfiring: job huge');
      await tab.shows('of huge\tdeleted');
      await lookAt(tab, 'cluster-history');
    } finally {
      await agent.stop();
      hook.close();
    }
  },

  async 'a receiver is added, tested and removed, and the page never shows its secrets'({tab, program}) {
    const called = [];
    const hook = createServer((request, answer) => {
      called.push(`${request.method} ${request.url} ${request.headers.authorization}`);
      request.resume().on('end', () => answer.end());
    });
    await new Promise((resolve) => hook.listen(0, '127.0.0.1', resolve));
    const base = `http://127.0.0.1:${hook.address().port}`;
    const agent = await Agent.start(program, 'acl { enabled = true }');
    const {SecretID: token} = await agent.ask('POST', '/v1/acl/bootstrap');
    const hasSecret = () => tab.value('document.body.innerText.includes("hidden-")');
    try {
      await tab.open(`${agent.url}/ui/alerts`);
      await tab.type('input[type=password]', token);
      await tab.key('Enter');
      await tab.shows('nobody is told of problems');
      await tab.press('Add a receiver');
      await tab.type('dialog [name=name]', 'chat');
      await tab.type('dialog [name=webhook]', 'hidden-typo');
      await tab.press('Add a receiver');
      await tab.shows('webhook must be an address');
      await tab.type('dialog [name=webhook]', `${base}/hidden-hook`);
      await tab.type('dialog [name=authorization]', 'Bearer hidden-key');
      await tab.type('dialog [name=heartbeat]', `${base}/hidden-beat`);
      await tab.shows('nomad alert add -format=slack -webhook=- -authorization=- -heartbeat=- chat');
      assert.equal(await hasSecret(), false);
      await tab.press('Add a receiver');
      await tab.shows('chat\tslack\t127.0.0.1\tno error\teach minute');
      await tab.confirm('Test');
      await tab.shows('chat has accepted the test message.');
      assert.deepEqual(
          [...new Set(called)].sort(), ['GET /hidden-beat undefined', 'POST /hidden-hook Bearer hidden-key']);
      assert.equal(await hasSecret(), false);
      await lookAt(tab, 'receivers');
      await tab.size(1280, 800);
      await tab.confirm('Remove');
      await tab.shows('nobody is told of problems');

      await tab.press('Add a receiver');
      await tab.act(
          'document.querySelector("dialog select")',
          'one => (one.value = "email", one.dispatchEvent(new Event("change")))');
      await tab.shows('Mail server');
      await tab.type('dialog [name=name]', 'mail');
      await tab.type('dialog [name=smtp]', 'smtp://127.0.0.1:' + hook.address().port);
      await tab.type('dialog [name=from]', 'nomad@example.com');
      await tab.type('dialog [name=to]', 'a@example.com, b@example.com');
      await tab.press('Add a receiver');
      await tab.shows('mail\temail\ta@example.com, b@example.com');
    } finally {
      await agent.stop(token);
      hook.close();
    }
  },

  async 'a job shows its addresses, and a service its health'({tab, url}) {
    await tab.open(`${url}/ui/jobs/web`);
    await tab.until(
        '/http: \\S+:\\d+\\s+front: \\S+ passing/.test(document.querySelector("[aria-label=Addresses]").innerText)');
    await tab.pretend('/v1/service/front', [{ID: 'a', Failing: true}, {ID: 'b'}]);
    await tab.press('Services');
    await tab.shows('degraded 1 of 2');
  },

  async 'the editor is loaded on demand, numbers its lines and marks the one at fault'({tab, url}) {
    await tab.open(`${url}/ui/jobs`);
    await tab.shows('steady');
    assert.deepEqual(tab.requested.filter((address) => address.includes('editor')), []);
    await tab.press('Run a job');
    await tab.act('document.querySelector(".CodeMirror textarea")', 'one => one.focus()');
    await tab.send('Input.insertText', {text: 'job "a" {\n  type = "batch"\n  = 1\n}'});
    await tab.until('document.querySelectorAll(".CodeMirror-code .CodeMirror-linenumber").length === 4');
    await tab.key('Tab');
    await tab.until('document.activeElement.innerText === "Plan"');
    await tab.key('Enter');
    await tab.until('document.querySelector(".faulty").parentElement.innerText.includes("= 1")');
    await lookAt(tab, 'editor');
  },

  async 'no word of the history is broken across lines'({tab, url}) {
    await tab.size(700, 800);
    await tab.open(`${url}/ui/history/web@default`);
    await tab.shows('placed on');
    const broken = () => [...document.querySelectorAll('td')]
                             .flatMap((cell) => [...cell.childNodes])
                             .filter((node) => node.data)
                             .flatMap(
                                 (node) => [...node.data.matchAll(/[a-z]+/g)]
                                               .filter(({0: word, index}) => {
                                                 const range = new Range();
                                                 range.setStart(node, index);
                                                 range.setEnd(node, index + word.length);
                                                 return range.getClientRects().length > 1;
                                               })
                                               .map(([word]) => word));
    assert.deepEqual(await tab.value(`(${broken})()`), []);
  },
};
