// SPDX-License-Identifier: MPL-2.0
// Texts that were written for a terminal: colours, backticks, and lists of errors.
import assert from 'node:assert/strict';

import {lookAt} from './everywhere_test.mjs';
import {group, job, kBold} from './jobs.mjs';

export default {
  async 'the colours of logs are drawn, and other control sequences are left out'({tab, url, agent}) {
    const line =
        `\\u001b[1;31mERROR\\u001b[0m \\u001b[2K\\u001b]0;title\\u0007\\u001b[38;5;32mplain\\u001b[m ${
            kBold}`;
    await agent.run(job('gaudy', group('g', {command: `echo '${line}'; sleep 1000`})));
    const {ID: alloc} = await agent.running('gaudy');
    for (const path of ['jobs/gaudy?tab=logs', `allocations/${alloc}`]) {
      await tab.open(`${url}/ui/${path}`);
      await tab.until(`document.querySelector(".log").textContent.trim().endsWith("ERROR plain ${kBold}")`);
      assert.deepEqual(
          await tab.value('[...document.querySelectorAll(".log :not(.none)")].map(one => one.outerHTML)'),
          ['<span class="red bold">ERROR</span>']);
    }
    await lookAt(tab, 'colours');
    await agent.ask('DELETE', '/v1/job/gaudy?purge=true');
  },

  async 'the commands of a remedy are code, each as a whole'({tab, url}) {
    const remedies = {
      'Raise `mem_limit`, and run `nomad compose up`. Its output: nomad compose logs -p shop web':
          ['mem_limit', 'nomad compose up', 'nomad compose logs -p shop web'],
      'Take it out: nomad cluster remove s3.global. Or wait.': ['nomad cluster remove s3.global'],
      [`Look: nomad job logs 'a. \`reboot\`; it'\\''s ${kBold}'`]:
          [`nomad job logs 'a. \`reboot\`; it'\\''s ${kBold}'`],
    };
    await tab.pretend(
        '/v1/problems',
        Object.keys(remedies).map(
            (Remedy, i) => ({ID: String(i), Kind: 'server', Severity: 'warning', Summary: kBold, Remedy})));
    await tab.open(`${url}/ui/`);
    await tab.shows('Raise mem_limit, and run nomad compose up. Its output: nomad compose logs -p shop web');
    assert.deepEqual(
        await tab.value(
            '[...document.querySelectorAll(".remedy")].map(one => [...one.children].map(code => code.textContent))'),
        Object.values(remedies));
    assert.equal(await tab.value('document.querySelectorAll("main b").length'), 0);
  },

  async 'each error of a job is one line, with its place'({tab, url}) {
    const faulty = (name) => group(name, {
      more: `network { port "http" {} }
      service { name = "${name}" port = "http" provider = "nomad" ingress { host = "https://${name}" } }`
    });
    await tab.open(`${url}/ui/jobs/run`);
    await tab.type('textarea', job('faulty', faulty('first') + faulty('second')));
    await tab.press('Plan');
    const lines = (await tab.until('document.querySelector(".problem").innerText')).split('\n');
    assert.equal(lines.length, 2, lines.join('\n'));
    assert.match(lines[0], /group first: .*ingress host must be/);
    assert.match(lines[1], /group second: .*ingress host must be/);
    assert.doesNotMatch(lines[1], /occurred|first|\* /);
  },
};
