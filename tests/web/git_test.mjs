// SPDX-License-Identifier: MPL-2.0
// Repositories that the cluster follows. No node builds here, so the tests report the branches themselves,
// and runs wait.
import assert from 'node:assert/strict';

import {Agent} from './agent.mjs';
import {lookAt} from './everywhere_test.mjs';
import {group, job, kBold} from './jobs.mjs';
import {agree, fill, pressIn, tick} from './owner/site.mjs';

const kShop = '/v1/git/repository/shop';
const kOddBranch = `fix/${kBold}&tab=x#'$(id)%41`;
const kMain = {
  ID: '1a2b3c4d'.repeat(5),
  Subject: `Make the cart ${kBold}`
};
const kOdd = {
  ID: '5e6f7a8b'.repeat(5),
  Subject: `<img src=x> ${'long'.repeat(20)}`
};

// An agent with ACLs, and a tab that is signed in with its management token.
class Secured {
  static test(body) {
    return async ({tab, program}) => {
      const agent = await Agent.start(program, 'acl { enabled = true }');
      try {
        const {SecretID: secret} = await agent.ask('PUT', '/v1/acl/bootstrap');
        const site = Object.assign(new Secured(), {agent, tab, secret});
        await site.signIn(secret);
        await body(site, tab);
      } finally {
        await agent.end('SIGTERM');
      }
    };
  }
  ask(method, path, body) { return this.agent.ask(method, path, body, this.secret); }
  until(path, good) { return this.agent.until(path, good, this.secret); }
  open(path) { return this.tab.open(`${this.agent.url}/ui/${path}`); }
  async signIn(secret) {
    await this.open('');
    await this.tab.value(`sessionStorage.setItem("nomad-token", "${secret}")`);
  }
  // It has the agent's own address, so that a poll could reach nothing else.
  repository(scheme = 'ssh') { return `${this.agent.url.replace('http', scheme)}/ann/Shop.git`; }
  async follow() {
    const Settings = {URL: this.repository(), Previews: {Domain: 'preview.example.com'}};
    await this.ask('PUT', kShop, {Settings});
  }
  async push(commits) {
    const {Source: {Revision}} = await this.ask('GET', kShop);
    const Heads = Object.entries(commits).map(([Branch, Commit]) => ({Branch, Commit}));
    await this.ask('PUT', `${kShop}/branches`, {Revision, Heads});
  }
  async run(Namespace, JobHCL, more) {
    const parsed = await this.ask('PUT', '/v1/jobs/parse', {JobHCL, Canonicalize: true});
    await this.ask('PUT', `/v1/jobs?namespace=${Namespace}`, {Job: {...parsed, Namespace, ...more}});
  }
  // As a run does it.
  deploy({ID: id, Subject: subject}, name = 'shop') {
    const file = job(name, `meta { compose_project = "${name}" }\n${group('g', {count: 0})}`);
    return this.run(name, file, {UI: {Description: `${id.slice(0, 8)} ${subject}`}});
  }
}

const textOf = (selector) => `document.querySelector('${selector}').innerText`;
const showsIn = (tab, selector, text) => tab.until(`${textOf(selector)}.includes(${JSON.stringify(text)})`);
const hasNoMarkup = async (tab) =>
    assert.equal(await tab.value('document.querySelector("main :is(b, img)")'), null);

async function copied(tab, name) {
  await tab.value('document.oncopy = () => void (window.copied = String(getSelection()))');
  await tab.click(`document.querySelector('.copyable[aria-label="${name}"] button')`);
  await showsIn(tab, `.copyable[aria-label="${name}"] button`, 'Copied');
  return tab.value('window.copied');
}

export default {
  'git: the empty overview follows a repository, and the key, webhook and password are copied': Secured.test(
      async (site, tab) => {
        await site.open('');
        await tab.press('Follow a repository');
        await fill(tab, 'URL', '/srv/shop.git');
        await tab.press('Follow a repository');
        await tab.shows('the repository must be like git@example.com:ann/shop.git');
        await fill(tab, 'URL', site.repository());
        await fill(tab, 'Branch of production', 'live');
        await fill(tab, 'Domain of previews', '*.Preview.example.com');
        await tick(tab, 'Previews begin with a copy');
        await tab.shows('Whoever can push a branch can read production\'s data.');
        await tab.shows(`nomad git follow -branch=live '-previews=*.preview.example.com' -data-from=shop ${
            site.repository()}`);
        await lookAt(tab, 'git-follow');
        await agree(tab);

        await tab.shows('No node builds.');
        const {Source: source} = await site.ask('GET', kShop), {Branch, Previews, Poll} = source.Settings;
        assert.deepEqual(
            [Branch, Poll, Previews.Domain, Previews.CopyData, Previews.Public],
            ['live', 30e9, 'preview.example.com', true, false]);
        assert.equal(await copied(tab, 'Key'), source.PublicKey.trim());
        assert.equal(await copied(tab, 'URL'), `${site.agent.url}/v1/git/webhook/shop`);
        assert.equal(await copied(tab, 'Secret'), source.WebhookSecret);
        const password = await copied(tab, 'Password');
        assert.match(password, /^[0-9a-f]{24}$/);
        await lookAt(tab, 'git-access');

        // The project has no job yet.
        await tab.turnTo('Stored values');
        await tab.press('Add a value');
        await fill(tab, 'Name', 'KEY');
        await fill(tab, 'Value', 'first');
        await agree(tab);
        assert.deepEqual(
            (await site.ask('GET', '/v1/var/compose/shop/env?namespace=shop')).Items, {KEY: 'first'});
        await tab.shows(password);
        await tab.press('Applications');
        await tab.matches(/Repositories[^]*shop\s+waits for the first poll\s+2 warnings/);
        await tab.press('shop');
        await tab.shows('with a password, with production\'s data');
        assert.ok(!(await tab.value(textOf('main'))).includes(password));

        await tab.press('Applications');
        await tab.press('Follow a repository');
        await fill(tab, 'URL', site.repository('https'));
        await fill(tab, 'Token for HTTPS', 'sesame');
        await tab.press('Follow a repository');
        await tab.shows(`The cluster follows ${site.repository()} as shop.`);
        await fill(tab, 'Name of the project', 'other');
        await tab.shows('nomad git follow -name=other -token-file=- https');
        await agree(tab);
        await tab.shows('/v1/git/webhook/other');
        assert.doesNotMatch(await tab.value(textOf('main')), /Deploy key|Password/);
        assert.ok((await site.ask('GET', '/v1/git/repository/other')).Source.HasToken);
      }),

  'git: a change of settings keeps the others, and a repository is removed after a question': Secured.test(
      async (site, tab) => {
        await site.follow();
        await site.open('repositories/shop');
        await tab.press('Change settings');
        const {Source: {Settings: before}} = await site.ask('GET', kShop);
        await site.ask('PUT', kShop, {Settings: {...before, Volumes: ['shared']}});
        await tab.press('More settings');
        await fill(tab, 'Time between polls', '2 days');
        await tab.press('Change settings');
        await tab.shows('"2 days" is no duration');
        await fill(tab, 'Time between polls', '1m30s');
        await fill(tab, 'Compose files', 'a.yaml, b.yaml');
        await fill(tab, 'Most previews', '2');
        await tick(tab, 'Replace the password');
        await tab.shows(
            'nomad git follow -name=shop -file=a.yaml -file=b.yaml -poll=1m30s -preview-max=2 -new-password ssh');
        await lookAt(tab, 'git-settings');
        await agree(tab);
        await tab.matches(/Password\s+[0-9a-f]{24}/);
        assert.deepEqual((await site.ask('GET', kShop)).Source.Settings, {
          ...before,
          Volumes: ['shared'],
          Poll: 90e9,
          Files: ['a.yaml', 'b.yaml'],
          Previews: {...before.Previews, Max: 2}
        });

        await tab.press('Change settings');
        await fill(tab, 'Domain of previews', '');
        await agree(tab);
        await tab.matches(/Previews\s+none/);

        await tab.confirm('Stop following');
        await site.until('/v1/git/repositories', (all) => !all.length);
        await tab.until(`location.pathname === "/ui/jobs" && !${textOf('main')}.includes("Repositories")`);
      }),

  'git: branches and commits appear as text, with their runs, and are deployed again': Secured.test(
      async (site, tab) => {
        await site.follow();
        await site.open('repositories/shop');
        await tab.shows('waits for the first poll');
        await site.push({main: kMain, [kOddBranch]: kOdd, true: kMain});
        await tab.matches(/main production\s+waits for a node\s+1a2b3c4d Make the cart <b>bold/);
        await tab.shows(kOddBranch);
        await hasNoMarkup(tab);

        await pressIn(tab, 'branches', kOddBranch, 'Deploy again');
        await tab.shows(`nomad git deploy '-branch=fix/${kBold}&tab=x#'\\''$(id)%41' shop`);
        await agree(tab);
        const {Source: {Previews: previews}} = await site.ask('GET', kShop);
        assert.deepEqual(previews.filter((one) => one.Again).map((one) => one.Branch), [kOddBranch]);
        await site.push({main: kMain, [kOddBranch]: kOdd, true: kMain});

        // Previews wait for production's run.
        await site.ask('DELETE', '/v1/job/shop.deploy?namespace=nomad-git');
        await tab.shows(`5e6f7a8b ${kOdd.Subject}`);
        await site.deploy(kMain);
        await tab.until('document.querySelector("td[data-name=Branch] a").pathname === "/ui/jobs/shop@shop"');
        await lookAt(tab, 'git-branches');
        await tab.click('document.querySelector("td a[href*=fix]")');
        await showsIn(tab, '.origin', kOddBranch);
        await tab.matches(/1\s+running\s+5e6f7a8b <img/);
        await hasNoMarkup(tab);
        await site.open('repositories/shop?tab=log&branch=true');
        await tab.matches(/true waits for its turn[^]*No commit of this branch has been built yet/);

        await site.push({main: kMain});
        await tab.shows('The branch true has no preview.');
        await tab.turnTo('Log and runs');
        await tab.confirm('Deploy again');
        await tab.shows('waits for the next poll');
        await site.push({main: kMain});
        await tab.matches(/2\s+running\s+1a2b3c4d[^]*1\s+stopped\s+1a2b3c4d/);
        await site.push({main: kOdd});
        await tab.matches(/3\s+running\s+5e6f7a8b[^]*2\s+superseded/);
      }),

  'git: a secret of a project is replaced by its stored value, which outlasts pushes': Secured.test(
      async (site, tab) => {
        const file = job('shop', `meta { compose_project = "shop" }\n${group('g', {count: 0})}`);
        const Job = await site.ask('PUT', '/v1/jobs/parse', {JobHCL: file, Canonicalize: true});
        Job.TaskGroups[0].Tasks[0].Attachments = [{Name: 'key', Env: 'KEY'}];
        const stored = {Links: [{Label: 'compose_stored_env', Url: 'yes'}]};
        for (const [UI, offer] of [
                 [null, /KEY.*encrypted\s+Change/],
                 [{Description: '1a2b3c4d'}, /encrypted\s+change its stored/],
                 [stored, /encrypted\s+change its stored/]]) {
          await site.ask('PUT', '/v1/jobs', {Job: {...Job, UI}, Attachments: {key: [{Data: btoa('old')}]}});
          await site.open('jobs/shop?tab=environment');
          await tab.matches(offer);
        }
      }),

  'git: a project names its commits, and says nothing of git where the servers refuse': Secured.test(
      async (site, tab) => {
        await site.follow();
        await site.push({main: kOdd});
        await site.deploy({ID: 'f'.repeat(40), Subject: 'Open the shop'});
        await site.deploy(kMain);
        await site.open('jobs/shop@shop?tab=versions');
        await tab.matches(
            /1a2b3c4d Make the cart <b>bold<.b>\s+Branch main of shop, newest run: waits for a node 5e6f7a8b <img/);
        await tab.matches(/Version 1.*\s+1a2b3c4d Make the cart[^]*Version 0.*\s+ffffffff Open the shop/);
        await hasNoMarkup(tab);
        await lookAt(tab, 'git-project');
        await tab.confirm('Deploy again');
        await site.until(kShop, ({Source: source}) => source.Production.Again);
        await tab.press('Log');
        await tab.shows('nomad git logs -f shop');

        await site.ask(
            'PUT', '/v1/acl/policy/reader', {Name: 'reader', Rules: 'namespace "shop" { policy = "read" }'});
        await site.signIn(
            (await site.ask('PUT', '/v1/acl/token', {Type: 'client', Policies: ['reader']})).SecretID);
        await site.open('repositories/shop?tab=access');
        await tab.shows('Only a management token may read its secret.');
        await tab.confirm('Stop following');
        await showsIn(tab, 'dialog .problem', 'Permission denied');
        await site.signIn('');
        await site.open('repositories/shop');
        await tab.shows('signs you in: nomad ui');

        await site.signIn(site.secret);
        for (const status of [404, 403]) {
          await tab.serve(
              '/v1/git/', status === 403 ? 'Permission denied' : 'not found', 'text/plain', status);
          for (const [path, text] of [
                   ['jobs/shop@shop', 'Services'], ['jobs', 'Compose project'], ['', 'Machines']]) {
            await site.open(path);
            await tab.shows(text);
            await tab.until(
                'performance.getEntriesByType("resource").some(one => one.name.includes("/v1/git/"))');
            assert.doesNotMatch(
                await tab.value(textOf('main')), /Repositories|Follow a|Deploy again|denied|not found/);
          }
        }
      }),

  'git: a failed branch is red, and one click shows the log of its newest run alone': Secured.test(
      async (site, tab) => {
        await site.follow();
        await site.push({main: kMain});
        const report = await site.until(kShop, ({Source: source}) => source.Production.Runs?.length);
        // Only a cluster that follows no repository lets the test register a job in the place of the build.
        await site.ask('DELETE', kShop);
        await site.until('/v1/git/repositories', (all) => !all.length);
        await site.ask('PUT', '/v1/namespace', {Name: 'nomad-git'});
        for (const [i, command] of ['echo earlier', `echo 'STEP ${kBold}'; seq 40; echo no such file >&2`]
                 .entries()) {
          await site.run('nomad-git', job('shop.deploy', `type = "batch"\n${group('g', {command})}`));
          await site.until(
              '/v1/job/shop.deploy/allocations?namespace=nomad-git',
              (all) => all.filter((one) => one.ClientStatus === 'complete').length > i);
        }
        Object.assign(
            report.Branches[0], {State: 'build failed', Failed: true, URLs: ['https://shop.example.com']});
        Object.assign(
            report.Source.Production.Runs[0], {Outcome: 'build failed', Ended: new Date().toISOString()});
        const preview =
            {Branch: kOddBranch, Namespace: 'shop--fix', Project: 'shop--fix', JobID: 'shop.preview.fix'};
        report.Branches.push(
            {...preview, Commit: kOdd, State: 'deployed', URLs: ['https://fix.preview.example.com']});
        await tab.pretend('/v1/git/repositories', [report]);
        await tab.pretend(kShop, report);

        await site.open('');
        await showsIn(tab, '[aria-label=repositories] .badge.bad', 'build failed');
        await tab.shows('No job yet.');
        await lookAt(tab, 'git-overview');
        await tab.press('Log');
        await tab.shows(`STEP ${kBold}`);
        await tab.shows('no such file');
        assert.doesNotMatch(await tab.value(textOf('.log')), /earlier/);
        await tab.until(
            '(log => log.scrollHeight - log.scrollTop - log.clientHeight < 2)(document.querySelector(".log"))');
        await lookAt(tab, 'git-log');
        await tab.turnTo('Branches');
        await showsIn(tab, '[aria-label=branches] .badge.bad', 'build failed');
        await tab.until('document.querySelector("td a[href^=https]").host === "shop.example.com"');
        await lookAt(tab, 'git-failed');
        await tab.press('Applications');
        await tab.shows('shop.deploy in nomad-git');
        await lookAt(tab, 'git-jobs');

        await site.ask('PUT', '/v1/namespace', {Name: 'shop--fix'});
        await site.deploy(kOdd, 'shop--fix');
        await site.open('jobs/shop--fix@shop--fix');
        await showsIn(tab, '.origin', `Branch ${kOddBranch} of shop, newest run: deployed`);

        await site.ask('DELETE', '/v1/job/shop.deploy?namespace=nomad-git');
        await site.open('repositories/shop?tab=log');
        await tab.shows('no such file');
        await site.ask('DELETE', '/v1/job/shop.deploy?namespace=nomad-git&purge=true');
        await tab.shows('The run\'s job was collected');
      }),
};
