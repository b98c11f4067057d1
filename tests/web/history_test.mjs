// SPDX-License-Identifier: MPL-2.0
// The time line.
import assert from 'node:assert/strict';

const kJob = `job "<b>told" {
  datacenters = ["dc1"]
  group "g" {
    task "t" {
      driver = "raw_exec"
      config { command = "/bin/sleep" args = ["1000"] }
      resources { cpu = 20 memory = 20 }
    }
  }
}`;

export default {
  async 'the time line of a job says what happened and why, and follows'({tab, url, agent}) {
    const id = encodeURIComponent('<b>told');
    await agent.run(kJob);
    const alloc = await agent.running(id);
    await tab.open(`${url}/ui/jobs/${id}@default`);
    await tab.press('History: what happened, and why');
    await tab.shows('History of <b>told');
    await tab.until(
        `/allocation ${alloc.ID.slice(0, 8)}\\s+placed on/.test(document.querySelector("tbody").innerText)`);
    await tab.shows('because job <b>told version 0 submitted');
    assert.equal(await tab.value(`document.querySelectorAll("main b").length`), 0);

    const {JobModifyIndex: stopped} = await agent.ask('DELETE', `/v1/job/${id}`);
    await tab.shows('because job <b>told stopped, as version 1');
    await tab.shows(`as asked by ${new URL(url).hostname}`);

    await tab.open(`${url}/ui/history/${alloc.ID}?at=${stopped - 1}`);
    await tab.shows('Why it was so');
    await tab.shows('because job <b>told version 0 submitted');
    assert.ok(!(await tab.value('document.body.innerText')).includes('stopped'));
    await agent.ask('DELETE', `/v1/job/${id}?purge=true`);
  },
};
