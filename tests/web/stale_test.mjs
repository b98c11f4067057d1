// SPDX-License-Identifier: MPL-2.0
// State that may be old must not look good.
import assert from 'node:assert/strict';

import {Agent} from './agent.mjs';
import {lookAt} from './everywhere_test.mjs';
import {group, job} from './jobs.mjs';

const green = '[...document.querySelectorAll(".badge.good, .well")].map(one => one.innerText)';

export default {
  async 'nothing is green with two of three machines off, or while the agent hangs or is gone'(
      {tab, program}) {
    const agents = await Agent.startCluster(program, ['one', 'two', 'three']), [one, ...others] = agents;
    try {
      // Without instances, so that no task outlives the agents.
      await one.run(job('idle', group('g', {count: 0})));
      await tab.open(`${one.url}/ui/`);
      await tab.shows('3 of 3 nodes ready');
      await tab.shows('Nothing: all is well.');

      one.process.kill('SIGSTOP');
      await tab.matches(/The agent does not answer. This is the state of \d\d:/);
      assert.deepEqual(await tab.value(green), []);
      one.process.kill('SIGCONT');
      await tab.until(`!document.querySelector(".notice") && ${green}.length > 0`);

      await Promise.all(others.map((agent) => agent.end('SIGKILL')));
      await tab.shows('The servers have no leader. This is the last known state');
      await tab.shows('1 of 3 servers alive');
      await tab.matches(/three\s+no answer/);
      assert.deepEqual(await tab.value(green), []);
      await lookAt(tab, 'no-leader');
      await tab.press('Cluster');
      await tab.matches(/two\s+was ready/);
      assert.deepEqual(await tab.value(green), []);
      await tab.press('Servers');
      await tab.matches(/two.global\s+failed/);
      assert.deepEqual(await tab.value(green), ['alive']);
      await lookAt(tab, 'no-leader-servers');

      await one.end('SIGKILL');
      await tab.shows('The agent does not answer.');
      assert.deepEqual(await tab.value(green), []);
    } finally {
      await Promise.all(agents.map((agent) => agent.end('SIGKILL')));
    }
  },
};
