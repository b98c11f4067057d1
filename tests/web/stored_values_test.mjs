// SPDX-License-Identifier: MPL-2.0
// The values that the cluster stores for a Compose project.
import assert from 'node:assert/strict';

import {group, job, kBold} from './jobs.mjs';
import {agree, fill, pressIn, tick} from './owner/site.mjs';

const kPath = '/v1/var/compose/notes';

export default {
  async 'stored values of a project are added, shown on demand, changed and removed'({tab, url, agent}) {
    const items = async (name) => (await agent.ask('GET', `${kPath}/${name}`)).Items;
    await agent.run(job('notes', `meta { compose_project = "notes" }\n${group('g', {count: 0})}`));
    await tab.open(`${url}/ui/jobs/notes?tab=environment`);
    await tab.press('Add a value');
    await fill(tab, 'Value', kBold);
    for (const [name, refusal] of [['COMPOSE_FILE', 'cannot be stored'], ['A B', 'A name has only']]) {
      await fill(tab, 'Name', name);
      await tab.press('Add a value');
      await tab.shows(refusal);
    }
    await fill(tab, 'Name', 'PASSWORD');
    await tab.shows('nomad compose -p notes env set PASSWORD');
    await agree(tab);
    await tab.matches(/PASSWORD\s+hidden/);
    assert.doesNotMatch(await tab.value('document.body.outerHTML'), /bold/);
    await pressIn(tab, 'stored values', 'PASSWORD', 'Show');
    await tab.shows(kBold);

    await tab.press('Add a preview value');
    await fill(tab, 'Name', 'KEY');
    await tick(tab, 'Show it');
    await tab.type('dialog textarea', 'first\nsecond');
    await agree(tab);
    assert.deepEqual(await items('preview-env'), {KEY: 'first\nsecond'});
    await pressIn(tab, 'values for previews', 'KEY', 'Change');
    await tab.paste('dialog[open] [type=password]', 'third\nfourth\n');
    await tab.until('!!document.querySelector("dialog textarea.masked")');
    await agree(tab);
    assert.deepEqual(await items('preview-env'), {KEY: 'third\nfourth\n'});

    // What somebody else has stored since the page was loaded stays.
    await agent.ask('PUT', `${kPath}/env`, {Items: {PASSWORD: kBold, OTHER: 'theirs'}});
    await pressIn(tab, 'stored values', 'PASSWORD', 'Change');
    // As a password manager does it, within one frame.
    await tab.act('document.querySelector("dialog[open] [type=password]")', `one => {
      one.value = "new";
      one.dispatchEvent(new Event("input"));
      one.form.requestSubmit();
    }`);
    await tab.until('!document.querySelector("dialog")');
    assert.deepEqual(await items('env'), {PASSWORD: 'new', OTHER: 'theirs'});

    for (const [table, name] of [
             ['stored values', 'OTHER'], ['stored values', 'PASSWORD'], ['values for previews', 'KEY']]) {
      await pressIn(tab, table, name, 'Remove');
      await agree(tab);
    }
    assert.deepEqual(await agent.ask('GET', '/v1/vars?prefix=compose/'), []);

    await tab.serve(kPath, 'Permission denied', 'text/plain', 403);
    await tab.open(`${url}/ui/jobs/notes?tab=environment`);
    await tab.shows('This token may not read them.');
    await agent.ask('DELETE', '/v1/job/notes?purge=true');
  },
};
