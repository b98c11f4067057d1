// SPDX-License-Identifier: MPL-2.0
// The web pages in a real browser, before a real agent ($NOMAD_BIN). With $PICTURES, a folder, also takes
// pictures of all pages at three widths. Ends with "N passed, N failed".
import assert from 'node:assert/strict';
import {writeFileSync} from 'node:fs';
import {join} from 'node:path';

import {Agent} from './agent.mjs';
import {Browser, onPath} from './browser.mjs';
import history from './history_test.mjs';

const kWidths = [375, 800, 1440];
const kBold = '<b>bold</b>';  // what users wrote is text

const group =
    (name, {count = 1, memory = 20, command = 'while :; do echo tick; sleep 0.2; done', more = ''} = {}) => `
  group "${name}" {
    count = ${count}
    ${more}
    task "${name}" {
      driver = "raw_exec"
      config { command = "/bin/sh" args = ["-c", "${command}"] }
      resources { cpu = 20 memory = ${memory} }
    }
  }`;
const job = (name, content) => `job "${name}" {\n  datacenters = ["dc1"]\n${content}\n}`;
const kWeb = (count) => job('web', `
  update { canary = 1 min_healthy_time = "0s" healthy_deadline = "30s" progress_deadline = "1m" }
  ${group('site', {
                    count,
                    command: `echo '${kBold}'; while :; do echo $((n=n+1)) tick; sleep 0.2; done`,
                    more: `
    network { port "http" {} }
    service { name = "front" port = "http" provider = "nomad" tags = ["${kBold}"] }`
                            })}`);

const tests = {
  ...history,

  async 'the overview shows what is wrong, and why'({tab, url}) {
    await tab.open(`${url}/`);  // leads to /ui/
    await tab.until(`document.querySelector("tbody tr")?.innerText.includes("huge")`);
    await tab.shows('1 node: too little memory left.');
    await tab.shows('Failed tasks');
    assert.equal(await tab.value('location.pathname'), '/ui/');
  },

  async 'a job is scaled, stopped and started again, and its page follows'({tab, url, agent}) {
    await tab.open(`${url}/ui/jobs`);
    await tab.press('web');
    await tab.shows('1 of 1');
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
    await tab.click(`[...document.querySelectorAll("summary")]
      .find(one => one.innerText.startsWith("Version ${before + 1},"))`);
    await tab.shows('tock');
  },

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

  // On an agent of its own, because a drain stops what other tests look at.
  async 'a node takes no new work, is drained, and comes back'({tab, program}) {
    const agent = await Agent.start(program);
    try {
      await agent.run(job('stays', `type = "batch"\n${group('g')}`));  // until the drain's deadline
      const {NodeID: id, NodeName: name} = await agent.running('stays');
      await tab.open(`${agent.url}/ui/clients`);
      await tab.press(name);
      await tab.confirm('Take no new work');
      await tab.until(`document.querySelector("h1").innerText.includes("ineligible")`);
      await tab.confirm('Take new work again');
      await tab.until(`!document.querySelector("h1").innerText.includes("ineligible")`);
      await tab.confirm('Drain');
      await tab.shows('still here');
      await tab.confirm('End the drain');
      await tab.until(`!document.body.innerText.includes("still here")`);
      assert.equal((await agent.ask('GET', `/v1/node/${id}`)).SchedulingEligibility, 'eligible');
    } finally {
      await agent.stop();
    }
  },

  async 'servers, services, and that access control is disabled'({tab, url}) {
    await tab.open(`${url}/ui/servers`);
    await tab.shows('leader');
    await tab.press('Services');
    await tab.shows(kBold);
    await tab.press('front');
    await tab.shows('nomad service info front');
    await tab.until(`!!document.querySelector("td td a[target=_blank]")`);
    await tab.press('Access');
    await tab.shows('Access control is disabled');
  },

  async 'an evaluation says why it was made, and what it could not place'({tab, url}) {
    await tab.open(`${url}/ui/evaluations`);
    await tab.click(`[...document.querySelectorAll("tbody tr")]
      .find(row => /huge.*too little memory left/s.test(row.innerText)).querySelector("a")`);
    await tab.shows('It placed none.');
    await tab.shows('nomad eval status');
  },

  async 'a variable is created, changed, and not overwritten'({tab, url, agent}) {
    const stored = async () => (await agent.ask('GET', '/v1/var/app/db')).Items;
    await tab.open(`${url}/ui/variables`);
    await tab.press('Create a variable');
    await tab.type('input[placeholder="nomad/jobs/web"]', 'app/db');
    await tab.type('input[placeholder=name]', 'password');
    await tab.type('textarea[placeholder=value]', kBold);
    await tab.press('Save');
    await tab.until(`document.querySelector("h1").innerText.trim() === "app/db"`);
    assert.equal(await tab.value('location.pathname'), '/ui/variables/var/app/db@default');
    assert.deepEqual(await stored(), {password: kBold});
    await tab.until(`document.querySelector("[placeholder=value]")?.type === "password"`);
    await tab.type('input[placeholder=value]', 'second');
    await tab.press('Save');
    await tab.shows('Saved.');
    assert.deepEqual(await stored(), {password: 'second'});
    await agent.ask('PUT', '/v1/var/app/db', {Path: 'app/db', Items: {password: 'third'}});
    await tab.type('input[placeholder=value]', 'fourth');
    await tab.press('Save');
    await tab.shows('changed by somebody else');
    assert.deepEqual(await stored(), {password: 'third'});
    await tab.press('Read it again');
    await tab.until(`document.querySelector("[placeholder=value]").value === "third"`);
    await tab.confirm('Delete');
    await tab.shows('No variable yet.');
  },

  async 'anything is found by name or id'({tab, url, agent}) {
    const [node] = await agent.ask('GET', '/v1/nodes');
    await tab.open(`${url}/ui/servers`);
    for (const [text, kind] of [['site', 'Groups'], [node.ID.slice(0, 8), 'Nodes']]) {
      await tab.type('header .search', text);
      await tab.value(`document.querySelector("header form").requestSubmit()`);
      await tab.shows(`Search for “${text}”`);
      await tab.until(`[...document.querySelectorAll("h2")].some(one => one.innerText === "${kind}")`);
    }
    await tab.press(node.ID.slice(0, 8));
    await tab.until(`location.pathname === "/ui/clients/${node.ID}"`);
  },

  async 'a shell runs in a task'({tab, url, agent}) {
    await tab.open(`${url}/ui/allocations/${(await agent.running('web')).ID}`);
    await tab.press('Open a shell');
    // The terminal draws pixels; what it says is also there for people who hear it.
    await tab.act('document.querySelector(".terminal textarea")', 'one => one.focus()');
    await tab.keys('echo $((6 * 7)) $NOMAD_JOB_NAME\r');
    await tab.until(`/42\\sweb/.test(document.querySelector(".terminal").innerText)`);
    await tab.keys('exit 3\r');
    await tab.shows('It ended with exit code 3.');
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

  async 'a token is asked for, and kept by the tab only'({tab, program}) {
    const agent =
        await Agent.start(program, 'acl { enabled = true }\n server { enable_event_broker = false }');
    const {SecretID: secret} = await agent.ask('PUT', '/v1/acl/bootstrap');
    try {
      await tab.open(`${agent.url}/ui/jobs`);
      await tab.type('input[type=password]', secret);
      await tab.value('window.stayed = true');
      await tab.press('Use this token');
      await tab.shows('No job yet.');
      assert.ok(await tab.value('window.stayed'), 'the page was loaded anew');
      assert.deepEqual(
          await tab.value(`[Object.values(sessionStorage), localStorage.length, document.cookie]`),
          [[secret], 0, '']);
      assert.ok(!tab.requested.some((address) => address.includes(secret)));
      // Without the event stream, a blocking query tells of the change.
      const parsed =
          await agent.ask('PUT', '/v1/jobs/parse', {JobHCL: job('late', group('g')), Canonicalize: true});
      await agent.ask('PUT', '/v1/jobs', {Job: parsed}, secret);
      await tab.shows('late');
      // Who may manage access makes a policy, and a token with it.
      await tab.press('Access');
      await tab.press('Create a policy');
      await tab.type('form label input', 'watcher');
      await tab.press('Save');
      await tab.until(`document.querySelector("[aria-label=policies]").innerText.includes("watcher")`);
      await tab.press('Create a token');
      await tab.type('dialog input[required]', 'wall');
      await tab.type('dialog input[placeholder="reader deployer"]', 'watcher');
      await tab.shows('-policy=watcher');
      await tab.press('Create a token');
      await tab.shows('Secret id of wall');
      const made =
          (await agent.ask('GET', '/v1/acl/tokens', undefined, secret)).find((one) => one.Name === 'wall');
      assert.deepEqual(made.Policies, ['watcher']);
      await tab.press('Forget token');
      await tab.until(`!!document.querySelector("input[type=password]")`);
      // Who may only read sees what is allowed, and is told so when changing something.
      const rules = 'namespace "default" { policy = "read" }';
      await agent.ask('PUT', '/v1/acl/policy/reader', {Name: 'reader', Rules: rules}, secret);
      const reader = await agent.ask('PUT', '/v1/acl/token', {Type: 'client', Policies: ['reader']}, secret);
      await tab.type('input[type=password]', reader.SecretID);
      await tab.press('Use this token');
      await tab.press('Jobs');
      await tab.press('late');
      await tab.confirm('Stop');
      await tab.until(`document.querySelector("dialog [role=alert]")?.innerText === "Permission denied"`);
      await tab.press('Cancel');
      await tab.press('Overview');
      await tab.shows('Not shown (nodes): Permission denied.');
    } finally {
      await agent.stop(secret);
    }
  },

  async 'all pages fit their screens, complain of nothing, and ask only their agent'({tab, url, agent}) {
    const [node] = await agent.ask('GET', '/v1/nodes');
    const alloc = await agent.running('web');
    const pages = {
      overview: '',
      jobs: 'jobs',
      job: 'jobs/web@default',
      blocked: 'jobs/huge',
      run: 'jobs/run',
      allocation: `allocations/${alloc.ID}`,
      nodes: 'clients',
      node: `clients/${node.ID}`,
      servers: 'servers',
      services: 'services',
      evaluations: 'evaluations',
      variables: 'variables',
      variable: 'variables/new',
      access: 'access-control',
      search: 'search/site'
    };
    for (const [name, path] of Object.entries(pages)) {
      await tab.open(`${url}/ui/${path}`);
      await tab.until(`!!document.querySelector("h1") && location.pathname === "/ui/${path}"`);
      for (const width of kWidths) {
        await tab.size(width, 1000, width === kWidths[1]);
        assert.ok(
            await tab.value(`document.documentElement.scrollWidth <= ${width}`),
            `${name} is wider than ${width} pixels`);
        if (process.env.PICTURES)
          writeFileSync(join(process.env.PICTURES, `${name}-${width}.png`), await tab.picture());
      }
    }
    // The browser logs it when the agent says that access control is disabled.
    assert.deepEqual(tab.complaints.filter((text) => !text.includes('/v1/acl/')), []);
    assert.deepEqual(tab.requested.filter((address) => !address.startsWith(`${url}/`)), []);
  },
};

const chromium = process.env.CHROMIUM || onPath('chromium');
if (!chromium) {
  console.log('skipped: there is no chromium, so nobody looks at the web pages\n0 passed, 0 failed');
  process.exit(0);
}
const program = process.env.NOMAD_BIN || 'build/nomad';
const agent = await Agent.start(program);
const browser = new Browser(chromium);
let passed = 0, failed = 0;
try {
  await agent.run(kWeb(1));
  await agent.run(job('huge', group('g', {memory: 9000000})));
  await agent.run(
      job('broken', `type = "batch"\n${group('g', {
            command: 'exit 1',
            more: 'restart { attempts = 0 mode = "fail" }\n reschedule { attempts = 0 unlimited = false }'
          })}`));
  await agent.until('/v1/allocations', (all) => all.some((one) => one.ClientStatus === 'failed'));
  await agent.deployed('web');
  for (const [name, test] of Object.entries(tests)) {
    if (process.argv[2] && !name.includes(process.argv[2])) continue;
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
