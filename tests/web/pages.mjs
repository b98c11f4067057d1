// SPDX-License-Identifier: MPL-2.0
// The web pages in a real browser, before a real agent ($NOMAD_BIN). Ends with "N passed, N failed".
import assert from 'node:assert/strict';

import {Agent} from './agent.mjs';
import alerts from './alerts_test.mjs';
import allocations from './allocation_test.mjs';
import {Browser, onPath} from './browser.mjs';
import cluster from './cluster_test.mjs';
import everywhere from './everywhere_test.mjs';
import health from './health_test.mjs';
import history from './history_test.mjs';
import jobs from './job_test.mjs';
import {group, job, kWeb} from './jobs.mjs';
import overview from './overview_test.mjs';
import signIn from './sign_in_test.mjs';
import usage from './usage_test.mjs';

const tests = {
  ...overview,
  ...jobs,
  ...cluster,
  ...allocations,
  ...history,
  ...health,
  ...alerts,
  ...usage,
  ...signIn,
  ...everywhere
};

const chromium = process.env.CHROMIUM || onPath('chromium');
if (!chromium) {
  console.log('skipped: chromium is not installed, so nobody looks at the web pages\n0 passed, 0 failed');
  process.exit(0);
}
const program = process.env.NOMAD_BIN || 'build/nomad';
const agent = await Agent.start(program);
const browser = new Browser(chromium);
let passed = 0, failed = 0;
try {
  await agent.run(kWeb(1));
  await agent.run(job('steady', group('g')));  // no test changes it
  await agent.run(job('huge', group('g', {memory: 9000000})));
  await agent.run(
      job('broken', `type = "batch"\n${group('g', {
            command: 'exit 1',
            more: 'restart { attempts = 0 mode = "fail" }\n reschedule { attempts = 0 unlimited = false }'
          })}`));
  await agent.until('/v1/allocations', (all) => all.some((one) => one.ClientStatus === 'failed'));
  await agent.deployed('web');
  for (const [name, test] of Object.entries(tests)) {
    if (process.argv[2] && !new RegExp(process.argv[2]).test(name)) continue;
    const tab = await browser.tab();
    try {
      await test({agent, program, tab, url: agent.url});
      // The browser also logs refusals that a page shows.
      assert.deepEqual(tab.complaints.filter((text) => !text.startsWith('Failed to load resource')), []);
      ++passed;
    } catch (error) {
      console.log(`failed: ${name}\n${error.stack}`);
      ++failed;
    }
    await tab.close();
  }
} finally {
  await browser.close();
  await agent.stop();
}
console.log(`${passed} passed, ${failed} failed`);
process.exit(failed ? 1 : 0);
