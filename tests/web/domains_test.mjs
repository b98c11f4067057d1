// SPDX-License-Identifier: MPL-2.0
// The domains of a job that was made of a job file. Those of a Compose project are in owner/.
import assert from 'node:assert/strict';

import {group, job} from './jobs.mjs';

export default {
  async 'a domain is not added past a guard, but after the guarded one is removed'({tab, url, agent}) {
    const more = `network { port "http" {} }
      service {
        name = "office" port = "http" provider = "nomad"
        ingress { host = "office.example.com" allow = ["192.0.2.0/24"] }
      }`;
    const blocks = (one) => one.TaskGroups[0].Services[0].Ingress || [];
    const add = async () => {
      await tab.press('Add a domain');
      await tab.type('dialog input', 'open.example.com');
      await tab.shows('ingress { host = "open.example.com" }');
      await tab.press('Add a domain');
    };
    await agent.run(job('guarded', group('g', {count: 0, more})));
    await tab.open(`${url}/ui/jobs/guarded?tab=domains`);
    await tab.shows('the ingress is off');
    await add();
    await tab.shows('a new domain would bypass');
    await tab.press('Cancel');
    await tab.confirm('Remove');
    await tab.shows('Version 1, submitted');
    await tab.until('!document.querySelector("dialog")');
    assert.deepEqual(blocks(await agent.ask('GET', '/v1/job/guarded')), []);
    await add();
    await tab.shows('https://open.example.com');
    await agent.ask('DELETE', '/v1/job/guarded?purge=true');
  },

  async 'a project gets the domain of another only after a question'({tab, url, agent}) {
    const project = (name, host) => job(name, `meta { compose_project = "${name}" }` + group('g', {
                                                count: 0,
                                                more: `network { mode = "cluster" }
        service { name = "${name}" port = "80" provider = "nomad" ingress { host = "${host}" } }`
                                              }));
    await agent.run(project('live', 'live.example.com'));
    await agent.run(project('copy', 'copy.example.com'));
    await tab.open(`${url}/ui/domains`);
    await tab.shows('live.example.com');
    await tab.open(`${url}/ui/jobs/copy?tab=domains`);
    await tab.press('Add a domain');
    await tab.type('dialog input', 'live.example.com');
    await tab.press('Add a domain');
    await tab.shows('live serves live.example.com');
    assert.equal((await agent.ask('GET', '/v1/job/copy')).Version, 0);
    await tab.click('document.querySelector("dialog label.check + label.check input")');
    await tab.press('Add a domain');
    await tab.shows('Version 1, submitted');
    for (const name of ['live', 'copy']) await agent.ask('DELETE', `/v1/job/${name}?purge=true`);
  },

  async 'a pasted URL is accepted or refused in a sentence, and a path or wildcard of another job needs a question'(
      {tab, url, agent}) {
    const site = (name, block) => job(name, group('g', {
                                        count: 0,
                                        more: `network { port "http" {} }
      service { name = "${name}" port = "http" provider = "nomad" ${block} }`
                                      }));
    await agent.run(site('pathed', 'ingress { host = "api.example.com" path = "/v1" }'));
    await agent.run(site('wild', 'ingress { host = "*.blogs.example.com" }'));
    await agent.run(site('pasted', ''));
    await agent.until(
        '/v1/ingress', (all) => ['pathed', 'wild'].every((id) => all.Jobs?.some((one) => one.JobID === id)));
    await tab.open(`${url}/ui/jobs/pasted?tab=domains`);
    await tab.press('Add a domain');
    const refusals = {
      'https://new.example.com/cart?id=1':
          'Enter only the domain, new.example.com: a path, a port or a password can be set only in your file.',
      'two words': 'This is no domain: enter a name such as shop.example.com.',
      'http://api.example.com/':
          'pathed serves api.example.com, and pasted would get a part of its visitors.',
      'under_score.example.com': 'This is no domain: enter a name such as shop.example.com.',
      'anna.blogs.example.com':
          'wild serves *.blogs.example.com, and pasted would get a part of its visitors.',
    };
    for (const [typed, refusal] of Object.entries(refusals)) {
      await tab.type('dialog input', typed);
      await tab.press('Add a domain');
      await tab.until(`document.querySelector("dialog [role=alert]").innerText === "${refusal}"`);
    }
    assert.equal((await agent.ask('GET', '/v1/job/pasted')).Version, 0);
    await tab.type('dialog input', ' https://Bücher.example.com/ ');
    await tab.press('Add a domain');
    const added = await agent.until('/v1/job/pasted', (one) => one.Version === 1);
    assert.equal(added.TaskGroups[0].Services[0].Ingress[0].Host, 'xn--bcher-kva.example.com');
    for (const name of ['pathed', 'wild', 'pasted']) await agent.ask('DELETE', `/v1/job/${name}?purge=true`);
  },
};
