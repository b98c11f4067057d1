// SPDX-License-Identifier: MPL-2.0
// The web pages in a real browser, before a real agent ($NOMAD_BIN). Ends with "N passed, N failed".
import {Agent} from './agent.mjs';
import alerts from './alerts_test.mjs';
import allocations from './allocation_test.mjs';
import {Browser, onPath} from './browser.mjs';
import cluster from './cluster_test.mjs';
import domains from './domains_test.mjs';
import everywhere from './everywhere_test.mjs';
import git from './git_test.mjs';
import health from './health_test.mjs';
import history from './history_test.mjs';
import jobs from './job_test.mjs';
import {group, job, kWeb} from './jobs.mjs';
import overview from './overview_test.mjs';
import {finish, runTests} from './runner.mjs';
import signIn from './sign_in_test.mjs';
import stale from './stale_test.mjs';
import storedValues from './stored_values_test.mjs';
import texts from './text_test.mjs';
import upkeep from './upkeep_test.mjs';
import usage from './usage_test.mjs';

const tests = {
  ...overview,
  ...jobs,
  ...cluster,
  ...allocations,
  ...history,
  ...health,
  ...alerts,
  ...domains,
  ...storedValues,
  ...git,
  ...usage,
  ...stale,
  ...texts,
  ...upkeep,
  ...signIn,
  ...everywhere
};

const chromium = process.env.CHROMIUM || onPath('chromium-headless-shell');
if (!chromium) {
  console.log(
      'skipped: chromium-headless-shell is not installed, so nobody looks at the web pages\n0 passed, 0 failed');
  process.exit(0);
}
const program = process.env.NOMAD_BIN || 'build/nomad';
const agent = await Agent.start(program);
const browser = new Browser(chromium);
let counts;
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
  counts = await runTests(browser, tests, {agent, program, url: agent.url});
} finally {
  await browser.close();
  await agent.stop();
}
finish(counts);
