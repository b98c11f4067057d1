// SPDX-License-Identifier: MPL-2.0
// Jobs: running, changing and stopping them.
import assert from 'node:assert/strict';

import {lookAt} from './everywhere_test.mjs';
import {group, job, kWeb} from './jobs.mjs';

export default {
  async 'a job is scaled, stopped and started again, and its page follows'({tab, url, agent}) {
    await tab.open(`${url}/ui/jobs`);
    await tab.press('web');
    await tab.shows('1 of 1');
    await agent.deployed('web');
    await tab.press('Scale');
    await tab.type('dialog input', '2');
    await tab.shows('nomad job scale web site 2');
    await tab.press('Scale');
    await tab.shows('2 of 2');
    await tab.press('Stop');
    await tab.shows('nomad job stop web');
    await tab.press('Stop');
    await tab.shows('Start again');
    assert.equal((await agent.ask('GET', '/v1/job/web')).Stop, true);
    await tab.confirm('Start again');
    await agent.until('/v1/job/web', (job) => !job.Stop);
    await tab.shows('2 of 2');
    await agent.deployed('web');
    // A change that the page did not make.
    await agent.ask('PUT', '/v1/job/web/scale', {Count: 3, Target: {Group: 'site'}});
    await tab.shows('3 of 3');
    await agent.deployed('web');
  },

  async 'a job file is planned, run, and its canary promoted'({tab, url, agent}) {
    await tab.open(`${url}/ui/jobs`);
    await tab.press('Run a job');
    await tab.type('textarea', 'job {');
    await tab.press('Plan');
    await tab.until(`!!document.querySelector("[role=alert]")`);
    await tab.type('textarea', kWeb(3).replace('tick', 'tock'));
    await tab.press('Plan');
    await tab.shows('1 as canary to start');
    const {Version: before} = await agent.ask('GET', '/v1/job/web');
    await tab.press('Run web');
    await tab.shows('Deployment in progress');
    await tab.shows('canary to be promoted');
    await agent.until('/v1/job/web/deployment', (one) => one.TaskGroups.site.HealthyAllocs === 1);
    await tab.confirm('Promote');
    await agent.until('/v1/job/web/deployment', (one) => one.Status === 'successful');
    await tab.until(`!document.body.innerText.includes("Deployment in progress")`);
    await tab.turnTo('Versions');
    await tab.click(`[...document.querySelectorAll("summary")]
      .find(one => one.innerText.startsWith("Version ${before + 1},"))`);
    await tab.shows('tock');
  },

  async 'of 10,000 allocations a page draws fifty, and finds any'({tab, url}) {
    await tab.pretend(
        '/v1/job/web/allocations',
        Array.from({length: 10000}, (_, i) => ({
                                      ID: `${String(i).padStart(8, '0')}-0000-4000-8000-000000000000`,
                                      Name: `web.site[${i}]`,
                                      NodeID: 'n',
                                      NodeName: 'n',
                                      JobID: 'web',
                                      TaskGroup: 'site',
                                      ClientStatus: i === 7 ? 'failed' : 'running',
                                      DesiredStatus: 'run',
                                      JobVersion: 1,
                                      CreateIndex: i,
                                      ModifyTime: 1.7e18,
                                    })));
    await tab.open(`${url}/ui/jobs/web@default`);
    await tab.shows('1–50 of 10,000');
    const rows = `[...document.querySelectorAll("[aria-label=allocations] tbody tr")]`;
    assert.equal(await tab.value(`${rows}.length`), 50);
    assert.match(await tab.value(`${rows}[0].innerText`), /failed/);
    await tab.type('main .search', 'web.site[1234]');
    await tab.until(`${rows}.length === 1 && ${rows}[0].innerText.includes("00001234")`);
  },

  async 'a job is edited in its own text, and counts only after its plan'({tab, url, agent}) {
    const file =
        `# a comment stays\n${job('edited', `type = "batch"\n${group('g', {command: 'echo one'})}`)}`;
    await tab.open(`${url}/ui/jobs/run`);
    await tab.type('textarea', file);
    await tab.press('Plan');
    await tab.press('Run edited');
    await tab.press('Edit');
    assert.equal(await tab.until('document.querySelector("textarea").value'), file);
    await tab.type('textarea', file.replace('memory = 20', 'memory = 9000000'));
    await tab.press('Plan');
    await tab.shows('MemoryMB: 20 → 9000000');
    await tab.shows('MB of memory more on node');
    await tab.press('Edit as JSON');
    const json = JSON.parse(await tab.until('/^{.*/s.exec(document.querySelector("textarea").value)[0]'));
    await tab.type('textarea', JSON.stringify({...json, Priority: 61}));
    await tab.press('Plan');
    await tab.shows('Priority: 50 → 61');
    assert.equal((await agent.ask('GET', '/v1/job/edited')).Version, 0);
    await tab.press('Run edited');
    await agent.until('/v1/job/edited', (one) => one.Priority === 61);
  },

  async 'a job is dispatched with values and input'({tab, url, agent}) {
    const wants = 'parameterized { payload = "required" meta_required = ["size"] meta_optional = ["mood"] }';
    await agent.run(job('convert', `type = "batch"\n${wants}\n${group('g', {command: 'true'})}`));
    await tab.open(`${url}/ui/jobs/convert`);
    await tab.press('Dispatch');
    await tab.type('dialog [name=size]', 'very large');
    await tab.type('dialog textarea', 'grüß');
    await tab.shows(`nomad job dispatch '-meta=size=very large' convert FILE`);
    await tab.press('Dispatch');
    const id = await tab.until('/convert\\/dispatch\\S+/.exec(document.querySelector("h1").innerText)[0]');
    const instance = await agent.ask('GET', `/v1/job/${encodeURIComponent(id)}`);
    assert.deepEqual(
        [instance.Meta, Buffer.from(instance.Payload, 'base64').toString()], [{size: 'very large'}, 'grüß']);
    await tab.until('document.querySelector("[aria-label=allocations]").innerText.includes("complete")');
  },

  async 'a job is restarted, one allocation after the other'({tab, url, agent}) {
    await agent.run(job('pair', `type = "batch"\n${group('g', {count: 2})}`));
    await agent.until(
        '/v1/job/pair/allocations',
        (all) => all.filter((one) => one.ClientStatus === 'running').length === 2);
    await tab.open(`${url}/ui/jobs/pair`);
    await tab.press('Restart');
    await tab.shows('nomad job restart pair');
    await tab.press('Restart');
    await tab.until('!document.querySelector("dialog")');
    const tasks = (await agent.ask('GET', '/v1/job/pair/allocations')).map((one) => one.TaskStates.g);
    assert.deepEqual(tasks.map((task) => [task.State, task.Restarts]), [['running', 1], ['running', 1]]);
    const last = (task, type) => task.Events.findLast((event) => event.Type === type).Time;
    tasks.sort((a, b) => last(a, 'Started') - last(b, 'Started'));
    assert.ok(last(tasks[0], 'Started') <= last(tasks[1], 'Restart Signaled'));
    await agent.ask('DELETE', '/v1/job/pair');
  },

  async 'a deployment is failed, and another reverted'({tab, url, agent}) {
    const version = (n) =>
        job('rolling', `update { canary = 1 min_healthy_time = "0s" }\n${group('g', {memory: 20 + n})}`);
    await agent.run(version(0));
    await agent.deployed('rolling');
    await agent.run(version(1));
    await tab.open(`${url}/ui/jobs/rolling`);
    await tab.confirm('Fail');
    await agent.until('/v1/job/rolling/deployment', (one) => one.Status === 'failed');
    await agent.run(version(2));
    await tab.shows('Version 2: ');
    await tab.confirm('Revert');
    const now = await agent.until('/v1/job/rolling', (one) => one.Version === 3);
    assert.equal(now.TaskGroups[0].Tasks[0].Resources.MemoryMB, 20);
    await agent.ask('DELETE', '/v1/job/rolling');
  },

  async 'a project hides its values in versions, and leaves a scheduled service to the command'(
      {tab, url, agent}) {
    const {TaskGroups: [plain], ...rest} =
        await agent.ask('PUT', '/v1/jobs/parse', {JobHCL: job('timed', group('g', {count: 0}))});
    const register = (password, meta) => agent.ask('PUT', '/v1/jobs', {
      Job: {
        ...rest,
        Meta: {compose_project: 'timed'},
        TaskGroups: [{
          ...plain,
          Meta: {compose_schedule: '0 3 * * *', ...meta},
          Tasks: [{...plain.Tasks[0], Env: {PASSWORD: password}}]
        }],
      }
    });
    await register('first-sesame');
    await register('second-sesame');
    await tab.open(`${url}/ui/jobs/timed`);
    await tab.shows('scheduled: 0 3 * * *');
    const buttons = () =>
        tab.value('[...document.querySelectorAll("main button")].map(one => one.textContent).join()');
    assert.doesNotMatch(await buttons(), /\bScale\b/);
    await tab.turnTo('Environment');
    await tab.shows('only with compose up');
    assert.doesNotMatch(await buttons(), /\bChange\b/);
    assert.doesNotMatch(await tab.value('document.body.textContent'), /sesame/);
    await tab.turnTo('Versions');
    await tab.until('document.body.textContent.includes("Env[PASSWORD]")');
    assert.doesNotMatch(await tab.value('document.body.textContent'), /sesame/);
    assert.match(await buttons(), /Return to version 0/);
    await tab.press('Stop');
    await tab.shows('Its scheduled services go on');
    await tab.press('Cancel');
    await register('second-sesame', {compose_renewing: 'volume'});
    await tab.shows('Version 2, submitted');
    await tab.until('!/Return to version|Roll back/.test(document.body.textContent)');
    await agent.ask('DELETE', '/v1/job/timed?purge=true');
  },

  async 'logs, a shell and the rollback are on the first screen, and the rollback skips a bad version'(
      {tab, url, agent}) {
    const version = (n, more) => agent.run(
        job('undone', `update { min_healthy_time = "0s" ${more} }\n${group('g', {memory: 20 + n})}`));
    await version(0, '');
    await agent.deployed('undone');
    await version(1, 'canary = 1');
    await version(2, 'canary = 1');
    await tab.size(375, 667);
    await tab.open(`${url}/ui/jobs/undone`);
    await tab.until(
        `["Logs", "Shell", "Roll back"].every(text => [...document.querySelectorAll("main a, main button")]
      .find(one => one.innerText === text).getBoundingClientRect().bottom < 400)`);
    await tab.press('Roll back');
    await tab.shows('nomad job revert undone 0');
    await lookAt(tab, 'roll-back');
    // What was deployed while the dialog is open is not undone unseen.
    await version(3, 'canary = 1');
    await tab.press('Roll back');
    await tab.until('/version/.test(document.querySelector("dialog [role=alert]").innerText)');
    await tab.press('Cancel');
    await tab.shows('Version 3, submitted');
    await tab.confirm('Roll back');
    const now = await agent.until('/v1/job/undone', (one) => one.Version === 4);
    assert.equal(now.TaskGroups[0].Tasks[0].Resources.MemoryMB, 20);
    await agent.ask('DELETE', '/v1/job/undone?purge=true');
  },

  async 'the shell of a job goes on behind its other tabs'({tab, url}) {
    const enter = async (line) => {
      await tab.act('document.querySelector(".terminal textarea")', 'one => one.focus()');
      await tab.keys(`${line}\r`);
    };
    await tab.open(`${url}/ui/jobs/steady?tab=shell`);
    await tab.press('Open a shell');
    await enter('kept=$((6 * 7))');
    await tab.turnTo('Logs');
    await tab.shows('| tick');
    await tab.turnTo('Shell');
    await enter('echo $kept $NOMAD_JOB_NAME');
    await tab.until('/42\\ssteady/.test(document.querySelector(".terminal").innerText)');
  },

  async 'a job returns to a version that is chosen from its list'({tab, url, agent}) {
    for (const memory of [20, 21, 22]) await agent.run(job('thrice', group('g', {count: 0, memory})));
    await tab.open(`${url}/ui/jobs/thrice?tab=versions`);
    await tab.click(`[...document.querySelectorAll("summary")]
      .find(one => one.innerText.startsWith("Version 1,"))`);
    await tab.shows('Return to version 1');
    assert.ok(!(await tab.value('document.body.textContent')).includes('Return to version 2'));
    await tab.press('Return to version 1');
    await tab.shows('nomad job revert thrice 1');
    await tab.press('Return to version 1');
    const now = await agent.until('/v1/job/thrice', (one) => one.Version === 3);
    assert.equal(now.TaskGroups[0].Tasks[0].Resources.MemoryMB, 21);
    await tab.shows('Version 3, submitted');
    await agent.ask('DELETE', '/v1/job/thrice?purge=true');
  },
};
