// SPDX-License-Identifier: MPL-2.0
// An allocation and its tasks.
import assert from 'node:assert/strict';

import {kBold} from './jobs.mjs';

export default {
  async 'an allocation shows its address, events, output and files; what users wrote is text'(
      {tab, url, agent}) {
    const alloc = await agent.running('web');
    await tab.open(`${url}/ui/allocations/${alloc.ID}`);
    await tab.shows(kBold);
    await tab.shows('Task started by client');
    const last = `Number(document.querySelector(".log").innerText.trim().split("\\n").pop().split(" ")[0])`;
    const seen = await tab.until(last);
    await tab.until(`${last} > ${seen} + 3`);
    assert.equal(await tab.value(`document.querySelectorAll("main b").length`), 0);
    assert.match(
        await tab.value(`document.querySelector("a[target=_blank]").href`), /^http:\/\/127\.0\.0\.1:\d+\/$/);
    for (const name of ['alloc/', 'logs/', 'site.stdout.0']) await tab.press(name);
    await tab.until(
        `document.querySelector('pre[aria-label="/alloc/logs/site.stdout.0"]')?.innerText.includes("1 t")`);
    await tab.confirm('Restart task');
    await tab.shows('restarted 1 time');
  },

  async 'a shell runs in a task'({tab, url, agent}) {
    await tab.open(`${url}/ui/allocations/${(await agent.running('web')).ID}`);
    await tab.press('Open a shell');
    // The terminal draws pixels; what it says is also there for people who hear it.
    await tab.act('document.querySelector(".terminal textarea")', 'one => one.focus()');
    await tab.keys('echo $((6 * 7)) $NOMAD_JOB_NAME\r');
    await tab.until(`/42\\sweb/.test(document.querySelector(".terminal").innerText)`);
    await tab.key('Tab', {shift: true});
    await tab.until('!document.activeElement.matches(".terminal textarea")');
    await tab.act('document.querySelector(".terminal textarea")', 'one => one.focus()');
    await tab.keys('exit 3\r');
    await tab.shows('It ended with exit code 3.');
  },

  async 'lines show the use of CPU and memory, also from before the page was opened'({tab, url, agent}) {
    const {ID: id} = await agent.running('steady');
    const {History: {g: [first]}} =
        await agent.until(`/v1/client/allocation/${id}/stats?history=true`, (use) => use.History.g);
    assert.ok(first.RSS > 0 && Math.abs(first.Timestamp / 1e6 - Date.now()) < 3600e3);
    const points = (name) => `document.querySelector('[aria-label^="${name} of g"] polyline').points.length`;
    await tab.open(`${url}/ui/allocations/${id}`);
    const drawn = await tab.until(points('Memory'));
    assert.ok(drawn >= 2);
    await tab.shows('20 MB reserved');
    await tab.until(`${points('Memory')} > ${drawn} && ${points('CPU')} >= 2`);
  },
};
